/** Replicas that stand for one lease, on clocks that a test moves by hand. */
import type { LeaseStore, Renewal, StoredLease } from '../../core/ports.ts';
import { Lease } from '../../runtime/lease.ts';

interface Sleeper {
  readonly atMs: number;
  wake(): void;
}

/** One moment for all; each process may be frozen, and sees the time jump when it wakes up. */
export class Bench {
  nowMs = 0;
  stored: StoredLease = { revision: 0, holder: '', instance: '', term: '' };
  /** What the next attempts to put come to: stored or not, and no answer comes. */
  silent: ('stored' | 'lost')[] = [];
  /** NATS answers nothing until then. */
  electedAtMs = 0;
  /** Whether replicas are notified of what others store. */
  notifies = false;
  reads = 0;
  readonly #listeners = new Map<string, (renewal: Renewal | undefined) => void>();
  #numbers = 0;
  #sleepers: (Sleeper & { readonly owner: string })[] = [];
  readonly #frozen = new Set<string>();

  replica(holder: string, instance = ''): Lease {
    const clock = {
      monotonicMs: () => this.nowMs,
      nowMs: () => this.nowMs,
      sleep: (ms: number, signal: AbortSignal) => this.#sleep(holder, ms, signal),
    };
    return new Lease(this.#store(holder), { holder, instance }, clock);
  }

  freeze(holder: string): void {
    this.#frozen.add(holder);
  }

  /** What it slept through comes now. */
  async thaw(holder: string): Promise<void> {
    this.#frozen.delete(holder);
    await this.pass(0);
  }

  /** Time passes; the replicas that are not frozen do what is due, in order. */
  async pass(ms: number): Promise<void> {
    const endMs = this.nowMs + ms;
    for (;;) {
      await settle();
      const due = this.#sleepers
        .filter(({ owner, atMs }) => !this.#frozen.has(owner) && atMs <= endMs)
        .sort((a, b) => a.atMs - b.atMs)[0];
      if (due === undefined) break;
      this.nowMs = Math.max(this.nowMs, due.atMs);
      due.wake();
    }
    this.nowMs = endMs;
  }

  #store(owner: string): LeaseStore {
    return {
      listen: (listener) => void this.#listeners.set(owner, listener),
      read: () => {
        this.reads += 1;
        return this.nowMs < this.electedAtMs
          ? Promise.reject(new Error('no leader'))
          : Promise.resolve(this.stored);
      },
      put: (words, revision) => {
        const loss = this.nowMs < this.electedAtMs ? 'lost' : this.silent.shift();
        const known = revision === this.stored.revision;
        if (known && loss !== 'lost')
          this.stored = { ...words, revision: revision + 1, atMs: this.nowMs };
        if (loss !== undefined) return Promise.reject(new Error('no answer'));
        if (known && this.notifies) this.#tell(this.stored);
        return Promise.resolve(known ? this.stored.revision : undefined);
      },
      unique: () => `term-${(this.#numbers += 1)}`,
    };
  }

  #tell({ holder, offer, successor, term, revision }: StoredLease): void {
    const renewal = holder === '' || offer || successor ? undefined : { term, revision };
    for (const [owner, listener] of this.#listeners)
      if (!this.#frozen.has(owner)) listener(renewal);
  }

  #sleep(owner: string, ms: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#sleepers = this.#sleepers.filter((other) => other !== sleeper);
        resolve();
      };
      const sleeper = { owner, atMs: this.nowMs + ms, wake };
      if (signal.aborted) return resolve();
      this.#sleepers.push(sleeper);
      signal.addEventListener('abort', wake);
    });
  }
}

/** Lets the replicas that woke up continue. */
async function settle(): Promise<void> {
  for (let tick = 0; tick < 20; tick++) await Promise.resolve();
}
