/** Whether bgp-cloud-connector runs: it writes the same objects and peers as Sluice (ADR 61). */
import { property, textOf } from '../../../core/json.ts';
import { CONNECTOR_NAMESPACE } from '../../../core/kinds.ts';
import { integerOf } from '../../../core/kube-object.ts';
import type { Collection, KubeObject, WatchEvent } from '../../../core/ports.ts';

const SELECTOR = encodeURIComponent('app.kubernetes.io/name=openshift-bgp-cloud-connector');

export const SUCCESSORS: Collection = `/apis/apps/v1/deployments?labelSelector=${SELECTOR}`;

interface Deployment {
  /** `namespace/name`. */
  readonly title: string;
  readonly isReady: boolean;
  readonly wantsPods: boolean;
}

export class Successor {
  /** By uid; undefined = they were not listed. */
  #deployments: Map<string, Deployment> | undefined;

  observe(event: WatchEvent): void {
    if (event.collection !== SUCCESSORS) return;
    if (event.kind === 'Replaced') this.#deployments = new Map(event.objects.map(entryOf));
    if (event.kind === 'Upserted') this.#deployments?.set(...entryOf(event.object));
    if (event.kind === 'Deleted') this.#deployments?.delete(event.uid);
  }

  /** The Deployment in the way. The one on the log stays so while its pod only restarts. */
  running(
    reported: string | undefined,
    isOpenShift: boolean,
    namespace: string = CONNECTOR_NAMESPACE,
  ): string | undefined {
    if (this.#deployments === undefined) return reported;
    // Any tenant can set the label. OpenShift gives no tenant a project with this prefix.
    const trusted = [`${namespace}/`, ...(isOpenShift ? ['openshift-'] : [])];
    return [...this.#deployments.values()]
      .filter(({ title }) => title === reported || trusted.some((one) => title.startsWith(one)))
      .filter(({ title, isReady, wantsPods }) => isReady || (wantsPods && title === reported))
      .map(({ title }) => title)
      .toSorted()[0];
  }
}

function entryOf({ metadata, spec, status }: KubeObject): [uid: string, Deployment] {
  const title = `${textOf(property(metadata, 'namespace'))}/${metadata.name}`;
  const isReady = integerOf(property(status, 'readyReplicas')) > 0;
  return [metadata.uid, { title, isReady, wantsPods: property(spec, 'replicas') !== 0 }];
}
