/** Ends what only Sluice could end: the drain of a router, and its turn in a rollout. */
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { returnsOf } from '../../analysis/open-turns.ts';
import { isManaged, type Labels } from '../../core/annotations.ts';
import { isDrainedName } from '../../core/copies.ts';
import type { ManagedObject } from '../../core/events/bgp.ts';
import { property } from '../../core/json.ts';
import { FIELD_MANAGER, kinds, NODES, withFrrIn } from '../../core/kinds.ts';
import { textsOf } from '../../core/kube-object.ts';
import type { KubeRequest } from '../../core/ports.ts';
import { parseFrrSpec } from '../../core/routing/frr-spec.ts';
import { isFrrName, managedOf } from '../../core/routing/managed-object.ts';
import { isTurnLabel } from '../../core/routing/turn-labels.ts';
import { listed } from './finalizers.ts';

/** Tries once, and returns a line for each FRRConfiguration that it changes. Throws KubeFailure. */
export async function restoreRouters(
  cluster: OpenCluster,
  frrNamespace: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { collection } = withFrrIn(frrNamespace, kinds.FRRConfiguration);
  const found = await listed(cluster, collection, signal);
  const all = found.map((object) => managedOf('FRRConfiguration', object));
  const own = all.filter((object) => isFrrName(object.name) && isManaged(object));
  const hasTurns = own.some(({ labels }) => Object.keys(labels).some(isTurnLabel));
  const nodes = hasTurns ? await labelsByNode(cluster, signal) : new Map<string, Labels>();
  const sources = own.filter(({ name }) => !isDrainedName(name));
  const { specs, waiting } = returnsOf({ nodes }, all, sources);
  const zones = sources.flatMap((zone) => {
    const spec = specs.get(zone.name) ?? zone.spec;
    return spec !== zone.spec ? [{ ...zone, spec }] : [];
  });
  // A router returns to its zone before its second object goes, so that no session ends.
  const due = zones.length > 0 ? zones : own.filter(({ name }) => isDrainedName(name));
  const lines = waiting.map((name) => `${name} waits until OVN-Kubernetes deletes an old copy`);
  for (const object of due.filter(({ name }) => !waiting.includes(name))) {
    const { status, message } = await cluster.request(requestFor(collection, object), signal);
    const what = `the routers of ${object.name}`;
    lines.push(status === 200 ? `restored ${what}` : `cannot restore ${what}: ${message}`);
  }
  return lines;
}

async function labelsByNode(
  cluster: OpenCluster,
  signal: AbortSignal,
): Promise<Map<string, Labels>> {
  const nodes = await listed(cluster, NODES, signal);
  return new Map(
    nodes.map(({ metadata }) => [metadata.name, textsOf(property(metadata, 'labels'))]),
  );
}

function requestFor(collection: string, { name, spec }: ManagedObject): KubeRequest {
  const path = `${collection}/${name}`;
  if (isDrainedName(name))
    return { method: 'DELETE', path, contentType: 'application/json', body: {} };
  const terms = parseFrrSpec(spec).nodeSelector.matchExpressions;
  return {
    method: 'PATCH',
    path: `${path}?${FIELD_MANAGER}`,
    contentType: 'application/merge-patch+json',
    body: { spec: { nodeSelector: { matchExpressions: terms.length > 0 ? terms : null } } },
  };
}
