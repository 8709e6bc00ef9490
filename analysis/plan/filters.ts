/** What a change does to the routes that nodes accept. Any one object can accept a route. */
import { familyOf } from '../../core/address.ts';
import { ACCEPT_PREFIXES } from '../../core/annotations.ts';
import { type FrrNeighbor, parseFrrSpec } from '../../core/routing/frr-spec.ts';
import { ownFrrConfigurations } from '../../core/routing/ownership.ts';
import { hasSession } from '../../core/routing/paths.ts';
import { type PrefixFilter, rulesBeyond, ruleText } from '../../core/routing/prefix-filter.ts';
import { filterText } from '../../core/routing/session-annotations.ts';
import { list } from '../../core/sentences.ts';
import { ForeignObjects, neighborsInDefaultVrf } from '../../services/bgp/rollout/foreign.ts';
import type { Problem } from '../problems/problem.ts';
import type { SettledBgp } from './rollout.ts';

export interface Finding extends Pick<Problem, 'cause' | 'remedy'> {
  readonly reason: string;
  readonly severity: 'problem' | 'warning';
}

interface Foreign {
  readonly name: string;
  readonly filter: PrefixFilter;
}

/** The filters of one session. */
interface Filters {
  readonly node: string;
  readonly peer: string;
  /** Undefined = the config lacks this neighbor, but shares another one with its object. */
  readonly planned: PrefixFilter | undefined;
  readonly running: readonly PrefixFilter[];
  readonly foreign: readonly Foreign[];
}

export function filterFindings(before: SettledBgp, after: SettledBgp): readonly Finding[] {
  const sessions = filtersOf(before, after);
  const planned = sessions.filter((session) => session.planned !== undefined);
  const hasSetting = after.config?.aws === undefined;
  const keepAll = hasSetting ? remedyKeeping(planned) : undefined;
  // Later, the other objects may be meant to stay.
  const isFirst = hasSetting && ownFrrConfigurations(before).length === 0;
  const byPeer = [...Map.groupBy(isFirst ? sessions : [], ({ peer }) => peer).values()];
  const theirs = planned.flatMap((session) => accepted(session, foreignFilters(session)));
  return [
    ...planned.flatMap(narrowedFilter).slice(0, 1),
    ...byPeer.flatMap((own) => own.flatMap((one) => incompleteFilter(one, keepAll)).slice(0, 1)),
    ...planned.flatMap((one) => openedFilter(one, theirs, keepAll)).slice(0, 1),
  ];
}

function filtersOf(before: SettledBgp, after: SettledBgp): readonly Filters[] {
  const others = new ForeignObjects(after);
  const own = ownFrrConfigurations(before);
  const ofNode = (node: string, neighbors: readonly FrrNeighbor[]): readonly Filters[] => {
    const planned = new Map(neighbors.map(({ peer, accepted }) => [peer, accepted]));
    const theirs = others
      .on(node)
      .map(({ name, spec }) => neighborsInDefaultVrf(spec).map((one) => ({ ...one, name })))
      .filter((all) => all.some(({ peer }) => planned.has(peer)))
      .flat();
    const peers = new Set([...planned.keys(), ...theirs.map(({ peer }) => peer)]);
    return [...peers].map((peer) => ({
      node,
      peer,
      planned: planned.get(peer),
      running: own
        .filter(({ spec }) => hasSession(before, spec, node, peer))
        .flatMap(({ spec }) => parseFrrSpec(spec).neighbors.filter((one) => one.peer === peer))
        .map((one) => one.accepted),
      foreign: theirs
        .filter((one) => one.peer === peer)
        .map(({ name, accepted: filter }) => ({ name, filter })),
    }));
  };
  const targets = after.rollout?.targets ?? [];
  const pairs = targets.flatMap(({ nodes, spec }) => [...nodes].map((node) => ({ node, spec })));
  return [...Map.groupBy(pairs, ({ node }) => node)].flatMap(([node, specs]) =>
    ofNode(
      node,
      specs.flatMap(({ spec }) => parseFrrSpec(spec).neighbors),
    ),
  );
}

