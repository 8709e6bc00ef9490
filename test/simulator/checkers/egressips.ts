/** At any time: no address on two nodes or in two statuses, as far as our writes go. */
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, NODES } from '../../../core/kinds.ts';
import type { Change } from '../api-server.ts';
import type { Checker } from '../checker.ts';
import { subjectOf } from '../../../simulation/streams.ts';
import { windowMs } from '../plan.ts';
import type { Simulation } from '../simulation.ts';
import {
  isFrozen,
  type Item,
  mayHost,
  pastOf,
  readClaim,
  readEgressIP,
  readNode,
  type SeenEgressIP,
} from '../truth.ts';

export const addressOnce = (): Checker => ({
  name: 'anytime-address-once',
  onChange: (state, change) => {
    if (change.collection !== EGRESSIPS || change.type === 'DELETED' || !isService(change.by))
      return;
    const own = readEgressIP(change.object);
    const twice = own.items.find(
      ({ egressIP }, at) => own.items.findIndex((one) => one.egressIP === egressIP) !== at,
    );
    if (twice !== undefined)
      state.fail('anytime-address-once', `${own.name} has ${twice.egressIP} twice`);
    for (const { egressIP } of added(change)) {
      if (recently(state, egressIP) || recently(state, own.name)) continue;
      for (const object of state.server.list(EGRESSIPS)) {
        const other = readEgressIP(object);
        if (other.name === own.name || recently(state, other.name)) continue;
        if (other.items.some((item) => item.egressIP === egressIP))
          state.fail(
            'anytime-address-once',
            `${egressIP} enters ${own.name} while ${other.name} has it`,
          );
      }
    }
  },
});

// At any time: two addresses of one EgressIP are on two nodes (rule E10).

export const addressesApart = (): Checker => ({
  name: 'anytime-one-address-per-node',
  onChange: (state, { collection, type, by, object }) => {
    if (collection !== EGRESSIPS || type === 'DELETED' || !isService(by)) return;
    const nodes = readEgressIP(object).items.map(({ node }) => node);
    if (new Set(nodes).size < nodes.length)
      state.fail('anytime-one-address-per-node', `${object.metadata.name} is on ${nodes.join()}`);
  },
});

// At any time: an address enters a status only on a node that was good for it not long ago.

export const eligible = (): Checker => ({
  name: 'anytime-eligible',
  onChange: (state, change) => {
    if (change.collection !== EGRESSIPS || change.type === 'DELETED' || !isService(change.by))
      return;
    for (const item of added(change))
      if (!wasGood(state, change, item))
        state.fail(
          'anytime-eligible',
          `${item.egressIP} of ${change.object.metadata.name} on ${item.node}`,
        );
  },
});

function wasGood(state: Simulation, { object }: Change, { egressIP, node }: Item): boolean {
  const sinceMs = state.scheduler.nowMs - windowMs(state.plan);
  const { history } = state.server;
  const specs = pastOf(history, EGRESSIPS, object.metadata.name, sinceMs).flatMap((was) =>
    was.object === undefined ? [] : [readEgressIP(was.object)],
  );
  const nodes = pastOf(history, NODES, node, sinceMs).flatMap((was) =>
    was.object === undefined ? [] : [readNode(was.object, state.shape.cloud)],
  );
  // Another client has taken it from the node on which an invalid selector keeps it.
  const wasKept = (wants: SeenEgressIP): boolean =>
    isFrozen(wants, egressIP) &&
    wants.items.some((item) => item.egressIP === egressIP && item.node === node);
  const earlier = specs.slice(0, -1);
  if (nodes.length > 0 && earlier.some(wasKept)) return true;
  return specs.some((wants) => nodes.some((host) => mayHost(host, wants, egressIP)));
}

// At any time: an assignment that has been valid for long enough does not move (OKEP-6800).

export const validStays = (): Checker => ({
  name: 'anytime-valid-stays',
  onChange: (state, change) => {
    if (change.collection !== EGRESSIPS || change.type === 'DELETED' || !isService(change.by))
      return;
    for (const item of removed(change)) {
      state.sometimes('an address left a node');
      if (wasValid(state, change, item))
        state.fail(
          'anytime-valid-stays',
          `${item.egressIP} of ${change.object.metadata.name} leaves ${item.node}`,
        );
    }
  },
});

/** Without interruption, and no other EgressIP requested the address. */
function wasValid(state: Simulation, { object }: Change, item: Item): boolean {
  const { scheduler, server, ports, shape } = state;
  const { egressIP, node } = item;
  const sinceMs = scheduler.nowMs - windowMs(state.plan);
  const own = object.metadata.name;
  if ([own, egressIP].some((key) => recently(state, key))) return false;
  const specs = pastOf(server.history, EGRESSIPS, own, sinceMs);
  const nodes = pastOf(server.history, NODES, node, sinceMs);
  if (shape.probing !== 'off' && (ports.failedMs.get(node) ?? -Infinity) >= sinceMs) return false;
  if (isContested(state, own, egressIP, sinceMs) || isCloudy(state, item, sinceMs)) return false;
  return specs.every(({ object: spec }) =>
    nodes.every(({ object: host }) => {
      if (spec === undefined || host === undefined) return false;
      const wants = readEgressIP(spec);
      const seen = readNode(host, shape.cloud);
      const held = wants.items.some((one) => one.egressIP === egressIP && one.node === node);
      const last = specs.at(-1)?.object === spec;
      const onNode = wants.items.filter((one) => one.node === node).length;
      if (!(held || last) || onNode > 1 || seen.drained) return false;
      return isFrozen(wants, egressIP) || mayHost(seen, wants, egressIP);
    }),
  );
}

