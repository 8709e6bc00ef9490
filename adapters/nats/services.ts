/**
 * Which services run now. Each replica answers a request on plain NATS, and nothing of it is
 * stored. A dead or frozen process does not answer.
 */
import { MAX_SKEW_MS } from '../../core/clock-skew.ts';
import { type ServiceName, serviceNames } from '../../core/events/event.ts';
import { listOf, parseJson, property, textOf } from '../../core/json.ts';
import type { Assurance, Overview } from '../../core/service.ts';
import { isTransient, json, storedMessage } from './api.ts';
import { type Connection, type Delivery, Unanswered } from './connection.ts';
import { leaseStream, leaseSubject } from './lease.ts';
import { linkSleep } from './link-timer.ts';

/** What one replica of a service reports about itself. */
export interface CopyStatus {
  /** The name of its pod. */
  readonly name: string;
  readonly version: string;
  /** Whether it is the leader. */
  readonly leads: boolean;
  /** What keeps it from working; empty = nothing. */
  readonly problems: readonly string[];
  /** The last event that it has processed of each stream, by name of the stream. */
  readonly processed: Readonly<Record<string, number>>;
  /** For how long the Kubernetes API has not answered, in milliseconds; the watcher knows. */
  readonly apiSilentMs?: number | undefined;
  /** How far its clock is ahead of the caller's; negative = behind. Absent = they agree. */
  readonly skewMs?: number | undefined;
  /** The same, however small. It includes the time that the answer took. */
  readonly offsetMs?: number | undefined;
  /** Of a leader that works, as of `processed`. Earlier releases assure nothing. */
  readonly assured?: Assurance | undefined;
}

/** When the last leader renewed its lease. */
interface LastLease {
  /** '' = it was released: the service was stopped properly. */
  readonly holder: string;
  readonly atMs: number;
  /** It was renewed while the answer was awaited: its holder is alive. */
  readonly renewed: boolean;
}

export interface ServiceNow {
  readonly service: ServiceName;
  /** The replicas that answered, the leader first. */
  readonly copies: readonly CopyStatus[];
  /** Undefined when no replica ever led, or it cannot be read. */
  readonly lease: LastLease | undefined;
}

/**
 * How long to wait after each request. In a NATS cluster an answer can be faster than the
 * subscription for it, and is lost. A leader that has not answered at the end is down.
 */
const WAITS_MS = [250, 750, 1_000];
/** Once all leaders have answered, standby replicas get this much longer. */
const GRACE_MS = 30;
/** A valid answer is a few hundred bytes long. */
const MOST_BYTES = 4_096;
/** The same with an overview. Earlier releases ignore such an answer, and never ask for it. */
const MOST_OVERVIEW_BYTES = 768 * 1_024;
const OVERVIEW = 'overview';
const MOST_COPIES = 20;

const askSubject = (prefix: string): string => `${prefix}-status.ask`;
/** Only a service's own login may publish the answer that ends with its name. */
const answerSubject = (prefix: string, id: string): string => `${prefix}-status.answer.${id}`;

/** Answers for one replica of a service until the connection ends. */
export function answerFor(
  connection: Connection,
  prefix: string,
  service: ServiceName,
  status: () => CopyStatus,
): void {
  const allowed = answerSubject(prefix, '');
  const id = connection.unique();
  const answer = ({ reply, data }: Delivery): void => {
    // The request chooses the subject of the answer, which must not belong to a stream.
    if (!reply.startsWith(allowed)) return;
    const brief = { ...status(), id, nowMs: Date.now() };
    const overview = new TextDecoder().decode(data) === OVERVIEW && brief.assured?.overview?.();
    const whole = json(overview ? { ...brief, overview } : brief);
    const fits = whole.length <= Math.min(MOST_OVERVIEW_BYTES, connection.maxPayload());
    connection.publish(`${reply}.${service}`, fits ? whole : json(brief), {});
  };
  const listen = (): { close(): void } => connection.subscribe(answer, askSubject(prefix));
  let subscription = listen();
  // The client forgets a refused subscription, and in an upgrade the next server may allow it.
  connection.onChange((connected) => {
    if (!connected) return;
    subscription.close();
    subscription = listen();
  });
}

/**
 * Asks all services for their status; takes 2 s when one that should run does not answer. @throws
 * Unanswered when NATS itself does not answer.
 */
