/** The end of each stream, and whether a log still contains an earlier end. */
import { type ServiceName, serviceNames } from '../../core/events/event.ts';
import { ask, isTransient, notFound, storedMessage, streamInfo, unless } from './api.ts';
import type { Connection } from './connection.ts';
import { type Place, streamName } from './streams.ts';

/** The end of a stream. */
interface Checkpoint {
  /** When the stream was created. */
  readonly created: string;
  readonly sequence: number;
  /** The identity of the last message; '' = none. */
  readonly id: string;
}

const MOST_FAILURES = 4;

export type Checkpoints = Readonly<Partial<Record<ServiceName, Checkpoint>>>;

/** The ends of all streams that exist. @throws without an answer. */
export async function checkpointsOf(
  connection: Connection,
  { prefix }: Place,
): Promise<Checkpoints> {
  const checkpoints: Partial<Record<ServiceName, Checkpoint>> = {};
  for (const service of serviceNames) {
    const stream = streamName(prefix, service);
    const info = await retried(() => streamInfo(connection, stream));
    if (info === undefined) continue;
    const { created, state } = info;
    const sequence = state.last_seq;
    const isEmpty = state.messages === 0;
    const end = () => storedMessage(connection, stream, { seq: sequence });
    const last = isEmpty ? undefined : await retried(end);
    checkpoints[service] = { created, sequence, id: last?.header('ce-id') ?? '' };
  }
  return checkpoints;
}

/** The sequence of a stream's last message; 0 = it has none. @throws without an answer. */
export async function endOf(
  connection: Connection,
  { prefix }: Place,
  service: ServiceName,
): Promise<number> {
  const state = (await streamInfo(connection, streamName(prefix, service)))?.state;
  return state === undefined || state.messages === 0 ? 0 : state.last_seq;
}

/**
 * How the log contradicts the checkpoints, or ''. Then an older copy of it was restored. A stream
 * that was lost or created again contains nothing old, and a message that newer ones of its subject
 * have replaced cannot be compared. @throws without an answer.
 */
export async function contradiction(
  connection: Connection,
  { prefix }: Place,
  checkpoints: Checkpoints,
): Promise<string> {
  for (const service of serviceNames) {
    const checkpoint = checkpoints[service];
    const stream = streamName(prefix, service);
    const info = checkpoint && (await retried(() => streamInfo(connection, stream)));
    if (!info || info.created > checkpoint.created) continue;
    if (info.created < checkpoint.created) return `${stream} was replaced by an older one`;
    const { last_seq: last } = info.state;
    if (last < checkpoint.sequence)
      return `${stream} went back to ${last} from ${checkpoint.sequence}`;
    const stored = () => storedMessage(connection, stream, { seq: checkpoint.sequence });
    const same = checkpoint.id !== '' && (await retried(stored));
    if (same && same.header('ce-id') !== checkpoint.id)
      return `${stream} has a different event at ${checkpoint.sequence}`;
  }
  return '';
}

/**
 * Deletes the streams of all services, but not the history. The services start again from the
 * cluster, as after the loss of the whole log.
 */
export async function resetLog(connection: Connection, { prefix }: Place): Promise<void> {
  for (const service of serviceNames) {
    const end = () => ask(connection, `STREAM.DELETE.${streamName(prefix, service)}`, {});
    await retried(() => unless(notFound.stream, end()));
  }
}

/** A single lost answer must not fail the other dozen requests. */
async function retried<Answer>(question: () => Promise<Answer>): Promise<Answer> {
  for (let failures = 1; ; failures++)
    try {
      return await question();
    } catch (error) {
      if (failures === MOST_FAILURES || !isTransient(error)) throw error;
    }
}
