/** What the publisher does for all streams: it places their leaders, and watches their size. */
import { serviceNames, type StoredEvent } from '../../core/events/event.ts';
import { subjectOf } from '../../core/events/subject.ts';
import { ask, streamInfo } from './api.ts';
import { type Connection, Unanswered } from './connection.ts';
import { leaseStream } from './lease.ts';
import { streamName } from './streams.ts';

/**
 * Makes one server lead all streams (ADR 30), and returns those that move. One stays unless all
 * its copies are current. @throws without an answer, or when NATS refuses.
 */
export async function gatherLeaders(
  connection: Connection,
  prefix: string,
  server: string,
): Promise<readonly string[]> {
  const moved: string[] = [];
  const streams = serviceNames.map((service) => streamName(prefix, service));
  for (const stream of [leaseStream(prefix), ...streams]) {
    const followers = (await streamInfo(connection, stream))?.cluster?.replicas ?? [];
    const areCurrent = followers.every(({ current, offline }) => current && offline !== true);
    if (!areCurrent || !followers.some(({ name }) => name === server)) continue;
    await ask(connection, `STREAM.LEADER.STEPDOWN.${stream}`, { placement: { preferred: server } });
    moved.push(stream);
  }
  return moved;
}

/** One slow answer must not leave all other subjects for hours. A second purge does no harm. */
const PURGE_ATTEMPTS = 5;

/** Removes the event and all earlier ones of its subject; a later one stays. */
export async function purge(
  connection: Connection,
  prefix: string,
  { stream, sequence, event }: StoredEvent,
): Promise<void> {
  const what = { filter: subjectOf(prefix, stream, event), seq: sequence + 1 };
  for (let attempt = 1; ; attempt++)
    try {
      await ask(connection, `STREAM.PURGE.${streamName(prefix, stream)}`, what);
      return;
    } catch (error) {
      if (attempt === PURGE_ATTEMPTS || !(error instanceof Unanswered)) throw error;
    }
}

/** The size of one copy of all streams. @throws without an answer. */
export async function storedBytes(connection: Connection, prefix: string): Promise<number> {
  let bytes = 0;
  for (const stream of [...serviceNames, 'history'] as const)
    bytes += (await streamInfo(connection, streamName(prefix, stream)))?.state.bytes ?? 0;
  return bytes;
}
