/** The laws of draining in assist: it costs no address its node, and leaves none without one. */
import { same } from '../../../core/json.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import type { Change } from '../api-server.ts';
import type { Checker } from '../checker.ts';
import { ASSIGNABLE } from '../objects.ts';
import { windowMs } from '../plan.ts';
import type { Simulation } from '../simulation.ts';
import { mayHost, readEgressIP, readNode, type SeenNode } from '../truth.ts';
import { isService } from './egressips.ts';
import { answers } from './probes.ts';

const nodesOf = ({ server }: Simulation): readonly SeenNode[] =>
  server.list(NODES).map((one) => readNode(one, false));

const works = (state: Simulation, node: SeenNode): boolean =>
  node.ready && node.networks.length > 0 && answers(state, node.name);

const isUser = (by: string): boolean => !isService(by) && !by.startsWith('built-in');

interface Departure {
  readonly address: string;
  readonly from: SeenNode;
  readonly hasNode: boolean;
}

/** The addresses that leave a working node in this change, after Sluice has taken its label. */
function departuresIn(state: Simulation, change: Change): readonly Departure[] {
  const { collection, type, before, object } = change;
  if (state.shape.beside !== 'assist' || collection !== EGRESSIPS) return [];
  if (type !== 'MODIFIED' || before === undefined) return [];
  const { wanted, items, matches } = readEgressIP(object);
  return readEgressIP(before).items.flatMap(({ egressIP: address, node }) => {
    const from = nodesOf(state).find(({ name }) => name === node);
    const to = items.find(({ egressIP }) => egressIP === address)?.node;
    if (from?.hasRecord !== true || !works(state, from) || !wanted.includes(address)) return [];
    // A selector that takes the node without its label gives the controller no reason to leave it.
    if (state.shape.drains === 'obeyed' && matches(from.labels)) return [];
    return to === node ? [] : [{ address, from, hasNode: to !== undefined }];
  });
}

// At any time: an address that leaves a drained node gets another one in the same write, unless
// something else has changed that Sluice could not know when it decided.

export function drainsCostNothing(): Checker {
  const name = 'anytime-drain-costs-nothing';
  /** Node → when Sluice last removed its label. */
  const removedMs = new Map<string, number>();
  const isSurprised = ({ server, ports, plan }: Simulation, node: string): boolean => {
    const sinceMs = (removedMs.get(node) ?? 0) - windowMs(plan);
    const isSurprise = (change: Change): boolean =>
      change.atMs >= sinceMs &&
      [NODES, EGRESSIPS].includes(change.collection) &&
      isUser(change.by) &&
      !isDrainOf(node, change);
    return server.history.some(isSurprise) || ports.failedMs.values().some((ms) => ms >= sinceMs);
  };
  return {
    name,
    onChange: (state, change) => {
      if (change.collection === NODES && isService(change.by))
        if (readNode(change.object, false).hasRecord)
          removedMs.set(change.object.metadata.name, change.atMs);
      for (const { address, from, hasNode } of departuresIn(state, change)) {
        if (!from.drained || isSurprised(state, from.name)) continue;
        if (hasNode) state.sometimes('a drain moved an address while nothing else changed');
        else state.fail(name, `${address} works on ${from.name}, and its drain leaves it no node`);
      }
    },
  };
}

/** The change begins or ends the drain of the node, and does nothing else. */
function isDrainOf(node: string, { collection, before, object }: Change): boolean {
  if (collection !== NODES || before === undefined || object.metadata.name !== node) return false;
  const [was, is] = [readNode(before, false), readNode(object, false)];
  return same({ ...was, drained: !was.drained }, is);
}

// Eventually: an address that has lost its node with the label has one again, if the built-in
// controller would put it back there.

export function lostAddressesReturn(): Checker {
  const law = 'eventually-lost-addresses-return';
  /** `EGRESSIP-UID ADDRESS` → the node that it has left. */
  const lost = new Map<string, string>();
  const stranded = (state: Simulation): readonly string[] => {
    const nodes = nodesOf(state);
    if (lost.size === 0 || nodes.some(({ networks }) => networks.length === 0)) return [];
    const objects = state.server.list(EGRESSIPS);
    const hosted = objects.flatMap((one) => readEgressIP(one).items);
    return objects.flatMap((object) => {
      const seen = readEgressIP(object);
      if (seen.hasInvalid) return [];
      const wants = state.shape.drains === 'obeyed' ? seen : { ...seen, matches: () => true };
      return seen.wanted.flatMap((address) => {
        const node = nodes.find(({ name }) => name === lost.get(`${seen.uid} ${address}`));
        if (node === undefined || !works(state, node)) return [];
        if (hosted.some((item) => item.egressIP === address)) return [];
        if (seen.items.some((item) => item.node === node.name)) return [];
        const labelled = { ...node, labels: { ...node.labels, [ASSIGNABLE]: '' } };
        return mayHost(labelled, wants, address)
          ? [`${address} has left ${node.name} for good`]
          : [];
      });
    });
  };
  /** Without faults it takes no longer than the window, unless the controller cannot start. */
  let sinceMs = new Map<string, number>();
  const judge = (state: Simulation): void => {
    const { plan, scheduler, server } = state;
    if (plan.steps.length > 0 || lost.size + sinceMs.size === 0) return;
    const marks = server.list(EGRESSIPS).flatMap((one) => readEgressIP(one).mark || []);
    const now = new Set(marks).size < marks.length ? [] : stranded(state);
    sinceMs = new Map(now.map((one) => [one, sinceMs.get(one) ?? scheduler.nowMs]));
    for (const [sentence, atMs] of sinceMs)
      if (scheduler.nowMs - atMs > windowMs(plan)) state.fail(law, sentence);
  };
  return {
    name: law,
    onChange: (state, change) => {
      const { collection, by, object } = change;
      const { name, uid } = object.metadata;
      if (collection === EGRESSIPS)
        for (const { egressIP } of readEgressIP(object).items) lost.delete(`${uid} ${egressIP}`);
      for (const { address, from, hasNode } of departuresIn(state, change)) {
        if (hasNode) continue;
        state.sometimes('an address lost its node with the label');
        lost.set(`${uid} ${address}`, from.name);
      }
      judge(state);
      // A user who writes the whole node anew takes it out of the hands of Sluice.
      if (collection !== NODES || !isUser(by) || isDrainOf(name, change)) return;
      for (const [key, node] of lost) if (node === name) lost.delete(key);
    },
    eventually: stranded,
    finally: stranded,
  };
}
