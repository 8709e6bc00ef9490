/**
 * The names of earlier releases (docs/reference/compatibility.md). Input is translated as it is
 * read, and output gets both names as it is written, so that the rest of the code knows only
 * today's.
 */
import type { Event } from '../core/events/event.ts';
import { isObject } from '../core/json.ts';

/** Failed probes in a row that made a node unreachable. A grace time has replaced the count. */
export const oldProbeCount = { variable: 'SLUICE_PROBE_FAILURES', key: 'failures' } as const;

/** The default interval of the probes when they were counted. */
export const OLD_INTERVAL_MS = 5_000;

const LONGEST_GRACE_MS = 3_600_000;

/** The silence that a count tolerated: after a failure, a node was probed every half interval. */
export function graceOfCount(count: number, intervalMs: number, deadlineMs: number): number {
  if (count <= 1) return 0;
  return Math.min(Math.round(((count - 1) * intervalMs) / 2) + deadlineMs, LONGEST_GRACE_MS);
}

export const countWarning = (old: string, today: string, graceMs: number): string =>
  `${old} is deprecated: use ${today}. The grace time is ${graceMs / 1000} s`;

/** Today's name, and the old one. */
type Renamed = Readonly<Record<string, string>>;

const todayOf = (table: Renamed): ReadonlyMap<string, string> =>
  new Map(Object.entries(table).map(([today, old]) => [old, today]));

export const OLD_SUMMARY_HEADER = 'Said';
export const OLD_SERVICE_FIELD = 'room';
/** Where the command line looked for NATS before it could find a release. */
export const OLD_DEFAULT_SERVER = 'nats://127.0.0.1:4222';

export const oldMetrics: Renamed = {
  actions_in_flight: 'acts_in_flight',
  aws_peers_desired: 'aws_peers_wanted',
  aws_rate_limited_seconds_total: 'aws_held_up_seconds_total',
  bgp_owned_networks: 'bgp_claims',
  bgp_sessions_desired: 'bgp_sessions_wanted',
  conflicting_writes_total: 'foreign_writes_total',
  events_read: 'events_heard',
  events_written: 'events_spoken',
  headroom_unassigned_addresses: 'headroom_homeless_addresses',
};

/** Today's key of a rehearsal for each old one. */
export const rehearsalKeys: ReadonlyMap<string, string> = todayOf({
  cloudPrivateIPConfigs: 'claims',
  releaseFails: 'grips',
  tail: 'said',
});

const storedValues = todayOf({
  AddressInUse: 'HeldByOther',
  DuplicateAddress: 'Doubled',
  NeedsAnotherNode: 'SiblingsEverywhere',
  unmanaged: 'untouched',
});

const todayValue = <T extends string>(value: T): T =>
  (storedValues.get(value) as T | undefined) ?? value;

/** A stored event with today's values in the fields that the code compares. */
export function withTodayValues(event: Event): Event {
  if (event.kind === 'ObjectDecided') return { ...event, desired: todayValue(event.desired) };
  if (event.kind !== 'EgressIPDecided' || event.refusals.length === 0) return event;
  const refusals = event.refusals.map((one) => ({ ...one, reason: todayValue(one.reason) }));
  return { ...event, refusals };
}

const under = (path: string, table: Renamed): Renamed =>
  Object.fromEntries(Object.entries(table).map(([today, old]) => [`${path}.${today}`, old]));

const eventFields: Renamed = {
  summary: 'said',
  'causes.summary': 'said',
  'event.conflictingWriter': 'foreign',
  'event.cooldowns': 'rests',
  'event.desired': 'want',
  'event.failureClass': 'trouble',
  'event.isOurs': 'made',
  'event.kubeEvents': 'notices',
  'event.node.drainReason': 'drained',
  'event.observed': 'seen',
  'event.ownsNetwork': 'holds',
  'event.pendingTimes': 'waits',
  'event.recordedAwsDecision': 'toldAws',
  'event.recordedDecision': 'told',
  'event.removedLabels': 'dropped',
  'event.CloudPrivateIPConfigObserved:config': 'claim',
};

const whyFields: Renamed = {
  'causes.summary': 'said',
  'nodes.drainReason': 'drained',
  'nodes.otherAddress': 'sibling',
  owner: 'holder',
  sessionsReported: 'sessionsTold',
};

/**
 * The JSON of each command. A path leads through lists, and `Kind:field` applies to one kind of
 * event. Fields come before the list that contains them, so that its copy has their old names.
 */
export const oldFields: Readonly<Record<string, Renamed>> = {
  status: {
    'bgp.config.sessionsReported': 'sessionsTold',
    'bgp.routings.owner': 'holder',
    'components.component': 'room',
    'components.events': 'said',
    'components.pending': 'behind',
    components: 'rooms',
    'headroom.unassigned': 'homeless',
  },
  why: whyFields,
  plan: {
    'routing.objects.differing.desired': 'wanted',
    'routing.objects.differing.observed': 'seen',
    unassigned: 'homeless',
  },
  verify: {
    'services.runs': 'lives',
    'services.service': 'room',
    services: 'rooms',
    'statuses.bgpObjects': 'routing',
    'statuses.cloudPrivateIPConfigs': 'claims',
    'statuses.inProgress': 'underWay',
  },
  tail: eventFields,
  'support-bundle': eventFields,
  history: {
    ...eventFields,
    ...under('events', eventFields),
    ...under('why', whyFields),
    events: 'said',
  },
};

/** A copy of what a command prints, with the old name beside each renamed field. */
export function withOldFields(command: string, record: object): object {
  const renamed = Object.entries(oldFields[command] ?? {});
  return renamed.reduce(
    (all, [path, old]) => withField(all, path.split('.'), old) as object,
    record,
  );
}

function withField(value: unknown, path: readonly string[], old: string): unknown {
  if (Array.isArray(value)) return value.map((one) => withField(one, path, old));
  const [key = '', kind] = (path[0] ?? '').split(':').reverse();
  if (!isObject(value) || value[key] === undefined) return value;
  if (kind !== undefined && value['kind'] !== kind) return value;
  if (path.length > 1) return { ...value, [key]: withField(value[key], path.slice(1), old) };
  // YAML would print the same object a second time as a reference.
  return { ...value, [old]: structuredClone(value[key]) };
}
