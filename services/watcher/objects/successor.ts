/** Whether bgp-cloud-connector runs: it writes the same objects and peers as Sluice (ADR 61). */
import { type Candidate, candidateOf, SUCCESSORS, withinLimit } from '../../../core/connector.ts';
import { CONNECTOR_NAMESPACE } from '../../../core/kinds.ts';
import type { KubeObject, WatchEvent } from '../../../core/ports.ts';

export class Successor {
  /** By uid; undefined = they were not listed. */
  #deployments: Map<string, Candidate> | undefined;
  /** The users of active Deployments that have the connector's rights. */
  readonly authorized = new Set<string>();

  observe(event: WatchEvent): void {
    if (event.collection !== SUCCESSORS) return;
    if (event.kind === 'Replaced') this.#deployments = new Map(event.objects.map(entryOf));
    if (event.kind === 'Upserted') this.#deployments?.set(...entryOf(event.object));
    if (event.kind === 'Deleted') this.#deployments?.delete(event.uid);
    // A tenant may get the same namespace later.
    for (const user of this.authorized)
      if (!this.#active().some((candidate) => candidate.user === user))
        this.authorized.delete(user);
  }

  #active(): readonly Candidate[] {
    return [...(this.#deployments?.values() ?? [])].filter(
      ({ isReady, wantsPods }) => isReady || wantsPods,
    );
  }

  /** The Deployments whose rights the API server must be asked for. */
  unproven(trusted: string = CONNECTOR_NAMESPACE): readonly Candidate[] {
    return withinLimit(this.#active()).filter(
      ({ namespace, user }) => namespace !== trusted && !this.authorized.has(user),
    );
  }

  /** The Deployment in the way. It also counts while its pod only restarts. */
  running(
    reported: string | undefined,
    isOpenShift: boolean,
    trusted: string = CONNECTOR_NAMESPACE,
  ): string | undefined {
    if (this.#deployments === undefined) return reported;
    const isGenuine = ({ namespace, user }: Candidate): boolean =>
      this.authorized.has(user) ||
      namespace === trusted ||
      // OpenShift gives no tenant a project with this prefix.
      (isOpenShift && namespace.startsWith('openshift-'));
    return this.#active()
      .filter((candidate) => candidate.title === reported || isGenuine(candidate))
      .map(({ title }) => title)
      .toSorted()[0];
  }
}

function entryOf(deployment: KubeObject): [uid: string, Candidate] {
  return [deployment.metadata.uid, candidateOf(deployment)];
}
