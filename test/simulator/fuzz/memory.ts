/**
 * The history that may influence the final state: running networks stay as they are
 * (`docs/reference/bgp.md`), and valid assignments are kept (OKEP-6800). The fresh cluster starts
 * with these.
 */
import type { JsonObject } from '../../../core/json.ts';
import {
  ADVERTISEMENTS,
  CONFIGS,
  CUDNS,
  EGRESSIPS,
  FRR_CONFIGURATIONS,
  OPERATOR_NETWORKS,
  ROUTINGS,
} from '../../../core/kinds.ts';
import type { Collection, KubeObject } from '../../../core/ports.ts';
import { assignedNodesOf, isLive, metaOf, networkOf, specOf, statusOf } from '../routing/truth.ts';
import type { Simulation } from '../simulation.ts';
import { collections } from './changes.ts';
import { isSelector } from './invalid.ts';
import type { Given } from './play.ts';
import { addressOf } from './reading.ts';

export interface Last {
  /** There before the services are: what was made, and the objects that remember something. */
  readonly before: readonly Given[];
  /** The others, the oldest first. */
  readonly after: readonly Given[];
}

/** The objects of users as they are at last, and what they may remember. */
export function lastOf(state: Simulation): Last {
  const { server } = state;
  const all = collections.flatMap((collection) =>
    server.list(collection).map((object) => ({ collection, object })),
  );
  // Uids are given in order.
  const aged = all.toSorted((a, b) => (a.object.metadata.uid < b.object.metadata.uid ? -1 : 1));
  const given = aged.map(({ collection, object }) => {
    const remembered = memoryOf(state, collection, object);
    const plain = { spec: specOf(object), metadata: agesOf(object) };
    const { name } = object.metadata;
    return { collection, name, object: { ...plain, ...remembered }, remembers: !!remembered };
  });
  const running = runningOf(state);
  const isRouted = running.length > 1 || given.some((one) => isRouting(one) && one.remembers);
  const isBefore = (one: (typeof given)[number]): boolean =>
    one.remembers || (isRouted && isRouting(one));
  return {
    before: [...running, ...given.filter(isBefore)],
    after: given.filter((one) => !isBefore(one)),
  };
}

const isRouting = ({ collection }: Given): boolean => collection !== EGRESSIPS;

const agesOf = (object: KubeObject): JsonObject => {
  const { creationTimestamp } = metaOf(object);
  return { creationTimestamp };
};

function memoryOf(
  state: Simulation,
  collection: Collection,
  object: KubeObject,
): JsonObject | undefined {
  if (collection === EGRESSIPS) {
    const owned = ownedItems(state, object).filter(
      ({ egressIP }) => claimants(state, egressIP) > 1,
    );
    const kept = isSelector(specOf(object).egressNodeSelector) ? owned : frozenItems(object, owned);
    return kept.length === 0 ? undefined : { status: { items: kept } };
  }
  const { finalizers = [], deletionTimestamp } = metaOf(object);
  const wasReady = state.server.history.some(
    (change) =>
      change.object.metadata.uid === object.metadata.uid &&
      statusOf(change.object).phase === 'Ready',
  );
  const isHeld = finalizers.length > 0 && (collection === ROUTINGS || !isLive(object));
  if (!isHeld && !wasReady) return undefined;
  const dying = isLive(object) ? {} : { deletionTimestamp };
  return {
    metadata: { ...agesOf(object), ...(isHeld && { finalizers }), ...dying },
    ...(wasReady && { status: { phase: 'Ready' } }),
  };
}

/** An EgressIP keeps an address while its spec lists it, also without a node (rule E14). */
function ownedItems({ server }: Simulation, { metadata }: KubeObject): { egressIP: string }[] {
  const owned = new Map<string, { egressIP: string }>();
  for (const { object } of server.history) {
    if (object.metadata.uid !== metadata.uid) continue;
    for (const item of statusOf(object).items ?? []) owned.set(item.egressIP, item);
    for (const address of owned.keys()) if (!lists(object, address)) owned.delete(address);
  }
  return [...owned.values()];
}

/** An invalid selector keeps the nodes (rule E7). An owned address without a node must get none. */
function frozenItems(egressIP: KubeObject, owned: readonly { egressIP: string }[]): object[] {
  const placed: readonly { egressIP: string }[] = statusOf(egressIP).items ?? [];
  const others = owned.filter((one) => !placed.some((item) => item.egressIP === one.egressIP));
  return [...placed, ...others.map((one) => ({ ...one, node: 'deleted' }))];
}

const lists = (egressIP: KubeObject, address: string): boolean =>
  (specOf(egressIP).egressIPs ?? []).some((text: string) => addressOf(text) === address);

const claimants = ({ server }: Simulation, address: string): number =>
  server.list(EGRESSIPS).filter((one) => lists(one, address)).length;

/** Created objects, which may stay while they have an owner. */
function runningOf(state: Simulation): readonly Given[] {
  const { server } = state;
  const routings = server.list(ROUTINGS);
  const networks = new Set(routings.map((one) => `cluster-udn-${networkOf(one)}`));
  const isRouted = routings.some(isLive);
  const isConfigured = server.get(CONFIGS, 'cluster') !== undefined || routings.length > 0;
  const operator = server.get(OPERATOR_NETWORKS, 'cluster');
  const patched = {
    collection: OPERATOR_NETWORKS,
    name: 'cluster',
    object: { spec: specOf(operator) },
  };
  return [
    patched,
    ...(isConfigured ? givens(state, FRR_CONFIGURATIONS) : []),
    ...givens(state, CUDNS).filter(({ name }) => networks.has(name)),
    ...(isRouted ? givens(state, ADVERTISEMENTS) : []),
  ];
}

const givens = (state: Simulation, collection: Collection): readonly Given[] =>
  assignedNodesOf(state, collection)
    .filter(isLive)
    .map((one) => {
      const { name, labels } = metaOf(one);
      const object = { metadata: { name, labels }, spec: specOf(one) };
      return { collection, name, object };
    });
