/** Follows the log on standby, and keeps the last event of each subject. */
import { sleep } from '../../adapters/clock.ts';
import { isTransient } from '../../adapters/nats/api.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { type EventBatch, StaleWriter } from '../../core/ports.ts';
import type { Service } from '../../core/service.ts';

const CHECK_MS = 50;
/** After so many checks without a new event, the end of a stream is given up. */
const MOST_CHECKS = 60;

interface FollowedStream {
  /** By subject, in the order of their sequences. */
  readonly latest: Map<string, StoredEvent>;
  last: number;
  isRead: boolean;
}

/** What a second reading of a stream has shown. */
interface Reading {
  readonly subjects: ReadonlySet<string>;
  /** The last sequence that it has seen. It proves nothing about later events. */
  readonly last: number;
}

export type FollowedLog = Pick<NatsLog, 'subscribe' | 'endOf'>;

function keyOf({ event }: StoredEvent): string {
  const { kind, name } = topicOf(event);
  return `${kind}/${name}`;
}

export class Follower {
  readonly #log: FollowedLog;
  readonly #ignores: Service<never, never, never>['ignores'];
  readonly #streams = new Map<ServiceName, FollowedStream>();
  readonly #stop = new AbortController();
  readonly #batches: AsyncIterator<EventBatch>;
  #next: Promise<IteratorResult<EventBatch>>;
  #isHandedOver = false;
  /** How many of its subjects the last whole reading of the log has shown. */
  #confirmedSubjects: number | undefined;

  constructor(
    log: FollowedLog,
    { subscribes, ignores }: Pick<Service<never, never, never>, 'subscribes' | 'ignores'>,
  ) {
    this.#log = log;
    this.#ignores = ignores;
    for (const stream of subscribes)
      this.#streams.set(stream, { latest: new Map(), last: 0, isRead: false });
    this.#batches = log.subscribe(subscribes, this.#stop.signal, ignores)[Symbol.asyncIterator]();
    this.#next = this.#batches.next();
  }

  /** Whether each stream was read to its end once. */
  get isRead(): boolean {
    return this.#streams.values().every(({ isRead }) => isRead);
  }

  /** How many subjects it has gained since it has read the whole log. */
  get newSubjects(): number {
    return this.#subjects - (this.#confirmedSubjects ?? this.#subjects);
  }

  get #subjects(): number {
    return this.#streams.values().reduce((sum, { latest }) => sum + latest.size, 0);
  }

  /** Runs until `handOver` or `close`. @throws StaleWriter when a stream was replaced. */
  async run(onBatch?: () => void): Promise<void> {
    for (; ; this.#next = this.#batches.next()) {
      const next = await this.#next;
      if (next.done === true || this.#isHandedOver) return;
      this.#keep(next.value);
      if (this.isRead) this.#confirmedSubjects ??= this.#subjects;
      onBatch?.();
    }
  }

  #keep({ stream, events, last, pending }: EventBatch): void {
    const followed = this.#streams.get(stream);
    if (followed === undefined) return;
    for (const stored of events) {
      const key = keyOf(stored);
      followed.latest.delete(key);
      followed.latest.set(key, stored);
    }
    followed.last = last ?? events.at(-1)?.sequence ?? followed.last;
    followed.isRead ||= pending === 0;
  }

  /**
   * NATS reports no purge to a subscriber, so this reads each stream a second time, and drops the
   * subjects that it lacks. Returns their number. If a reading fails, `newSubjects` stays high.
   *
   * A server that still catches up ends the reading early, and lacks all later events. So a purged
   * event is dropped only when a reading has seen one behind it.
   */
  async forgetPurged(signal: AbortSignal): Promise<number> {
    const before = this.#subjects;
    let forgotten = 0;
    for (const [stream, { latest }] of this.#streams) {
      const known = new Map(latest);
      const reading = await this.#readAgain(stream, signal);
      if (reading === undefined) return forgotten;
      for (const [key, stored] of known) {
        const isGone = stored.sequence < reading.last && !reading.subjects.has(key);
        // A purged subject may have got a new event since the second reading ended.
        if (!isGone || latest.get(key) !== stored) continue;
        latest.delete(key);
        forgotten++;
      }
    }
    // What has come meanwhile still counts as new.
    this.#confirmedSubjects = before - forgotten;
    return forgotten;
  }

  /** Undefined when `signal` aborts. */
  async #readAgain(stream: ServiceName, signal: AbortSignal): Promise<Reading | undefined> {
    const batches = this.#log.subscribe([stream], signal, this.#ignores);
    const subjects = new Set<string>();
    let read = 0;
    let end: number | undefined;
    for await (const { events, pending, last } of batches) {
      for (const stored of events) subjects.add(keyOf(stored));
      read = last ?? events.at(-1)?.sequence ?? read;
      // Only an end from after the start of the subscription is behind all of its subjects.
      end ??= await this.#endOf(stream, signal);
      if (pending === 0 || read >= end) return { subjects, last: read };
    }
    return undefined;
  }

  /**
   * Waits for all that the streams have now, so that a new leader knows at least what the old one
   * knew. @throws StaleWriter when a stream does not continue what was read.
   */
  async catchUp(signal: AbortSignal): Promise<void> {
    const reach = async ([stream, followed]: [ServiceName, FollowedStream]): Promise<void> => {
      const read = followed.last;
      const end = await this.#endOf(stream, signal);
      if (end < read) throw new StaleWriter(`stream ${stream} went back to ${end} from ${read}`);
      for (let checks = 0; followed.last < end && !signal.aborted; checks++) {
        if (checks > MOST_CHECKS) throw new StaleWriter(`stream ${stream} does not reach ${end}`);
        const before = followed.last;
        await sleep(CHECK_MS, signal);
        if (followed.last > before) checks = 0;
      }
    };
    await Promise.all([...this.#streams].map(reach));
  }

  /** Infinity when `signal` aborts. */
  async #endOf(stream: ServiceName, signal: AbortSignal): Promise<number> {
    for (; !signal.aborted; await sleep(2 * CHECK_MS, signal))
      try {
        return await this.#log.endOf(stream);
      } catch (error) {
        if (!isTransient(error)) throw error;
      }
    return Infinity;
  }

  /** What a subscription would begin with now. */
  snapshot(): EventBatch[] {
    return [...this.#streams].map(([stream, { latest, last }]) => {
      return { stream, events: [...latest.values()], pending: 0, last };
    });
  }

  /** Continues as the subscription of the leader: the snapshot, then each new event. */
  async *handOver(signal: AbortSignal): AsyncGenerator<EventBatch> {
    if (signal.aborted) return;
    signal.addEventListener('abort', () => this.#stop.abort());
    this.#isHandedOver = true;
    yield* this.snapshot();
    this.#streams.clear();
    for (let next = await this.#next; next.done !== true; next = await this.#batches.next())
      yield next.value;
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#batches.return?.();
  }
}
