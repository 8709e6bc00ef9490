/** The streams of the log: one per service, and the history that sources them all. */
import { assert } from '../../core/assert.ts';
import { type ServiceName, serviceNames } from '../../core/events/event.ts';
import { property, same } from '../../core/json.ts';
import { SKIPPED_SEQUENCES, StaleWriter } from '../../core/ports.ts';
import { sleep } from '../clock.ts';
import type { TraceHook } from '../otlp/tracing.ts';
import {
  ApiError,
  ask,
  infoOfAnyCopy,
  isOfLeader,
  isTransient,
  storedMessage,
  streamInfo,
} from './api.ts';
import type { Connection } from './connection.ts';
import {
  chosenLimits,
  createStream,
  faultsOf,
  type Limits,
  MAX_EVENTS_PER_SUBJECT,
  usedShare,
} from './stream-limits.ts';

export type StreamName = ServiceName | 'history';

/** The streams of one installation on the server. */
export interface Place {
  /** The first token of every subject; in upper case, the beginning of every stream's name. */
  readonly prefix: string;
  /** Copies of each stream in the NATS cluster. */
  readonly replicas: 1 | 3;
  /** Whether this client creates missing streams; it may lack the permission. */
  readonly makes: boolean;
  readonly limits?: Limits | undefined;
  readonly trace?: TraceHook | undefined;
  /** Called with the reason for each message that is ignored. */
  readonly onIgnored?: ((why: string) => void) | undefined;
}

const historyNs = 30 * 24 * 3_600 * 1e9;
/**
 * Beyond this size the history drops its oldest events: otherwise a flood of changes would use up
 * the storage of the server, and then no component could write an event.
 */
const historyBytes = 2 * 1024 ** 3;
const DEFAULT_STREAM_BYTES = 128 * 1024 ** 2;
const noPeers = 10005;
/** The server has less storage than the stream may use. */
const lacksStorage: ReadonlySet<number> = new Set([10002, noPeers, 10047]);
/** Just after streams were deleted, a cluster may find no room for a moment. */
const PLACEMENT = { attempts: 30, pauseMs: 500 };

/** `SLUICE_WATCHER` for the watcher's. */
export function streamName(prefix: string, stream: StreamName): string {
  assert(/^[a-z0-9_-]+$/.test(prefix), `"${prefix}" can be the first word of a subject`);
  return `${prefix}_${stream}`.toUpperCase();
}

/** Whether `streamName` gives this name to the stream, with any prefix. */
export const isNameOf = (name: string, stream: StreamName): boolean =>
  name.endsWith(`_${stream.toUpperCase()}`);

/** All events of a stream: `sluice.watcher.>`. */
export function subjectsOf(prefix: string, stream: StreamName, rest = '>'): string {
  return `${prefix}.${stream === 'history' ? '*' : stream}.${rest}`;
}

/** How a stream is stored; `copies` includes the leader. */
export interface StreamHealth {
  readonly stream: string;
  readonly state: 'ok' | 'missing' | 'no leader';
  readonly copies: number;
  readonly current: number;
  /** Its settings that harm Sluice; absent = none. */
  readonly faults?: readonly string[];
  /** The used share of its limit. The history has none, because it drops its oldest events. */
  readonly used?: number;
}

/** `SLUICE_WATCHER: max_age drops current facts`, for each stream that has faults. */
export const streamFaults = (all: readonly StreamHealth[]): readonly string[] =>
  all.flatMap(({ stream, faults }) => (faults ? `${stream}: ${faults.join(', ')}` : []));

/** The state of each stream. @throws Unanswered when JetStream does not answer. */
export function streamHealth(connection: Connection, prefix: string): Promise<StreamHealth[]> {
  const all = [...serviceNames, 'history'] as const;
  return Promise.all(
    all.map(async (one) => {
      const stream = streamName(prefix, one);
      const info = await infoOfAnyCopy(connection, stream);
      if (info === undefined) return { stream, state: 'missing', copies: 0, current: 0 };
      const { replicas = [] } = info.cluster ?? {};
      const others = replicas.filter(({ current, offline }) => current && offline !== true);
      const state = isOfLeader(info) ? 'ok' : 'no leader';
      const faults = one === 'history' ? [] : faultsOf(info.config);
      const counts = { copies: replicas.length + 1, current: others.length + 1 };
      const fill = one === 'history' ? {} : { used: usedShare(info.config, info.state) };
      return { stream, state, ...counts, ...fill, ...(faults.length > 0 && { faults }) };
    }),
  );
}

