/**
 * A drained router keeps its sessions in a second FRRConfiguration of its zone, which the
 * RouteAdvertisements of Layer2 networks do not select. It joins one object before it leaves the
 * other, so no session ends (ADR 28).
 */
import { ADVERTISED, DRAINED, ONLY_FAMILY, RESYNC } from '../../../core/annotations.ts';
import { drainedNameOf } from '../../../core/copies.ts';
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { pick } from '../../../core/kube-object.ts';
import { withImportsInto } from '../../../core/routing/frr-spec.ts';
import {
  excluding,
  hostOf,
  nodesOf,
  onlyFor,
  selectorOf,
} from '../../../core/routing/node-choice.ts';
import {
  decidedOn,
  excludedHosts,
  ownCopies,
  ownershipOf,
  ownFrrConfigurations,
} from '../../../core/routing/ownership.ts';
import { isTurnLabel } from '../../../core/routing/turn-labels.ts';
import { list } from '../../../core/sentences.ts';
import { leavingRouters } from './router-drain.ts';
import type { Standings } from '../state/standing.ts';
import type { State } from '../state/state.ts';
import {
  absent,
  configOwner,
  type DesiredObject,
  drainedObjectNames,
  frrLabels,
  present,
} from '../state/object.ts';

const object = 'FRRConfiguration';

export function withDrains(
  state: State,
  standings: Standings,
  planned: readonly DesiredObject[],
): readonly DesiredObject[] {
  const existing = drainedObjectNames(state);
  if (state.drained.size === 0 && existing.length === 0) return planned;
  const leaving = leavingRouters(state, standings, planned);
  const desired = [...planned, ...standingDecisions(state, planned)].flatMap((zone) =>
    zone.object === object && zone.desired === 'present' ? split(state, zone, leaving) : [zone],
  );
  // After the loss of the log, a zone has no decision until its neighbors are known.
  const undecided = ownFrrConfigurations(state).filter(({ name }) => !includes(desired, name));
  const kept = new Set(undecided.map(({ name }) => drainedNameOf(name)));
  const unused = existing.filter((name) => !includes(desired, name) && !kept.has(name));
  return [...desired, ...unused.map((name) => deletion(state, name))];
}

const includes = (desired: readonly DesiredObject[], name: string): boolean =>
  desired.some((other) => other.name === name);

/** A drain also works while the zones are left as they are, as with an invalid spec. */
const standingDecisions = (
  state: State,
  planned: readonly DesiredObject[],
): readonly DesiredObject[] =>
  ownFrrConfigurations(state)
    .filter(({ name }) => !includes(planned, name))
    .flatMap((observed) => decidedOn(state, object, observed.name) ?? asObserved(observed));

/** After the loss of the log, only the label shows that Sluice has written the object. */
function asObserved({ name, uid, labels, spec }: ManagedObject): readonly DesiredObject[] {
  if (labels[ADVERTISED] !== 'true') return [];
  const turns = Object.keys(labels).filter(isTurnLabel);
  const because = 'its zone is not known yet';
  const about = { object, name, uid, ...configOwner('FRRConfigurationApplied'), because } as const;
  return [
    present(about, { labels: { ...frrLabels, ...pick(labels, [ONLY_FAMILY, ...turns]) }, spec }),
  ];
}

/** A drained router loses its copy, and with that the import of learned routes into these VRFs. */
const advertisedVrfs = (state: State): readonly string[] =>
  [...new Set(ownCopies(state).flatMap(({ vrfs }) => vrfs))].toSorted();

/** The object of the zone, and that of its drained routers if it has any. */
function split(
  state: State,
  zone: DesiredObject,
  leaving: ReadonlySet<string>,
): readonly DesiredObject[] {
  const name = drainedNameOf(zone.name);
  const spec = excluding(zone.spec, new Set());
  const { ours, foreign } = ownershipOf(state, object, name);
  if (foreign !== undefined) return [{ ...zone, spec }];
  const { excluded, hosts } = membersOf(state, { ...zone, spec }, leaving);
  const rest = { ...zone, spec: excluding(spec, excluded) };
  if (hosts.size === 0) return [rest];
  const lasting = Object.keys(zone.labels).filter((key) => key !== RESYNC && !isTurnLabel(key));
  const drained = {
    ...zone,
    name,
    uid: ours?.uid ?? '',
    labels: { ...pick(zone.labels, lasting), [DRAINED]: 'true' },
    spec: withImportsInto(onlyFor(spec, hosts), advertisedVrfs(state)),
    because: `it keeps the sessions of drained routers: ${list([...hosts].toSorted())}`,
  };
  return [rest, drained];
}

interface Members {
  /** The hosts that the object of the zone leaves out. */
  readonly excluded: ReadonlySet<string>;
  /** The hosts that the second object selects. */
  readonly hosts: ReadonlySet<string>;
}

function membersOf(state: State, zone: DesiredObject, leaving: ReadonlySet<string>): Members {
  const nodes = nodesOf(state, selectorOf(zone.spec));
  const hostsOf = (names: readonly string[]): ReadonlySet<string> =>
    new Set(names.map((node) => hostOf(state, node)));
  const all = hostsOf(nodes);
  const wanted = hostsOf(nodes.filter((node) => leaving.has(node)));
  const first = state.object(object, zone.name);
  const second = state.object(object, drainedNameOf(zone.name));
  if (first === undefined) return { excluded: wanted, hosts: wanted };
  const joined = new Set(second?.deleting === false ? selectorOf(second.spec).hosts : []);
  const left = excludedHosts(state, zone.name).intersection(all);
  // A node that joins in a rollout has no session in the first object that could end.
  const arriving = all.difference(hostsOf(nodesOf(state, selectorOf(first.spec))));
  return {
    excluded: wanted.intersection(joined.union(left).union(arriving)),
    hosts: wanted.union(left),
  };
}

const deletion = (state: State, name: string): DesiredObject =>
  absent({
    object,
    name,
    uid: state.object(object, name)?.uid ?? '',
    ...configOwner('FRRConfigurationApplied'),
    because: 'its zone has no drained router',
  });
