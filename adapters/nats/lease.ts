/** A service's lease as the last message of its subject, in a small stream beside the log. */
import type { ServiceName } from '../../core/events/event.ts';
import type { LeaseStore, Renewal, StoredLease } from '../../core/ports.ts';
import { answerOf, ApiError, json, storedMessage, streamInfo } from './api.ts';
import {
  type Connection,
  type Delivery,
  REQUEST_MS,
  Unanswered,
  unanswered,
} from './connection.ts';
import { createStream } from './stream-limits.ts';
import type { Place } from './streams.ts';
import { hedged } from './wait.ts';
import { asciiLine } from './writer.ts';

/** The revision has changed; in a cluster also: two writers at the same time. */
const refusals: ReadonlySet<number> = new Set([10071, 10164]);
const MAX_LEASE_BYTES = 1024 ** 2;

/** `SLUICE_LEASE`, with the subjects `sluice-lease.<service>`; it is not part of the log. */
export const leaseStream = (prefix: string): string => `${prefix}_lease`.toUpperCase();
export const leaseSubject = (prefix: string, service: string): string =>
  `${prefix}-lease.${service}`;

/** The lease of one service. Its values are headers, so that people can read them. */
export function leaseStore(connection: Connection, place: Place, service: ServiceName): LeaseStore {
  const stream = leaseStream(place.prefix);
  const subject = leaseSubject(place.prefix, service);
  let listener: Parameters<NonNullable<LeaseStore['listen']>>[0] = () => {};
  // A standby receives what NATS answers to the leader, so it need not ask.
  const request = sharedInbox(connection, subject, (label, answer) => {
    const revision = storedAt(answer);
    if (revision !== undefined) listener(renewalOf(label, revision));
  });
  return {
    listen: (given) => void (listener = given),
    read: async () => {
      const found = await storedMessage(connection, stream, { last_by_subj: subject });
      if (found === undefined) await ensure(connection, place);
      const header = (name: string): string => found?.header(name) ?? '';
      const revision = found?.sequence ?? 0;
      const term = header('Term');
      const stored = { revision, holder: header('Holder'), instance: header('Instance'), term };
      const [lacks, to, successor] = [header('Lacks'), header('Offered-To'), header('Successor')];
      const offer = { lacks: lacks === '' ? [] : lacks.split(', '), to };
      const vacantSinceMs = Date.parse(header('Vacant-Since'));
      return {
        ...stored,
        ...(found && { atMs: found.atMs }),
        ...(!Number.isNaN(vacantSinceMs) && { vacantSinceMs }),
        ...(lacks + to !== '' && { offer }),
        ...(successor && { successor }),
      };
    },
    put: (words, revision) => put(request, subject, words, revision),
    unique: () => connection.unique(),
  };
}

/** The label of an answer is the term that was renewed, or this. */
const CHANGED = 'changed';

const renewalOf = (label: string, revision: number): Renewal | undefined =>
  label === CHANGED ? undefined : { term: label, revision };

function storedAt({ data }: Delivery): number | undefined {
  try {
    return answerOf<{ seq?: number }>(data).seq;
  } catch {
    return undefined;
  }
}

async function put(
  request: SharedRequest,
  subject: string,
  { holder, instance, term, offer, successor, vacantSinceMs }: Omit<StoredLease, 'revision'>,
  revision: number,
): Promise<number | undefined> {
  const headers = {
    Summary: holder === '' ? 'no leader' : asciiLine(`${holder} is the leader`),
    Holder: asciiLine(holder),
    Instance: asciiLine(instance),
    Term: term,
    ...(offer && { Lacks: asciiLine(offer.lacks.join(', ')), 'Offered-To': asciiLine(offer.to) }),
    ...(successor && { Successor: successor }),
    ...(vacantSinceMs !== undefined && { 'Vacant-Since': new Date(vacantSinceMs).toISOString() }),
    'Nats-Expected-Last-Subject-Sequence': String(revision),
  };
  const isRenewal = holder !== '' && !offer && !successor && /^\w+$/.test(term);
  try {
    return await hedged(async () => {
      const { data } = await request(isRenewal ? term : CHANGED, subject, json({}), headers);
      return answerOf<{ seq: number }>(data).seq;
    });
  } catch (error) {
    if (error instanceof ApiError && refusals.has(error.errCode)) return undefined;
    throw error;
  }
}

/**
 * Messages have no maximum age: a standby replica measures by its own clock how long the lease has
 * not changed. So nothing depends on the server's clock, and a leader that was disconnected learns
 * whether another one has led since.
 */
async function ensure(connection: Connection, place: Place): Promise<void> {
  const name = leaseStream(place.prefix);
  if (!place.makes || (await streamInfo(connection, name))) return;
  const config = {
    name,
    subjects: [leaseSubject(place.prefix, '*')],
    num_replicas: place.replicas,
    max_msgs_per_subject: 1,
    storage: 'file',
    retention: 'limits',
    discard: 'old',
  };
  await createStream(connection, config, MAX_LEASE_BYTES);
}

/** Like `Connection.request`. The listeners get `label`, which is one token, with the answer. */
type SharedRequest = (
  label: string,
  ...what: Parameters<Connection['request']>
) => Promise<Delivery>;

/** All replicas share it. It lies within the inboxes of their login, so it needs no permission. */
function sharedInbox(
  connection: Connection,
  topic: string,
  listener: (label: string, answer: Delivery) => void,
): SharedRequest {
  if (connection.inboxPrefix === undefined) return (_, ...what) => connection.request(...what);
  const inbox = `${connection.inboxPrefix}.${topic}`;
  const waiting = new Map<string, (result: Delivery | Unanswered) => void>();
  connection.onChange(() => {
    for (const end of waiting.values()) end(new Unanswered('the connection broke'));
  });
  connection.subscribe((answer) => {
    const [label = '', id = ''] = answer.subject.split('.').slice(-2);
    waiting.get(id)?.(answer);
    if (answer.data.length > 0) listener(label, answer);
  }, `${inbox}.*.*`);
  return (label, subject, data, headers = {}) =>
    new Promise((resolve, reject) => {
      const id = connection.unique();
      const end = (result: Delivery | Unanswered): void => {
        clearTimeout(timer);
        waiting.delete(id);
        if (result instanceof Unanswered) reject(result);
        // Only the status "no responders" has no body.
        else if (result.data.length === 0) reject(unanswered(subject, '503'));
        else resolve(result);
      };
      const timer = setTimeout(() => end(unanswered(subject, 'TIMEOUT')), REQUEST_MS).unref();
      waiting.set(id, end);
      connection.publish(subject, data, headers, `${inbox}.${label}.${id}`);
    });
}
