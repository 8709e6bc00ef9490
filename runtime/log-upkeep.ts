/** The leading publisher measures the log, and removes deleted objects from it (ADR 4). */
import { sleep } from '../adapters/clock.ts';
import type { NatsLog } from '../adapters/nats/log.ts';
import { streamFaults, type StreamHealth } from '../adapters/nats/streams.ts';
import { type ServiceName, serviceNames, type StoredEvent } from '../core/events/event.ts';
import { expiredOf, expiryMs, isOfTenant } from '../core/events/expiry.ts';
import { subjectOf } from '../core/events/subject.ts';
import { same } from '../core/json.ts';
import { StaleWriter } from '../core/ports.ts';
import type { Metric } from '../core/service.ts';
import type { Logger } from './logger.ts';
import { Follower } from './standby/follower.ts';

const MEASURE_MS = 60_000;
/** A new leader has more urgent work. */
const FIRST_REMOVAL_MS = 5 * 60_000;
const REMOVAL_MS = 6 * 3_600_000;
const RETRY_MS = 1_000;
const CHECK_MS = 100;

export class LogUpkeep {
  readonly #log: NatsLog;
  readonly #logger: Logger;
  #bytes: number | undefined;
  #certificateEndSeconds: number | undefined;
  #faults: readonly string[] | undefined;
  #streams: readonly StreamHealth[] = [];

  constructor(log: NatsLog, logger: Logger) {
    this.#log = log;
    this.#logger = logger;
  }

  metrics(): readonly Metric[] {
    const gauge = (name: string, help: string, value?: number): readonly Metric[] =>
      value === undefined ? [] : [{ kind: 'gauge', name, help, value }];
    return [
      ...gauge('log_stored_bytes', 'The size of all streams on each NATS server.', this.#bytes),
      ...gauge('log_faulty_streams', 'Streams with wrong settings.', this.#faults?.length),
      ...gauge(
        'nats_certificate_expiry_seconds',
        'When the certificate of a NATS server, or its authority, ends; in seconds since 1970.',
        this.#certificateEndSeconds,
      ),
      ...this.#streams.flatMap(({ stream, used }) =>
        gauge(
          'log_stream_used_ratio',
          "The used share of a stream's limit; 0 = no limit.",
          used,
        ).map((metric) => ({ ...metric, labels: { stream } })),
      ),
    ];
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#measure(signal), this.#readCertificate(signal), this.#remove(signal)]);
  }

  /** An expired certificate fails the handshake, so the last end stays without an answer. */
  async #readCertificate(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await sleep(MEASURE_MS, signal)) {
      const endMs = await this.#log.certificateEndMs?.().catch(() => undefined);
      if (endMs !== undefined) this.#certificateEndSeconds = endMs / 1_000;
    }
  }

  /** Without an answer the last size stays, so that its alert outlasts a failure of NATS. */
  async #measure(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#bytes = await this.#log.storedBytes().catch(() => this.#bytes);
      if (this.#bytes) await this.#inspect();
      await sleep(this.#faults === undefined ? RETRY_MS : MEASURE_MS, signal);
    }
  }

  async #inspect(): Promise<void> {
    const refusals = await this.#log.keepStreams().then(
      () => [],
      (error: unknown) => [`a stream cannot be created or changed: ${String(error)}`],
    );
    const streams = await this.#log.streamHealth().catch(() => undefined);
    if (streams === undefined || streams.some(({ state }) => state === 'no leader')) return;
    const faults = [...streamFaults(streams), ...refusals];
    if (faults.length > 0 && !same(faults, this.#faults))
      this.#logger.warn('the streams have wrong settings', { because: faults.join('; ') });
    this.#faults = faults;
    this.#streams = streams;
  }

  async #remove(signal: AbortSignal): Promise<void> {
    for (await sleep(FIRST_REMOVAL_MS, signal); !signal.aborted; await sleep(REMOVAL_MS, signal))
      try {
        const subjects = await removeExpired(this.#log, Date.now(), signal);
        if (subjects > 0) this.#logger.info('removed deleted objects from the log', { subjects });
      } catch (error) {
        if (signal.aborted || error instanceof StaleWriter) continue;
        this.#logger.warn('cannot remove deleted objects from the log', { because: String(error) });
      }
  }
}

/** Returns the number of subjects that were removed. */
export async function removeExpired(
  log: NatsLog,
  nowMs: number,
  signal: AbortSignal,
): Promise<number> {
  const latest = await latestOf(log, signal);
  const untilMs = expiryMs(nowMs, (await log.history.state()).maxAgeMs);
  const expired = expiredOf(latest, untilMs);
  const purge = async (all: Iterable<StoredEvent>): Promise<void> => {
    for (const stored of all) {
      signal.throwIfAborted();
      await log.purge(stored);
    }
  };
  await purge(expired);
  for (const stream of serviceNames) await purge(await replacedBy(untilMs, log, stream, signal));
  return expired.length;
}

/** For each subject of a tenant, the last event that another had replaced by that time. */
async function replacedBy(
  timeMs: number,
  log: NatsLog,
  stream: ServiceName,
  signal: AbortSignal,
): Promise<Iterable<StoredEvent>> {
  const [last, replaced] = [new Map<string, StoredEvent>(), new Map<string, StoredEvent>()];
  for await (const { events, pending } of log.replay(stream, signal)) {
    for (const stored of events) {
      if (stored.atMs > timeMs) return replaced.values();
      const subject = subjectOf('', stream, stored.event);
      const before = last.get(subject);
      if (before !== undefined) replaced.set(subject, before);
      if (isOfTenant(stored.event)) last.set(subject, stored);
    }
    if (pending === 0) break;
  }
  return replaced.values();
}

/** The last event on each subject. */
export async function latestOf(log: NatsLog, signal: AbortSignal): Promise<readonly StoredEvent[]> {
  const follower = new Follower(log, { subscribes: serviceNames });
  const end = new AbortController();
  const within = AbortSignal.any([signal, end.signal]);
  follower.run().catch((error: unknown) => end.abort(error));
  try {
    while (!follower.isRead && !within.aborted) await sleep(CHECK_MS, within);
    within.throwIfAborted();
    return follower.snapshot().flatMap(({ events }) => events);
  } finally {
    await follower.close();
  }
}
