/** Ends what only Sluice could end: the drain of a router, and the withdrawal of a zone. */
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { ADVERTISED, isManaged, ROLLOUT } from '../../core/annotations.ts';
import { isDrainedName } from '../../core/copies.ts';
import type { ManagedObject } from '../../core/events/bgp.ts';
import { FIELD_MANAGER, kinds, withFrrIn } from '../../core/kinds.ts';
import type { KubeRequest } from '../../core/ports.ts';
import { parseFrrSpec } from '../../core/routing/frr-spec.ts';
import { isFrrName, managedOf } from '../../core/routing/managed-object.ts';
import { wholeZone } from '../../core/routing/node-choice.ts';
import { listed } from './finalizers.ts';

/** Tries once, and returns a line for each FRRConfiguration that it changes. Throws KubeFailure. */
export async function restoreRouters(
  cluster: OpenCluster,
  frrNamespace: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { collection } = withFrrIn(frrNamespace, kinds.FRRConfiguration);
  const own = (await listed(cluster, collection, signal))
    .map((object) => managedOf('FRRConfiguration', object))
    .filter((object) => isFrrName(object.name) && isManaged(object));
  const zones = own.filter((object) => !isDrainedName(object.name) && isInterrupted(object));
  // A router returns to its zone before its second object goes, so that no session ends.
  const due = zones.length > 0 ? zones : own.filter(({ name }) => isDrainedName(name));
  const lines: string[] = [];
  for (const object of due) {
    const { status, message } = await cluster.request(requestFor(collection, object), signal);
    const what = `the routers of ${object.name}`;
    lines.push(status === 200 ? `restored ${what}` : `cannot restore ${what}: ${message}`);
  }
  return lines;
}

const isInterrupted = ({ spec, labels }: ManagedObject): boolean =>
  spec !== wholeZone(spec) || (ROLLOUT in labels && labels[ADVERTISED] !== 'true');

function requestFor(collection: string, { name, spec }: ManagedObject): KubeRequest {
  const path = `${collection}/${name}`;
  if (isDrainedName(name))
    return { method: 'DELETE', path, contentType: 'application/json', body: {} };
  const terms = parseFrrSpec(wholeZone(spec)).nodeSelector.matchExpressions;
  return {
    method: 'PATCH',
    path: `${path}?${FIELD_MANAGER}`,
    contentType: 'application/merge-patch+json',
    body: {
      metadata: { labels: { [ADVERTISED]: 'true' } },
      spec: { nodeSelector: { matchExpressions: terms.length > 0 ? terms : null } },
    },
  };
}
