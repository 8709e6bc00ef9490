/** The part of the cluster that decides on the addresses of a few nodes, as events. */
import { REBALANCE } from '../../../core/annotations.ts';
import type { Event, ServiceName, StoredEvent } from '../../../core/events/event.ts';
import type { EgressIP, Fact } from '../../../core/events/fact.ts';
import { candidatesFor } from '../placement/candidates.ts';
import type { EgressIPState, NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';

/**
 * Events from which a small state can be built. In it the loss of `lost` leaves the same addresses
 * without a node as in the whole cluster. It contains every EgressIP that competes for an address
 * of these nodes, and for each address as many of the best other nodes as there are addresses to
 * place: more are never needed. On a cloud other addresses on these nodes use up their capacity, so
 * they are included. With more than `few` addresses it is the whole cluster.
 */
export function nearby(
  state: State,
  lost: ReadonlySet<NodeState>,
  few: number,
): readonly StoredEvent[] {
  const displaced = [...lost].flatMap((node) => [...node.assigned.values()]);
  if (displaced.length > few)
    return eventsOf(state, state.nodes.values(), state.egressIPs.values());
  const competitors = competitorsOf(state, displaced);
  const nodes = nodesNear(state, competitors, lost);
  if (!state.cloud) return eventsOf(state, nodes, competitors);
  const others = new Set([...nodes].flatMap((node) => [...node.assigned.values()]));
  return [
    ...eventsOf(state, nodes, competitors),
    ...reducedTo(nodes, others.difference(competitors)),
  ];
}

/** These EgressIPs, all that list one of their addresses, all that list one of those, and so on. */
export function competitorsOf(
  state: State,
  egressIPs: Iterable<EgressIPState>,
): ReadonlySet<EgressIPState> {
  const competitors = new Set(egressIPs);
  // The loop also visits what is added to the set meanwhile.
  for (const competitor of competitors)
    for (const address of competitor.requested.keys())
      for (const other of state.requesters.of(address)) competitors.add(other);
  return competitors;
}

function nodesNear(
  state: State,
  competitors: ReadonlySet<EgressIPState>,
  lost: ReadonlySet<NodeState>,
): ReadonlySet<NodeState> {
  const nodes = new Set(lost);
  const toPlace: { readonly egressIP: EgressIPState; readonly address: string }[] = [];
  for (const egressIP of competitors)
    for (const address of egressIP.requested.keys()) {
      for (const node of state.hostAddresses.of(address)) nodes.add(node);
      for (const node of state.reservedAddresses.of(address)) {
        nodes.add(node);
        if (!lost.has(node)) break;
      }
      const node = state.nodes.get(egressIP.assignments.get(address)?.node ?? '');
      if (node !== undefined) nodes.add(node);
      if (node === undefined || lost.has(node)) toPlace.push({ egressIP, address });
    }
  for (const { egressIP, address } of toPlace)
    for (const node of nodesFor(state, egressIP, address, toPlace.length, lost)) nodes.add(node);
  return nodes;
}

/** The best `most` nodes outside of `lost` that could take this address now. */
export function nodesFor(
  state: State,
  egressIP: EgressIPState,
  text: string,
  most: number,
  lost: ReadonlySet<NodeState>,
): readonly NodeState[] {
  const address = egressIP.requested.get(text);
  if (address === undefined) return [];
  for (let limit = most + 1; ; limit *= 2) {
    const found = candidatesFor(state, egressIP, address, limit).map(({ node }) => node);
    const outside = found.filter((node) => !lost.has(node));
    if (outside.length >= most || found.length < limit) return outside.slice(0, most);
  }
}

function eventsOf(
  state: State,
  nodes: Iterable<NodeState>,
  egressIPs: Iterable<EgressIPState>,
): readonly StoredEvent[] {
  const { cloud, beside, reading: selectors } = state;
  const platform = { platform: cloud ? 'AWS' : 'None', infrastructureName: '' };
  const builtIn = { ...(beside && { beside }), ...(selectors && { selectors }) };
  const facts: Fact[] = [{ kind: 'PlatformObserved', ...platform, ...builtIn }];
  const decisions: Event[] = [];
  for (const node of nodes) facts.push(...factsOf(state, node));
  for (const { observed, decided } of egressIPs) {
    if (observed === undefined) continue;
    facts.push({ kind: 'EgressIPObserved', egressIP: withoutRebalancing(observed) });
    if (decided !== undefined) decisions.push(decided);
  }
  const kinds = ['nodes', 'egressips', ...(state.cloudSynced ? ['cloudprivateipconfigs'] : [])];
  facts.push({ kind: 'Synced', kinds, probing: state.probing ?? 'off' });
  return [...facts.map(storedBy('watcher')), ...decisions.map(storedBy('assigner'))];
}

function factsOf(state: State, node: NodeState): readonly Fact[] {
  const { name, uid, observed, probed, suspect, reachableBecause: because } = node;
  const facts: Fact[] = observed === undefined ? [] : [{ kind: 'NodeObserved', node: observed }];
  if (probed !== undefined)
    facts.push({ kind: 'ReachabilityObserved', name, uid, reachable: probed, suspect, because });
  for (const address of node.cloudAddresses.keys()) {
    const config = state.cloudConfigs.get(address);
    if (config !== undefined) facts.push({ kind: 'CloudPrivateIPConfigObserved', config });
  }
  return facts;
}

/** The EgressIPs with only their addresses on these nodes: they matter for the capacity alone. */
function reducedTo(
  nodes: ReadonlySet<NodeState>,
  egressIPs: ReadonlySet<EgressIPState>,
): readonly StoredEvent[] {
  const names = new Set([...nodes].map(({ name }) => name));
  return [...egressIPs].flatMap(({ observed, decided }) => {
    if (observed === undefined || decided === undefined) return [];
    const placements = decided.placements.filter(({ node }) => names.has(node));
    const addresses = placements.map(({ address }) => address);
    const egressIP = { ...withoutRebalancing(observed), addresses };
    return [
      storedBy('watcher')({ kind: 'EgressIPObserved', egressIP }),
      storedBy('assigner')({ ...decided, placements, refusals: [] }),
    ];
  });
}

/**
 * Rebalancing never leaves an address without a node, but would see other loads in a small state.
 */
function withoutRebalancing(egressIP: EgressIP): EgressIP {
  const { [REBALANCE]: _, ...annotations } = egressIP.annotations;
  return { ...egressIP, annotations };
}

const storedBy =
  (stream: ServiceName) =>
  (event: Event): StoredEvent => ({ stream, sequence: 0, atMs: 0, causes: [], summary: '', event });
