/** `sluice verify` on the log of a world, and a world in which the test is the watcher. */
import assert from 'node:assert/strict';
import { decode, encode } from '../../adapters/nats/envelope.ts';
import type { Readable } from '../../cli/shared/read.ts';
import { type VerifyAsk, verify } from '../../cli/verify/verify.ts';
import { must } from '../../core/assert.ts';
import type { NewEvent, ServiceName, StoredEvent } from '../../core/events/event.ts';
import type { Fact } from '../../core/events/fact.ts';
import { assigner } from '../../services/assigner/service.ts';
import { bgp } from '../../services/bgp/service.ts';
import { simulated } from '../../simulation/services.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import { World } from './world.ts';

const never = new AbortController().signal;
const paced = () => ({ paceMs: 15 });

/** Only the services whose decisions are verified run, at the pace of their processes. */
export function decidingWorld(): World {
  const services = [simulated(assigner({ excluded: undefined }), paced), simulated(bgp(), paced)];
  const world = new World({ services });
  world.start();
  return world;
}

/** Appends events; no service has decided yet. */
export async function say({ log }: World, service: ServiceName, ...events: readonly NewEvent[]) {
  await log.append(service, events, log.events(service).length, never);
}

/** Appends facts of the watcher at once. */
export const append = (world: World, ...facts: readonly Fact[]): Promise<void> =>
  say(world, 'watcher', ...facts.map((event) => ({ event, causes: [], summary: event.kind })));

/** The same, and the assigner decides. */
export async function see(world: World, ...facts: readonly Fact[]): Promise<void> {
  await append(world, ...facts);
  await world.advance(20);
}

export const decisionsIn = ({ log }: World): readonly StoredEvent[] => log.events('assigner');

/** `sluice verify` on the log as it is, or on another one. */
export const verifyLog = (world: World, events = world.events, more: Partial<VerifyAsk> = {}) =>
  verified(logOf(events), world.nowMs, more);

/** The same where the history has forgotten the first so many events. */
export function verifyWithout({ events, nowMs }: World, forgotten: number): Promise<Answer> {
  const [all, late] = [logOf(events), logOf(events.slice(forgotten))];
  const log: Readable = {
    read: (options, signal) =>
      (options.streams.includes('history') ? late : all).read(options, signal),
  };
  return verified(log, nowMs);
}

/** Every decision can be repeated from the log, and the cluster is as decided. */
export async function assertVerified({ events, nowMs }: World): Promise<void> {
  const { code, text } = await verified(logOf(events), nowMs + 60_000);
  assert.equal(code, 0, text);
}

export interface Answer {
  readonly code: number;
  readonly text: string;
}

export async function verified(
  log: Readable,
  nowMs: number,
  more: Partial<VerifyAsk> = {},
): Promise<Answer> {
  const settings = { excluded: undefined };
  const ask = {
    sinceMs: undefined,
    output: 'text',
    settings,
    cluster: undefined,
    pause: async () => undefined,
    ...more,
  } as const;
  const screen = screenAt(nowMs);
  const code = await verify(log, ask, screen);
  return { code, text: screen.text() };
}

/** The log with the last such letters of one message exchanged, as on a disk that lies. */
export function withByte(
  events: readonly StoredEvent[],
  changed: StoredEvent,
  from: string,
  to: string,
): readonly StoredEvent[] {
  const text = Buffer.from(encode(changed)).toString('latin1');
  const at = text.lastIndexOf(from);
  const bytes = Buffer.from(text.slice(0, at) + to + text.slice(at + to.length), 'latin1');
  const { stream, sequence } = changed;
  const other = { stream, sequence, ...must(decode(bytes), 'a readable message') };
  return events.map((one) => (one === changed ? other : one));
}