/** Creates the missing streams, or waits for them. Existing ones keep their limits. */
export async function ensureStreams(connection: Connection, place: Place): Promise<void> {
  if (!place.makes) return;
  for (let attempt = 1; ; attempt++) {
    try {
      for (const service of serviceNames) await ensure(connection, place, service);
      return await ensure(connection, place, 'history');
    } catch (error) {
      const mayPass = error instanceof ApiError && error.errCode === noPeers;
      if (!mayPass || attempt === PLACEMENT.attempts) throw error;
      await sleep(PLACEMENT.pauseMs, never);
    }
  }
}

/** Creates a lost history, and gives all streams the chosen limits. @throws when NATS refuses. */
export async function keepStreams(connection: Connection, place: Place): Promise<void> {
  if (!place.makes) return;
  try {
    await ensure(connection, place, 'history');
  } finally {
    await applyLimits(connection, place);
  }
}

/** Gives the existing streams the chosen limits. @throws the first refusal, after trying all. */
export async function applyLimits(connection: Connection, place: Place): Promise<void> {
  if (!place.makes) return;
  const refusals: unknown[] = [];
  // A smaller history makes room for the others.
  for (const stream of ['history', ...serviceNames] as const)
    await applyLimit(connection, place, stream).catch((error: unknown) => refusals.push(error));
  if (refusals.length > 0) throw refusals[0];
}

async function applyLimit(connection: Connection, place: Place, stream: StreamName): Promise<void> {
  const bytes = place.limits?.streamBytes ?? 0;
  const ofComponent = bytes > 0 ? { max_bytes: bytes } : {};
  const chosen = stream === 'history' ? chosenLimits(place.limits) : ofComponent;
  if (Object.keys(chosen).length === 0) return;
  const name = streamName(place.prefix, stream);
  const info = await streamInfo(connection, name);
  if (info === undefined) return;
  // A new or smaller limit would drop current facts.
  const grows = info.config.max_bytes > 0 && bytes > info.config.max_bytes;
  if (stream !== 'history' && !grows) return;
  const config = { ...info.config, ...chosen };
  if (!same(config, info.config)) await ask(connection, `STREAM.UPDATE.${name}`, config);
}

async function ensure(
  connection: Connection,
  place: Place,
  stream: StreamName,
  bytes = place.limits?.historyBytes ?? place.limits?.initialHistoryBytes ?? historyBytes,
): Promise<void> {
  const name = streamName(place.prefix, stream);
  const info = await streamInfo(connection, name);
  if (info && stream !== 'history' && lacksRepublish(info))
    void addRepublish(connection, name, republishOf(place.prefix, stream));
  if (info) return;
  const shape = stream === 'history' ? history(place, bytes) : await own(connection, place, stream);
  // No compression: nats-server 2.15 may corrupt a compressed block when servers are killed. As
  // leader, it then cannot read it, and serves nobody (docs/reference/limits.md).
  const common = { storage: 'file', allow_direct: true, discard: 'old' };
  const config = { name, num_replicas: place.replicas, retention: 'limits', ...common, ...shape };
  try {
    await createStream(connection, config, place.limits?.streamBytes ?? DEFAULT_STREAM_BYTES);
  } catch (error) {
    const isTooLarge = error instanceof ApiError && lacksStorage.has(error.errCode);
    if (stream !== 'history' || !isTooLarge || bytes < 1024 ** 2) throw error;
    await ensure(connection, place, stream, Math.floor(bytes / 4));
  }
}

/**
 * NATS repeats each stored event for subscribers in other accounts (ADR 25). The subject is in
 * upper case, so it is never that of another installation's stream.
 */
