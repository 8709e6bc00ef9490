/** Reads the log to its end, for commands that answer once. */
import type { Read, ReadOptions } from '../../adapters/nats/history-reader.ts';
import { type Link, LinkTimer, STEP_MS } from '../../adapters/nats/link-timer.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import { isNameOf, type StreamName } from '../../adapters/nats/streams.ts';
import type { Cause, ServiceName } from '../../core/events/event.ts';
import { exit, Failure } from './failure.ts';

/** The part of the log that the commands use. */
export type Readable = Pick<NatsLog, 'read'> &
  Link &
  Partial<Pick<NatsLog, 'connected' | 'streamHealth'>>;

/** A read ends after so long without a message, in the time of a `LinkTimer`. */
const SILENCE_MS = 5_000;
/** To find the past of one object, NATS may have to load gigabytes from its disk. */
const SEARCH_SILENCE_MS = 30_000;
/** Even a search waits only this long for a new connection. */
const MAX_OFFLINE_MS = 10_000;

/**
 * All events until the end of the log. Throws Failure 69 when nothing comes for `silenceMs`,
 * because there are no streams or no server, and Failure 130 when `signal` aborts before the end.
 */
export async function* readToEnd(
  log: Readable,
  options: Omit<ReadOptions, 'follow'>,
  signal: AbortSignal,
  silenceMs: number = options.from === 'all' && options.filter ? SEARCH_SILENCE_MS : SILENCE_MS,
): AsyncGenerator<Read> {
  const silence = new AbortController();
  const within = AbortSignal.any([signal, silence.signal]);
  let isWaiting = true;
  let hasBegun = false;
  let offlineMs = 0;
  const timer = new LinkTimer(log, (waitedMs) => {
    offlineMs = isOffline(log) ? offlineMs + STEP_MS : 0;
    if (isWaiting && (waitedMs >= silenceMs || offlineMs >= MAX_OFFLINE_MS)) silence.abort();
  });
  const onProgress = (): void => {
    hasBegun = true;
    timer.restart();
  };
  try {
    for await (const read of log.read({ ...options, follow: false, onProgress }, within)) {
      isWaiting = false;
      yield read;
      isWaiting = true;
      onProgress();
    }
  } finally {
    timer.stop();
  }
  // Part of the log must not be mistaken for all of it.
  if (signal.aborted) throw interrupted();
  if (!silence.signal.aborted) return;
  if (!hasBegun && !isOffline(log) && (await lacksAny(log, options.streams)))
    throw new NoLog(silenceMs);
  if (isOffline(log)) throw disconnected();
  throw (hasBegun ? brokenOff : unsent)(silenceMs);
}

const isOffline = (log: Readable): boolean => log.connected?.() === false;

/** Whether NATS itself says that a stream does not exist. Silence does not prove that. */
async function lacksAny(log: Readable, streams: readonly StreamName[]): Promise<boolean> {
  const all = (await log.streamHealth?.().catch(() => undefined)) ?? [];
  const missing = all.filter(({ state }) => state === 'missing');
  return missing.some(({ stream }) => streams.some((one) => isNameOf(stream, one)));
}

/** The exit code of a program that Ctrl-C ended. */
export const INTERRUPTED = 130;

export const interrupted = (): Failure => new Failure(INTERRUPTED, 'interrupted');

/** The last event on each subject, one stream after the other. */
export async function readLatest(
  log: Readable,
  streams: readonly ServiceName[],
  signal: AbortSignal,
  filter?: string,
): Promise<readonly Read[]> {
  const events: Read[] = [];
  const last = { streams, from: 'last-per-subject', ...(filter && { filter }) } as const;
  for await (const read of readToEnd(log, last, signal)) events.push(read);
  return events;
}

/** The oldest event of a stream, behind the sequence `after`. */
export async function firstOf(
  log: Readable,
  stream: StreamName,
  signal: AbortSignal,
  after: number = 0,
): Promise<Read | undefined> {
  const oldest = {
    streams: [stream],
    from: 'all',
    isBrief: true,
    after: { [stream]: after },
  } as const;
  for await (const read of readToEnd(log, oldest, signal)) return read;
  return undefined;
}

/** Those of the events that the streams of the services still have. */
export async function readAt(
  log: Readable,
  positions: readonly Cause[],
  signal: AbortSignal,
): Promise<readonly Read[]> {
  const events: Read[] = [];
  for (const [stream, own] of Map.groupBy(positions, (one) => one.stream)) {
    const wanted = new Set(own.map(({ sequence }) => sequence));
    const some = { streams: [stream], from: 'all', sequences: [...wanted] } as const;
    for await (const read of readToEnd(log, some, signal))
      if (wanted.has(read.sequence)) events.push(read);
  }
  return events;
}

/** False only if NATS says so, which takes two seconds. */
export async function hasLog(log: Readable, signal: AbortSignal): Promise<boolean> {
  const oldest = { streams: ['watcher'], from: 'all', isBrief: true } as const;
  try {
    for await (const _ of readToEnd(log, oldest, signal, 2_000)) return true;
    return true;
  } catch (error) {
    return !(error instanceof NoLog);
  }
}

const disconnected = (): Failure =>
  new Failure(
    exit.unavailable,
    'the connection to NATS broke while reading the event log, and has not returned. ' +
      'Check your network and try again, or check the servers: sluice check',
  );

const unsent = (silenceMs: number): Failure =>
  new Failure(
    exit.unavailable,
    `NATS is connected, but sent nothing of the event log for ${silenceMs / 1000} s. ` +
      'Of three NATS servers, two must run. Try again, or check them: sluice check',
  );

const brokenOff = (silenceMs: number): Failure =>
  new Failure(
    exit.unavailable,
    `NATS sent a part of the event log, and then nothing for ${silenceMs / 1000} s. ` +
      'Try again, or check its servers: sluice check',
  );

class NoLog extends Failure {
  constructor(silenceMs: number) {
    super(
      exit.unavailable,
      `NATS answers, but has no event log (waited ${silenceMs / 1000} s). ` +
        'Check that Sluice runs and that --prefix is right. List the streams: nats stream ls',
    );
  }
}
