/** Moves the leaders of all streams to one NATS server (ADR 41). */
import { serviceNames } from '../../core/events/event.ts';
import { ask, streamInfo } from './api.ts';
import type { Connection } from './connection.ts';
import { leaseStream } from './lease.ts';
import { streamName } from './streams.ts';

/**
 * Returns the streams that were asked to move. One stays where it is unless all its copies are
 * current. @throws without an answer, or when NATS refuses.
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
