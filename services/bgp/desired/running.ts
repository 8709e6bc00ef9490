/** The sessions of the existing FRRConfigurations. */
import { canonicalAddress } from '../../../core/address.ts';
import { ZONE } from '../../../core/annotations.ts';
import type { Neighbor } from '../../../core/events/bgp.ts';
import type { State } from '../state.ts';
import { neighborsOf } from './frr-spec.ts';
import { selectorOf } from './kept-zones.ts';
import { ownFrrConfigurations } from './object.ts';
import { type Group, matches, type Named, namesOf, nodesOf } from './zones.ts';

export interface Peering extends Neighbor {
  readonly node: string;
  /** The name of its BGPSessionState, or ''. */
  readonly session: string;
}

/** The sessions of a spec that are established; all of them where frr-k8s does not report. */
export function runningOf(state: State, spec: string): readonly Peering[] {
  const selector = selectorOf(spec);
  const neighbors = neighborsOf(spec).map(([address, { asn }]) => ({
    address: canonicalAddress(address),
    remoteASN: Number(asn) || 0,
  }));
  if (!state.isServed('bgpsessionstates'))
    return nodesOf(state, selector).flatMap((node) =>
      neighbors.map((one) => ({ node, session: '', ...one })),
    );
  const running: Peering[] = [];
  for (const { name: session, node, peer, vrf, bgpStatus } of state.sessions.values()) {
    if (vrf !== '' || bgpStatus !== 'Established') continue;
    const neighbor = neighbors.find(({ address }) => address === peer);
    const labels = state.nodes.get(node);
    if (neighbor && labels && matches(selector, node, labels))
      running.push({ node, session, ...neighbor });
  }
  return running.sort((a, b) => (`${a.node} ${a.address}` < `${b.node} ${b.address}` ? -1 : 1));
}

export function sharesNode(state: State, { spec }: Named, group: Group): boolean {
  const selector = selectorOf(spec);
  return nodesOf(state, group).some((node) => matches(selector, node, state.nodes.get(node) ?? {}));
}

/** The group that replaces an object whose name none of them uses; undefined = its zone is gone. */
export const successorOf = (
  state: State,
  old: Named,
  groups: readonly Group[],
): Group | undefined =>
  groups.find((group) => sharesNode(state, old, group)) ??
  groups.find(({ zone }) => zone !== '' && zone === selectorOf(old.spec).matchLabels[ZONE]);

/** The established sessions of the objects that serve each group now, whatever its spec says. */
export function runningByGroup(
  state: State,
  groups: readonly Group[],
): ReadonlyMap<Group, readonly Peering[]> {
  const running = new Map<Group, readonly Peering[]>();
  if (!state.isServed('bgpsessionstates')) return running;
  const own = ownFrrConfigurations(state);
  const named = new Map([...namesOf(groups, own)].map(([group, name]) => [name, group]));
  for (const one of own) {
    const group = named.get(one.name) ?? successorOf(state, one, groups);
    if (group !== undefined)
      running.set(group, [...(running.get(group) ?? []), ...runningOf(state, one.spec)]);
  }
  return running;
}
