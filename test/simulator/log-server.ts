/** The event log of the simulation: streams, their fence, and how they lose what they promised. */
import {
  type NewEvent,
  type ServiceName,
  serviceNames,
  type StoredEvent,
} from '../../core/events/event.ts';
import { SKIPPED_SEQUENCES } from '../../core/ports.ts';
import { type Stream, Streams } from '../../simulation/streams.ts';
import type { Process } from './processes.ts';
import type { Scheduler } from './scheduler.ts';

/** A writer: the process, and when it began to read the log. */
export interface Author {
  readonly name: string;
  readonly bornMs: number;
}

/** An event as it came onto the log, and by which process. */
export interface Append {
  readonly stored: StoredEvent;
  readonly by: string;
  /** By the scheduler's clock; the service's own may be wrong. */
  readonly atMs: number;
  /** When its process began to read the log. */
  readonly bornMs: number;
  /** What stood before it on its stream. */
  readonly before: StoredEvent | undefined;
}

/** A time at which something was lost that had been acknowledged. */
export interface Loss {
  readonly atMs: number;
  readonly kind: 'tail' | 'streams' | 'all' | 'void';
}

export class LogServer extends Streams {
  readonly #scheduler: Scheduler;
  readonly #ids = new WeakMap<StoredEvent, string>();
  /** Nobody is answered before. */
  awayUntilMs = 0;
  /** Everything that was ever on the log, lost or not. */
  readonly appends: Append[] = [];
  /** The history stream: all events, kept when another stream is lost. */
  history: StoredEvent[] = [];
  readonly #inHistory = new Map<ServiceName, number>();
  readonly lost: Loss[] = [];
  readonly leases: LeaseStream;
  onAppend: (append: Append) => void = () => undefined;
  /** Called when readers have something to read. */
  onNews: (service: ServiceName) => void = () => undefined;

  constructor(scheduler: Scheduler) {
    super(() => scheduler.nowMs);
    this.#scheduler = scheduler;
    this.leases = new LeaseStream(() => scheduler.nowMs);
  }

  /** How much longer the process cannot reach the log; 0 = it can. */
  awayMs(process: Process): number {
    return Math.max(this.awayUntilMs - process.scheduler.nowMs, process.cutMs('log'));
  }

  /** How often something that was acknowledged was lost. */
  get losses(): number {
    return this.lost.length;
  }

  /** It continues far behind the sequences in the history (`adapters/nats/streams.ts`). */
  override replace(service: ServiceName): Stream {
    const known = this.#inHistory.get(service);
    return super.replace(service, known === undefined ? 0 : known + SKIPPED_SEQUENCES);
  }

  at(service: ServiceName, sequence: number): StoredEvent | undefined {
    const { base, events } = this.stream(service);
    return events[sequence - base - 1];
  }

  /** The identity of a message; no other one has it. */
  idOf(stored: StoredEvent): string {
    return this.#ids.get(stored) ?? '';
  }

  /** Stores the events of a process, all or none. */
  write(
    service: ServiceName,
    events: readonly NewEvent[],
    last: number,
    by: Author,
  ): readonly StoredEvent[] {
    const added = this.append(service, events, last);
    const atMs = this.#scheduler.nowMs;
    for (const stored of added) {
      const before = this.at(service, stored.sequence - 1);
      this.#ids.set(stored, `message-${this.appends.length}-${stored.sequence}`);
      this.#keep(stored);
      const append = { stored, by: by.name, atMs, bornMs: by.bornMs, before };
      this.appends.push(append);
      this.onAppend(append);
    }
    this.onNews(service);
    return added;
  }

  /** The history ignores sequences that it has already. */
  #keep(stored: StoredEvent): void {
    if (stored.sequence <= (this.#inHistory.get(stored.stream) ?? 0)) return;
    this.#inHistory.set(stored.stream, stored.sequence);
    this.history.push(stored);
  }

  /** A power failure: what was acknowledged last is gone, and its sequences are given anew. */
  loseTail(service: ServiceName, count: number): number {
    const lost = this.stream(service).events.splice(-count).length;
    if (lost > 0) this.#lost('tail');
    this.onNews(service);
    return lost;
  }

  /**
   * Deletes streams, which start again empty; with all of them, the history and the leases.
   */
  lose(lost: readonly ServiceName[] = serviceNames): void {
    const all = lost.length === serviceNames.length;
    this.#lost(all ? 'all' : 'streams');
    if (all) {
      this.history = [];
      this.leases.lose();
      this.#inHistory.clear();
    }
    this.#replaceAll(lost);
  }

  /** Resets a stream; the history stays. */
  void(service: ServiceName): void {
    this.#lost('void');
    this.#replaceAll([service]);
  }

  #lost(kind: Loss['kind']): void {
    this.lost.push({ atMs: this.#scheduler.nowMs, kind });
  }

  #replaceAll(lost: readonly ServiceName[]): void {
    for (const service of lost) this.replace(service);
    for (const service of lost) this.onNews(service);
  }
}

// The stream of leases: one message per service, with optimistic locking.

interface Word {
  readonly revision: number;
  readonly headers: Readonly<Record<string, string>>;
}

/** The leader of a service from a time on; '' = none. */
export interface Led {
  readonly service: string;
  readonly by: string;
  readonly fromMs: number;
}

export class LeaseStream {
  readonly #nowMs: () => number;
  #exists = false;
  #last = 0;
  readonly #words = new Map<string, Word>();
  /** Each change of a leader, in order. */
  readonly led: Led[] = [];
  /** When the stream was lost. */
  readonly lostMs: number[] = [];

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get exists(): boolean {
    return this.#exists;
  }

  make(): void {
    this.#exists = true;
  }

  get(service: string): Word | undefined {
    return this.#words.get(service);
  }

  /** The new revision; undefined when the stored one is another than `guard`. */
  put(service: string, headers: Word['headers'], guard: number): number | undefined {
    if ((this.#words.get(service)?.revision ?? 0) !== guard) return undefined;
    const revision = ++this.#last;
    this.#words.set(service, { revision, headers });
    this.#notify(service, headers['Holder'] ?? '');
    return revision;
  }

  #notify(service: string, by: string): void {
    if (this.leaderAt(service, Infinity) !== by)
      this.led.push({ service, by, fromMs: this.#nowMs() });
  }

  lose(): void {
    for (const service of this.#words.keys()) this.#notify(service, '');
    this.lostMs.push(this.#nowMs());
    this.#words.clear();
    this.#last = 0;
    this.#exists = false;
  }

  /** The leader at that time. */
  leaderAt(service: string, atMs: number): string {
    return this.led.findLast((one) => one.service === service && one.fromMs <= atMs)?.by ?? '';
  }
}