export async function servicesNow(
  connection: Connection,
  prefix: string,
  signal: AbortSignal,
  withOverview: boolean = false,
): Promise<readonly ServiceNow[]> {
  const copies = new Map(serviceNames.map((service) => [service, new Map<string, CopyStatus>()]));
  const copiesOf = (service: ServiceName): readonly CopyStatus[] =>
    [...(copies.get(service)?.values() ?? [])].sort((a, b) => Number(b.leads) - Number(a.leads));
  const reply = answerSubject(prefix, connection.unique());
  const answered = new AbortController();
  let missing: ReadonlySet<ServiceName> | undefined;
  const check = (): void => {
    const leads = (service: ServiceName): boolean => copiesOf(service)[0]?.leads === true;
    if (missing !== undefined && [...missing].every(leads)) answered.abort();
  };
  const subscription = connection.subscribe(({ subject, data }) => {
    const most = withOverview && subject.endsWith('.assigner') ? MOST_OVERVIEW_BYTES : MOST_BYTES;
    const answer = data.length > most ? undefined : statusOf(data);
    const known = copies.get(subject.slice(reply.length + 1) as ServiceName);
    if (answer === undefined || known === undefined) return;
    if (known.size < MOST_COPIES || known.has(answer.id)) known.set(answer.id, answer.status);
    check();
  }, `${reply}.*`);
  try {
    const question = new TextEncoder().encode(withOverview ? OVERVIEW : '');
    const ask = (): void => connection.publish(askSubject(prefix), question, {}, reply);
    ask();
    const reading = leasesOf(connection, prefix).then((found) => {
      // Without its lease, any service may be running.
      const isHeld = (service: ServiceName): boolean =>
        found === undefined || (found.get(service)?.holder ?? '') !== '';
      missing = new Set(serviceNames.filter(isHeld));
      check();
      return found;
    });
    const end = AbortSignal.any([signal, answered.signal]);
    for (const [index, waitMs] of WAITS_MS.entries()) {
      if (index > 0 && !end.aborted) ask();
      await linkSleep(connection, waitMs, end);
    }
    await linkSleep(connection, GRACE_MS, signal);
    const leases = await reading;
    if (leases === undefined && serviceNames.every((service) => copiesOf(service).length === 0))
      throw new Unanswered('neither JetStream nor a component answers');
    const isFinal = answered.signal.aborted || leases === undefined;
    const later = isFinal ? leases : await leasesOf(connection, prefix);
    return serviceNames.map((service) => {
      const [lease, now] = [leases?.get(service), later?.get(service)];
      const renewed = now !== undefined && now.atMs !== lease?.atMs;
      return { service, copies: copiesOf(service), lease: now && { ...now, renewed } };
    });
  } finally {
    subscription.close();
  }
}

/** Undefined without an answer, as while NATS elects a leader. */
async function leasesOf(
  connection: Connection,
  prefix: string,
): Promise<ReadonlyMap<ServiceName, Omit<LastLease, 'renewed'>> | undefined> {
  const found = serviceNames.map(async (service) => {
    const which = { last_by_subj: leaseSubject(prefix, service) };
    const asked = storedMessage(connection, leaseStream(prefix), which);
    const message = await asked.catch((error: unknown) => {
      if (isTransient(error)) throw error;
      // This login may not read the lease.
      return undefined;
    });
    if (message === undefined) return [];
    return [[service, { holder: message.header('Holder'), atMs: message.atMs }] as const];
  });
  const all = await Promise.all(found).catch(() => undefined);
  return all && new Map(all.flat());
}

/** With an ID of the replica, which may answer twice. Undefined when it is no valid answer. */
function statusOf(data: Uint8Array): { id: string; status: CopyStatus } | undefined {
  const value = parseJson(new TextDecoder().decode(data));
  const name = textOf(property(value, 'name'));
  if (name === '') return undefined;
  const processed = Object.entries(property(value, 'processed') ?? {});
  const apiSilentMs = property(value, 'apiSilentMs');
  const assured = property(value, 'assured');
  const skewMs = Number(property(value, 'nowMs')) - Date.now();
  const status = {
    name,
    version: textOf(property(value, 'version')),
    leads: property(value, 'leads') === true,
    problems: listOf(property(value, 'problems')).map(textOf),
    processed: Object.fromEntries(processed.map(([stream, last]) => [stream, Number(last) || 0])),
    ...(typeof apiSilentMs === 'number' && { apiSilentMs }),
    ...(Math.abs(skewMs) > MAX_SKEW_MS && { skewMs }),
    ...(Number.isFinite(skewMs) && { offsetMs: skewMs }),
    ...(assured !== undefined && { assured: assuranceOf(assured, property(value, OVERVIEW)) }),
  };
  return { id: textOf(property(value, 'id')) || name, status };
}

function assuranceOf(value: unknown, more: unknown): Assurance {
  const overview = overviewOf(more);
  const troubled = property(value, 'troubled');
  return {
    ...(property(value, 'hasHeadroom') === true && { hasHeadroom: true }),
    ...(Array.isArray(troubled) && { troubled: listOf(troubled).map(textOf) }),
    ...(overview && { overview: () => overview }),
  };
}

/** Undefined unless it is complete: a missing list must not pass for an empty one. */
function overviewOf(value: unknown): Overview | undefined {
  const lists = ['unusual', 'samples', 'loads'].map((key) => property(value, key));
  if (!lists.every(Array.isArray)) return undefined;
  const [unusual = [], samples = [], pairs = []] = lists.map(listOf);
  const loads = pairs.map(listOf).map(([node, load]) => [textOf(node), Number(load)] as const);
  if (!loads.every(([, load]) => Number.isSafeInteger(load) && load > 0)) return undefined;
  return {
    unusual: unusual.map(textOf),
    traits: listOf(property(value, 'traits')).map(textOf),
    samples: samples.map(textOf),
    loads,
    isPartlyMarked: property(value, 'isPartlyMarked') !== false,
    excluded: textOf(property(value, 'excluded')),
  };
}