const foreignFilters = ({ foreign }: Filters): readonly PrefixFilter[] =>
  foreign.map(({ filter }) => filter);

/** A session carries only the address family of its neighbor. */
const accepted = ({ peer }: Filters, filters: readonly PrefixFilter[]): readonly PrefixFilter[] =>
  filters.map((filter) => rulesBeyond(filter, [], familyOf(peer)));

/** The config has one filter, so only a value for all neighbors together loses no route. */
function remedyKeeping(sessions: readonly Filters[]): string {
  const today = sessions.flatMap((one) => accepted(one, [...one.running, ...foreignFilters(one)]));
  const value = filterText(today);
  const isNew = ({ running, foreign }: Filters): boolean => running.length + foreign.length === 0;
  const unshared = [...new Set(sessions.filter(isNew).map(({ peer }) => peer))];
  const cost = unshared.length === 0 ? '' : `, which also limits the routes from ${list(unshared)}`;
  const start = `the config has one filter for all neighbors${cost}; set the annotation`;
  return `${start} ${ACCEPT_PREFIXES} to ${value ?? 'fewer and wider prefixes for all clients'}`;
}

function narrowedFilter({ node, peer, planned = [], running }: Filters): readonly Finding[] {
  const lost = running.flatMap((filter) => rulesBeyond(filter, [planned], familyOf(peer)));
  if (lost.length === 0) return [];
  const routes = running.includes('all') ? 'every route' : `all of ${list(lost.map(ruleText))}`;
  return [
    {
      reason: 'FewerRoutesAccepted',
      severity: 'problem',
      cause:
        `${node} would no longer accept ${routes} from ${peer}; ` +
        'a filter changes on all routers at once, and Sluice cannot check its effect',
      remedy: `make sure that ${ACCEPT_PREFIXES} has the routes to all clients`,
    },
  ];
}

function incompleteFilter(session: Filters, keepAll: string | undefined): readonly Finding[] {
  const { node, peer, planned, foreign } = session;
  const lostOf = ({ filter }: Foreign): ReturnType<typeof rulesBeyond> =>
    rulesBeyond(filter, [planned ?? []], familyOf(peer));
  const wider = foreign.filter((one) => lostOf(one).length > 0);
  if (wider.length === 0) return [];
  const names = list([...new Set(wider.map(({ name }) => name))]);
  const isAll = wider.some(({ filter }) => filter === 'all');
  const routes = isAll ? 'every route' : `all of ${list(wider.flatMap(lostOf).map(ruleText))}`;
  const remedy =
    planned === undefined ? `add that neighbor to the config, or keep ${names}` : keepAll;
  return [
    {
      reason: 'FilterIncomplete',
      severity: 'warning',
      cause:
        `without FRRConfiguration ${names}, ` +
        `${node} would no longer accept ${routes} from ${peer}`,
      ...(remedy !== undefined && { remedy }),
    },
  ];
}

/** The config has one filter, so routes that another shared neighbor may send cause no warning. */
function openedFilter(
  { node, peer, planned = [], running, foreign }: Filters,
  theirs: readonly PrefixFilter[],
  remedy: string | undefined,
): readonly Finding[] {
  if (foreign.length === 0) return [];
  const added = rulesBeyond(planned, [...running, ...theirs], familyOf(peer));
  if (added.length === 0) return [];
  const routes = planned === 'all' ? 'every route' : list(added.map(ruleText));
  return [
    {
      reason: 'FilterOpened',
      severity: 'warning',
      cause:
        `${node} would accept ${routes} from ${peer}, ` +
        `which opens the filter of FRRConfiguration ${list(foreign.map(({ name }) => name))}`,
      ...(remedy !== undefined && { remedy }),
    },
  ];
}
