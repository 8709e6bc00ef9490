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

type FollowedLog = Pick<NatsLog, 'subscribe' | 'endOf'>;

export class Follower {
  readonly #log: FollowedLog;
  readonly #streams = new Map<ServiceName, FollowedStream>();
  readonly #stop = new AbortController();
  readonly #batches: AsyncIterator<EventBatch>;
  #next: Promise<IteratorResult<EventBatch>>;
  #isHandedOver = false;

  constructor(
    log: FollowedLog,
    { subscribes, ignores }: Pick<Service<never, never, never>, 'subscribes' | 'ignores'>,
  ) {
    this.#log = log;
    for (const stream of subscribes)
      this.#streams.set(stream, { latest: new Map(), last: 0, isRead: false });
    this.#batches = log.subscribe(subscribes, this.#stop.signal, ignores)[Symbol.asyncIterator]();
    this.#next = this.#batches.next();
  }

  /** Whether each stream was read to its end once. */
  get isRead(): boolean {
    return this.#streams.values().every(({ isRead }) => isRead);
  }

  /** Runs until `handOver` or `close`. @throws StaleWriter when a stream was replaced. */
  async run(): Promise<void> {
    for (; ; this.#next = this.#batches.next()) {
      const next = await this.#next;
      if (next.done === true || this.#isHandedOver) return;
      this.#keep(next.value);
    }
  }

  #keep({ stream, events, last, pending }: EventBatch): void {
    const followed = this.#streams.get(stream);
    if (followed === undefined) return;
    for (const stored of events) {
      const { kind, name } = topicOf(stored.event);
      followed.latest.delete(`${kind}/${name}`);
      followed.latest.set(`${kind}/${name}`, stored);
    }
    followed.last = last ?? events.at(-1)?.sequence ?? followed.last;
    followed.isRead ||= pending === 0;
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
