/** What a change does where frr-k8s merges objects: conflicts, and the routes that nodes accept. */
import { familyOf } from '../../core/address.ts';
import { ACCEPT_PREFIXES } from '../../core/annotations.ts';
import { configTopic } from '../../core/events/apis.ts';
import { type FrrSpec, parseFrrSpec } from '../../core/routing/frr-spec.ts';
import { ownFrrConfigurations } from '../../core/routing/ownership.ts';
import { hasSession } from '../../core/routing/paths.ts';
import { type PrefixFilter, rulesBeyond, ruleText } from '../../core/routing/prefix-filter.ts';
import { DEFAULT_VRF, vrfName } from '../../core/routing/sessions.ts';
import { list } from '../../core/sentences.ts';
import {
  conflictRemedy,
  conflictText,
  type ForeignConflict,
  ForeignObjects,
  isCertain,
} from '../../services/bgp/rollout/foreign.ts';
import type { Problem } from '../problems/problem.ts';
import type { SettledBgp } from './rollout.ts';

interface Finding extends Pick<Problem, 'cause' | 'remedy'> {
  readonly reason: string;
  readonly severity: 'problem' | 'warning';
}

const MAX_CONFLICTS: number = 10;

export function sharedSessionProblems(before: SettledBgp, after: SettledBgp): readonly Problem[] {
  const sessions = filtersOf(before, after);
  const findings = [
    ...newConflicts(before, after),
    ...sessions.flatMap(narrowedFilter).slice(0, 1),
    ...sessions.flatMap(openedFilter).slice(0, 1),
  ];
  return findings.map(({ reason, severity, ...texts }) => ({
    kind: {
      reason,
      severity,
      topic: 'BGP',
      showsRemedy: true,
      headline: () => 'BGP sessions would be affected',
    },
    object: `${configTopic(after.config ?? {})}/cluster`,
    ...texts,
  }));
}

/** Each difference is named once, however many nodes and neighbors have it. */
function newConflicts(before: SettledBgp, { config, rollout }: SettledBgp): readonly Finding[] {
  if (config === undefined || rollout === undefined) return [];
  const known = new Set(before.rollout?.conflicts.map(conflictText));
  const added = rollout.conflicts.filter((conflict) => !known.has(conflictText(conflict)));
  const kindOf = ({ part, field, other }: ForeignConflict): string => `${part} ${field} ${other}`;
  const firsts = [...Map.groupBy(added, kindOf).values()].flatMap((same) => same.slice(0, 1));
  return firsts.slice(0, MAX_CONFLICTS).map((conflict) => ({
    reason: 'FRRConfigurationConflict',
    severity: isCertain(conflict) || conflict.isRefused ? 'problem' : 'warning',
    cause: conflictText(conflict),
    remedy: conflictRemedy(config, conflict),
  }));
}

/** The filters of one session. The node accepts a route if any of its objects does. */
interface Filters {
  readonly node: string;
  readonly peer: string;
  readonly planned: PrefixFilter;
  readonly running: readonly PrefixFilter[];
  readonly foreign: readonly { readonly name: string; readonly filter: PrefixFilter }[];
}

const filtersFor = (peer: string, { routers }: FrrSpec): readonly PrefixFilter[] =>
  routers
    .filter(({ vrf }) => vrfName(vrf) === DEFAULT_VRF)
    .flatMap(({ neighbors }) => neighbors)
    .filter((neighbor) => neighbor.peer === peer)
    .map(({ accepted }) => accepted);

function filtersOf(before: SettledBgp, after: SettledBgp): readonly Filters[] {
  const others = new ForeignObjects(after);
  const own = ownFrrConfigurations(before);
  const ofSession = (node: string, peer: string, planned: PrefixFilter): Filters => {
    const running = own
      .filter(({ spec }) => hasSession(before, spec, node, peer))
      .flatMap(({ spec }) => filtersFor(peer, parseFrrSpec(spec)));
    const foreign = others
      .on(node)
      .flatMap(({ name, spec }) => filtersFor(peer, spec).map((filter) => ({ name, filter })));
    return { node, peer, planned, running, foreign };
  };
  return (after.rollout?.targets ?? []).flatMap(({ nodes, spec }) =>
    parseFrrSpec(spec).neighbors.flatMap(({ peer, accepted }) =>
      [...nodes].map((node) => ofSession(node, peer, accepted)),
    ),
  );
}

function narrowedFilter({ node, peer, planned, running }: Filters): readonly Finding[] {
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

function openedFilter({ node, peer, planned, running, foreign }: Filters): readonly Finding[] {
  const theirs = foreign.map(({ filter }) => filter);
  const added = rulesBeyond(planned, [...running, ...theirs], familyOf(peer));
  if (foreign.length === 0 || added.length === 0) return [];
  const routes = planned === 'all' ? 'every route' : list(added.map(ruleText));
  const rules = theirs.flatMap((filter) => (filter === 'all' ? [] : filter)).map(ruleText);
  const kept = rules.length === 0 ? 'none' : list(rules);
  const names = list(foreign.map(({ name }) => name));
  return [
    {
      reason: 'FilterOpened',
      severity: 'warning',
      cause:
        `${node} would accept ${routes} from ${peer}, ` +
        `which opens the filter of FRRConfiguration ${names}`,
      remedy: `to keep that filter, set the annotation ${ACCEPT_PREFIXES} to ${kept}`,
    },
  ];
}