function republishOf(prefix: string, service: ServiceName): object {
  const dest = subjectsOf(`${prefix.toUpperCase()}_LIVE`, service);
  return { src: subjectsOf(prefix, service), dest };
}

const lacksRepublish = (info: object): boolean => !property(info, 'config', 'republish');

const UPDATE_RETRY_MS = 2_000;
const never: AbortSignal = new AbortController().signal;
const updating = new WeakMap<Connection, Set<string>>();

/**
 * Updates a stream of an older version; nothing waits for that. A refused login tries again after
 * each reconnection: in an upgrade, servers grant the permission only after their restart.
 */
async function addRepublish(
  connection: Connection,
  name: string,
  republish: object,
): Promise<void> {
  const names = updating.get(connection) ?? new Set<string>();
  if (names.has(name)) return;
  updating.set(connection, names.add(name));
  let changed = Promise.withResolvers<boolean>();
  const ignore = connection.onChange((connected) => changed.resolve(connected));
  const isOpen = (): Promise<boolean> =>
    connection.ready(never).then(
      () => true,
      () => false,
    );
  while (await isOpen()) {
    changed = Promise.withResolvers();
    try {
      const info = await streamInfo(connection, name);
      const config = { ...(property(info, 'config') as object), republish };
      if (info && lacksRepublish(info)) await ask(connection, `STREAM.UPDATE.${name}`, config);
      break;
    } catch (error) {
      await (isTransient(error) ? sleep(UPDATE_RETRY_MS, never) : changed.promise);
    }
  }
  ignore();
  names.delete(name);
}

function history({ prefix, limits }: Place, max_bytes: number): object {
  const sources = serviceNames.map((service) => ({ name: streamName(prefix, service) }));
  return { sources, max_age: historyNs, ...chosenLimits(limits), max_bytes };
}

async function own(connection: Connection, place: Place, service: ServiceName): Promise<object> {
  const subjects = [subjectsOf(place.prefix, service)];
  const last = await lastInHistory(connection, place.prefix, service);
  return {
    subjects,
    max_msgs_per_subject: MAX_EVENTS_PER_SUBJECT,
    allow_atomic: true,
    republish: republishOf(place.prefix, service),
    ...(last > 0 && { first_seq: last + SKIPPED_SEQUENCES + 1 }),
  };
}

/**
 * The last sequence that the history has of a lost stream, else 0. Its successor begins behind
 * that: the history would skip lower sequences, and causes stay unambiguous.
 */
async function lastInHistory(
  connection: Connection,
  prefix: string,
  service: ServiceName,
): Promise<number> {
  const last_by_subj = subjectsOf(prefix, service);
  const last = await storedMessage(connection, streamName(prefix, 'history'), { last_by_subj });
  return last ? originSequence(last.header('Nats-Stream-Source')) : 0;
}

/** `SLUICE_WATCHER 17 > > sluice.watcher.>`: the origin's sequence is the second word. */
export function originSequence(source: string): number {
  return Number(source.split(' ')[1] ?? 0);
}

// After an interruption, readers check that it is still the same stream: NATS can lose it, or
// messages that it had acknowledged.

/** What identifies a stream, and how far it was read. */
export interface StreamIdentity {
  /** When the stream was created. */
  readonly created: string;
  /** The last message that was read; sequence 0 = none. */
  readonly sequence: number;
  readonly id: string;
}

/**
 * @throws StaleWriter when it is another stream: deleted, created again, or restored from an older
 * copy. A restored stream may have grown since: then its message at that sequence is another one.
 */
export async function checkIdentity(
  connection: Connection,
  stream: string,
  memory: StreamIdentity,
): Promise<void> {
  const info = await streamInfo(connection, stream);
  const lost = (how: string) => new StaleWriter(`stream ${stream} ${how}`);
  if (!info) throw lost('was deleted');
  if (info.created !== memory.created) throw lost('was recreated');
  if (memory.sequence === 0) return;
  const last = info.state.last_seq;
  if (last < memory.sequence) throw lost(`went back to ${last} from ${memory.sequence}`);
  const same = await storedMessage(connection, stream, { seq: memory.sequence });
  if (same && same.header('ce-id') !== memory.id) throw lost('has different events than before');
}
