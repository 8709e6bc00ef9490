/**
 * In a cloud, a move to other nodes or neighbors needs new peers, which take minutes and may fail.
 * So a zone keeps its old sessions beside the new ones until these carry its routes (ADR 75).
 */
import type { BgpConfig, Neighbor } from '../../../core/events/bgp.ts';
import { consentOf } from '../../../core/rollout.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { choiceByName, nodesOf, selectorOf } from '../../../core/routing/node-choice.ts';
import {
  covers,
  type Path,
  pathsOf,
  reportedPaths,
  stayingPaths,
} from '../../../core/routing/paths.ts';
import { keeperOf, objectsByGroup } from '../desired/running.ts';
import { type Group, hasSettings, type Named, withoutDuplicates } from '../desired/zones.ts';
import type { State } from '../state.ts';

export interface Moves {
  /** The groups with the nodes and neighbors that they must keep for now. */
  readonly groups: readonly Group[];
  /** The titles of the groups that keep some. */
  readonly waiting: readonly string[];
}

/** A session that FRR has been given. */
interface Configured {
  readonly node: string;
  readonly peer: string;
  readonly neighbor: Neighbor;
}

export function movesOf(state: State, config: BgpConfig, groups: readonly Group[]): Moves {
  const unchanged = { groups, waiting: [] };
  if (config.aws === undefined || consentOf(config) === 'last-path') return unchanged;
  const selected = new Set(nodesOf(state, { matchLabels: config.routerNodeSelector, hosts: [] }));
  // `kept-zones.ts` deals with a selector that matches no node.
  if (selected.size === 0) return unchanged;
  const isWanted = keeperOf(state, groups);
  const objects = objectsByGroup(state, groups);
  const widened = groups.map((group) => {
    const members = new Set(nodesOf(state, group));
    const old = (objects.get(group) ?? [])
      // FRR on a node has one ASN, so it cannot keep sessions with other settings.
      .filter((object) => hasSettings(group, object))
      .flatMap((object) => configuredIn(state, object))
      // aws-sync has its reason if it leaves a selected node out, such as a deleted Machine.
      .filter(
        (session) =>
          !isWanted(session) && (members.has(session.node) || !selected.has(session.node)),
      );
    return old.length === 0 || areReplaced(state, members, old, isWanted)
      ? group
      : withSessions(state, group, members, old);
  });
  const formers = groups.flatMap((group) =>
    (objects.get(group) ?? []).flatMap((object) => {
      if (groups.some((other) => other.title === group.title && hasSettings(other, object)))
        return [];
      const old = configuredIn(state, object).filter(({ node }) => !selected.has(node));
      const members = new Set(nodesOf(state, group));
      if (old.length === 0 || areReplaced(state, members, old, isWanted)) return [];
      return formerPool(state, group, object, old);
    }),
  );
  const all = [...widened, ...formers];
  const waiting = all.filter((group) => !groups.includes(group)).map(({ title }) => title);
  return { groups: all, waiting: [...new Set(waiting)] };
}

/** A pool that leaves together with its ASN or its BFD cannot share an object with the new one. */
function formerPool(
  state: State,
  group: Group,
  { spec }: Named,
  old: readonly Configured[],
): Group {
  const { routers, bfdProfiles } = parseFrrSpec(spec);
  return {
    ...withSessions(state, { ...group, neighbors: [] }, new Set(), old),
    localASN: routers[0]?.asn ?? group.localASN,
    livenessDetection: bfdProfiles.length > 0 ? 'bfd' : 'bgp-keepalive',
    isFormer: true,
  };
}

function configuredIn(state: State, { spec }: Named): readonly Configured[] {
  return nodesOf(state, selectorOf(spec)).flatMap((node) =>
    parseFrrSpec(spec).neighbors.map(({ peer, address, asn, isMultiHop }) => ({
      node,
      peer,
      neighbor: { address, remoteASN: asn, ...(isMultiHop && { ebgpMultiHop: isMultiHop }) },
    })),
  );
}

function areReplaced(
  state: State,
  members: ReadonlySet<string>,
  old: readonly Configured[],
  isWanted: (path: Path) => boolean,
): boolean {
  const isOld = (path: Path): boolean =>
    old.some(({ node, peer }) => node === path.node && peer === path.peer);
  const working = pathsOf(state);
  const confirmed = working.filter((path) => isWanted(path) && state.hasReached(path.carriesMs));
  const arrived = new Set(confirmed.map(({ node }) => node));
  if (arrived.size === 0 || (members.size > 0 && arrived.isDisjointFrom(members))) return false;
  // No other router could advertise the Layer3 subnet of one that stays.
  if (working.some((path) => isOld(path) && members.has(path.node) && !arrived.has(path.node)))
    return false;
  const leaving = reportedPaths(state).filter((path) => isOld(path) && !arrived.has(path.node));
  return covers(stayingPaths(confirmed), leaving);
}

function withSessions(
  state: State,
  group: Group,
  members: ReadonlySet<string>,
  old: readonly Configured[],
): Group {
  const nodes = members.union(new Set(old.map(({ node }) => node)));
  const neighbors = withoutDuplicates([...group.neighbors, ...old.map(({ neighbor }) => neighbor)]);
  if (nodes.size === members.size) return { ...group, neighbors };
  return { ...group, neighbors, ...choiceByName(state, [...nodes], group.matchLabels) };
}
