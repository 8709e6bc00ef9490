/** Which addresses some changes would move or leave without a node, by the assigner's own rules. */
import type { Fact } from '../core/events/fact.ts';
import { apply } from '../services/assigner/apply.ts';
import { isComplete } from '../services/assigner/decide.ts';
import type { State } from '../services/assigner/state/state.ts';
import { isIsolatedBy } from '../services/watcher/probes/isolation.ts';
import { podsOf, stoppedWithout } from './installation.ts';
import { finish, settle, type Steps } from './plan/settle.ts';
import { type Snapshot, supposed } from './snapshot.ts';
import { isHostSilent } from './status.ts';
import { explainState, stateOf } from './why/address-state.ts';

export { namespaceLabelsOf } from '../services/watcher/objects/project.ts';
export { type NamespacePlan, namespacePlanOf } from './plan/namespaces.ts';

// Changes can come as Kubernetes objects: these make facts of them as the watcher would.
export { betaRoutingOf, cloudConfigurationOf } from '../services/watcher/objects/project-beta.ts';
export { configOf, routingOf } from '../services/watcher/objects/project-bgp.ts';
export { egressIPOf, nodeOf } from '../services/watcher/objects/project.ts';

/** What happens to one address of one EgressIP. */
export interface AddressChange {
  /** Canonical text. */
  readonly address: string;
  readonly egressIP: string;
  /** Its node without the change, or ''. */
  readonly from: string;
  /** Its node with the change, or ''. */
  readonly to: string;
  /**
   * `moves`, `placed` (it had no node), `released` (no longer listed), `unassigned` (it loses its
   * node and finds no other, or it replaces a working address and finds none), `refused` (newly
   * listed, and there is no node for it).
   */
  readonly what: 'moves' | 'placed' | 'released' | 'unassigned' | 'refused';
  /** Half a sentence, or ''. */
  readonly because: string;
}

export interface Plan {
  /** By EgressIP, in the order of its spec; addresses without a node come last. */
  readonly addresses: readonly AddressChange[];
  /** How many statuses would be written. On a cloud a move needs two writes: release, assign. */
  readonly statusWrites: number;
  /** How many events the assigner has still to write: the plan starts after them. */
  readonly undecided: number;
}

/** Whether the watcher has listed the whole cluster. A plan for a part of it would be wrong. */
export const canPlan = ({ assigner }: Snapshot): boolean => isComplete(assigner);

/**
 * The cluster comes to rest without the change and then with it, so the plan contains only what the
 * change causes. `nowMs` counts if it is later than the last event.
 */
export function planOf(snapshot: Snapshot, changes: readonly Fact[], nowMs = 0): Plan {
  const state = snapshot.assignerFrom(snapshot);
  state.advanceTime(nowMs);
  return finish(planSteps(state, changes));
}

/** The components of Sluice that would stop with the nodes that these changes take away. */
export function stoppedBy(snapshot: Snapshot, changes: readonly Fact[]): readonly string[] {
  const lost = new Set(changes.flatMap((fact) => (fact.kind === 'NodeDeleted' ? [fact.name] : [])));
  return stoppedWithout(snapshot.assigner, podsOf(snapshot), (node) => lost.has(node));
}

/** Whether the prober would count as isolated if these nodes fell silent together. */
export function isolatesProber(snapshot: Snapshot, silent: ReadonlySet<string>): boolean {
  const synced = snapshot.latest('watcher', 'sync', 'cluster')?.event;
  if (synced?.kind !== 'Synced' || synced.probing === 'off') return false;
  const probed = [...snapshot.assigner.nodes.values()]
    .filter(({ exists, ready, reachable }) => exists && ready && reachable === true)
    .map(({ name }) => name);
  const failing = probed.filter((name) => silent.has(name));
  const census = {
    probed: probed.length,
    failing: failing.length,
    down: failing.filter((name) => !isHostSilent(snapshot, name)).length,
    answering: probed.filter((name) => !silent.has(name)),
  };
  return isIsolatedBy(census, synced.isolationShare, podsOf(snapshot));
}