function isContested(state: Simulation, own: string, address: string, sinceMs: number): boolean {
  const names = new Set(
    state.server.history
      .filter(({ collection }) => collection === EGRESSIPS)
      .map(({ object }) => object.metadata.name),
  );
  names.delete(own);
  return [...names].some((other) =>
    pastOf(state.server.history, EGRESSIPS, other, sinceMs).some(({ object }) => {
      if (object === undefined) return false;
      const { wanted, items } = readEgressIP(object);
      return wanted.includes(address) || items.some(({ egressIP }) => egressIP === address);
    }),
  );
}

/** The cloud did not confirm it all the time. */
function isCloudy(state: Simulation, { egressIP, node }: Item, sinceMs: number): boolean {
  if (!state.shape.cloud) return false;
  return pastOf(state.server.history, CLOUD_PRIVATE_IP_CONFIGS, egressIP, sinceMs).some(
    ({ object }) => {
      if (object === undefined) return true;
      const { assigned, statusNode } = readClaim(object);
      return assigned !== 'True' || statusNode !== node;
    },
  );
}

// At any time: a mark is in range, one object's alone, its for life, and there before any item.

export const markForLife = (): Checker => ({
  name: 'anytime-mark-for-life',
  onChange: (state, { collection, type, by, before, object }) => {
    if (collection !== EGRESSIPS || type === 'DELETED' || !isService(by)) return;
    // There the marks are the cluster manager's: see `leavesBuiltIn`.
    if (state.shape.beside !== undefined) return;
    const own = readEgressIP(object);
    const had = before === undefined ? '' : readEgressIP(before).mark;
    if (had !== '' && own.mark !== had)
      state.fail('anytime-mark-for-life', `${own.name} had ${had}, and now ${own.mark}`);
    // Where marks are refused, the status is written all the same.
    const refused = (state.server.refusal?.untilMs ?? 0) > state.scheduler.nowMs - 60_000;
    if (own.items.length > 0 && own.mark === '' && !refused && !recently(state, own.name))
      state.fail('anytime-mark-for-life', `${own.name} has items and no mark`);
    if (own.mark === '' || own.mark === had) return;
    const mark = Number(own.mark);
    if (!(mark >= 50_000 && mark <= 55_000))
      state.fail('anytime-mark-for-life', `${own.name} got ${own.mark}`);
    for (const one of state.server.list(EGRESSIPS)) {
      const other = readEgressIP(one);
      if (other.name !== own.name && other.mark === own.mark)
        state.fail('anytime-mark-for-life', `${own.name} and ${other.name} have ${own.mark}`);
    }
  },
});

// At any time: without earlier decisions, existing assignments are adopted silently.

export const adopted = (): Checker => ({
  name: 'anytime-adopted',
  onAppend: (state, { stored }) => {
    const { event, sequence } = stored;
    if (stored.stream !== 'assigner' || event.kind !== 'EgressIPDecided' || event.cloud) return;
    const { events } = state.log.stream('assigner');
    const subject = subjectOf(stored);
    if (events.some((one) => one.sequence < sequence && subjectOf(one) === subject)) return;
    // Events written before all streams were read are known to the assigner.
    const reported = state.log.latest('watcher');
    const synced = reported.findLast((one) => one.event.kind === 'Synced')?.sequence ?? 0;
    for (const { event: fact, sequence: at } of reported) {
      if (fact.kind !== 'EgressIPObserved' || at > synced) continue;
      if (fact.egressIP.name !== event.name || fact.egressIP.uid !== event.uid) continue;
      for (const { egressIP, node } of fact.egressIP.items) {
        const stays = event.placements.some((p) => p.address === egressIP && p.node === node);
        const isNews = event.kubeEvents.some(
          ({ reason, note }) => reason === 'Assigned' && note.startsWith(`${egressIP} `),
        );
        if (stays && isNews)
          state.fail('anytime-adopted', `${egressIP} of ${event.name} is announced anew`);
      }
    }
  },
});

// At any time: the decisions of the assigner form a valid state, also in the middle of a cycle.

export const decisionsLegal = (): Checker => ({
  name: 'anytime-decisions-legal',
  onAppend: (state, { stored }) => {
    if (stored.stream !== 'assigner') return;
    const owners = new Map<string, string>();
    for (const { event } of state.log.latest('assigner')) {
      if (event.kind !== 'EgressIPDecided') continue;
      const nodes = event.placements.map(({ node }) => node);
      if (new Set(nodes).size < nodes.length)
        state.fail('anytime-decisions-legal', `${event.name} is decided on ${nodes.join()}`);
      for (const { address } of event.placements) {
        const other = owners.get(address);
        if (other !== undefined)
          state.fail('anytime-decisions-legal', `${address} is ${other}'s and ${event.name}'s`);
        owners.set(address, event.name);
      }
    }
  },
});

// Changes of an EgressIP: by which writer, and which items were added or removed.

export const isService = (by: string): boolean =>
  /^(watcher|assigner|publisher|bgp|aws-sync)-/.test(by);

const itemsOf = (object: Change['before']): readonly Item[] =>
  object === undefined ? [] : readEgressIP(object).items;

const same = (a: Item, b: Item): boolean => a.egressIP === b.egressIP && a.node === b.node;

export const added = ({ before, object }: Change): readonly Item[] =>
  itemsOf(object).filter((item) => !itemsOf(before).some((one) => same(one, item)));

export const removed = ({ before, object }: Change): readonly Item[] =>
  itemsOf(before).filter((item) => !itemsOf(object).some((one) => same(one, item)));

/** Another writer changed it recently: our last write may still be on its way. */
export const recently = (state: Simulation, key: string): boolean =>
  (state.meddled.get(key) ?? -Infinity) > state.scheduler.nowMs - 400_000;