/** A plan in steps; changes `state`. */
export function* planSteps(state: State, changes: readonly Fact[]): Steps<Plan> {
  const { events: undecided } = yield* settle(state);
  const before = assignmentsOf(state);
  for (const change of changes) apply(state, supposed(change));
  const { reasons } = yield* settle(state);
  const after = assignmentsOf(state);
  const names = [...new Set([...before.keys(), ...after.keys()])].sort();
  const addresses = names.flatMap((name) =>
    changesOf(name, before.get(name) ?? none, after.get(name) ?? none).map((change) => ({
      ...change,
      because: reasonFor(state, change) ?? reasons.get(`${name} ${change.address}`) ?? '',
    })),
  );
  const statusWrites = countWrites(state, addresses);
  const isPlaced = (one: AddressChange): boolean => !hasNoNode(one);
  return {
    addresses: [...addresses.filter(isPlaced), ...addresses.filter(hasNoNode)],
    statusWrites,
    undecided,
  };
}

type Change = Omit<AddressChange, 'because'>;

const hasNoNode = ({ what }: Change): boolean => what === 'unassigned' || what === 'refused';

/** Address → its node, or ''. All that the spec lists come first, in its order. */
type Assignments = ReadonlyMap<string, { readonly node: string; readonly listed: boolean }>;

const none: Assignments = new Map();

const assignmentsOf = (state: State): ReadonlyMap<string, Assignments> =>
  new Map(
    [...state.egressIPs.values()].map(({ name, requested, invalid, assignments }) => {
      const addresses = new Set([...requested.keys(), ...invalid, ...assignments.keys()]);
      const entries = [...addresses].map((address) => {
        const node = assignments.get(address)?.node ?? '';
        return [
          address,
          { node, listed: requested.has(address) || invalid.includes(address) },
        ] as const;
      });
      return [name, new Map(entries)];
    }),
  );

function changesOf(egressIP: string, before: Assignments, after: Assignments): readonly Change[] {
  const changes = [...new Set([...after.keys(), ...before.keys()])].flatMap((address) => {
    const from = before.get(address)?.node ?? '';
    const to = after.get(address)?.node ?? '';
    const isListed = after.get(address)?.listed === true;
    const isNew = isListed && before.get(address)?.listed !== true;
    const what = whatHappens(from, to, isListed, isNew);
    return what === undefined ? [] : [{ address, egressIP, from, to, what }];
  });
  const countOf = (what: Change['what']): number =>
    changes.filter((one) => one.what === what).length;
  // A mistyped address takes a working one away.
  if (countOf('released') <= countOf('placed')) return changes;
  return changes.map((one) => (one.what === 'refused' ? { ...one, what: 'unassigned' } : one));
}

function whatHappens(
  from: string,
  to: string,
  isListed: boolean,
  isNew: boolean,
): AddressChange['what'] | undefined {
  if (from === to) return from === '' && isNew ? 'refused' : undefined;
  if (to !== '') return from === '' ? 'placed' : 'moves';
  return isListed ? 'unassigned' : 'released';
}

/** Why an address has no node; undefined where it has one. */
function reasonFor(state: State, change: Change): string | undefined {
  const egressIP = state.egressIPs.get(change.egressIP);
  if (egressIP === undefined || !hasNoNode(change)) return undefined;
  return explainState(state, egressIP, stateOf(egressIP, change.address));
}

/** One write for each EgressIP that changes; on a cloud one to release and one to assign. */
function countWrites(state: State, addresses: readonly Change[]): number {
  let writes = 0;
  for (const [name, own] of Map.groupBy(addresses, ({ egressIP }) => egressIP)) {
    if (state.egressIPs.get(name)?.observed === undefined) continue;
    const releases = own.some(({ from }) => from !== '');
    const assigns = own.some(({ to }) => to !== '');
    writes += state.cloud ? Number(releases) + Number(assigns) : Number(releases || assigns);
  }
  return writes;
}
