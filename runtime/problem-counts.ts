/**
 * The problems of `sluice status` as metrics. A process of its own counts them, so that neither its
 * time nor its memory can delay a failover.
 */
import { execFile } from 'node:child_process';
import { getPriority, setPriority } from 'node:os';
import { parseJson } from '../core/json.ts';
import type { Metric } from '../core/service.ts';
import type { Logger } from './logger.ts';
import type { RuntimeStats } from './stats.ts';

export interface ProblemCount {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

const MAX_COUNT_MS = 120_000;
/** Some problems begin only a while after their last event. */
const SETTLE_MS = 600_000;
/** What a process of Node needs beside its heap. */
const BASE_MIB = 80;
const MIN_HEAP_MIB = 32;
const MAX_HEAP_MIB = 2_048;
const LOW_PRIORITY = 10;

export class ProblemCounts {
  readonly #count: () => Promise<readonly ProblemCount[]>;
  readonly #intervalMs: number;
  readonly #logger: Pick<Logger, 'warn'>;
  /** Undefined = they are not known. */
  #counts: readonly ProblemCount[] | undefined;
  #failure = '';
  #dueMs = 0;
  #log = { end: '', changedMs: 0 };

  constructor(
    count: () => Promise<readonly ProblemCount[]>,
    intervalMs: number,
    logger: Pick<Logger, 'warn'>,
  ) {
    this.#count = count;
    this.#intervalMs = intervalMs;
    this.#logger = logger;
  }

  /** The last result. A scrape starts the next count, unless the log has long been at rest. */
  metrics({ leads, caughtUp, eventsRead, eventsWritten }: RuntimeStats): readonly Metric[] {
    if (!leads || !caughtUp) {
      this.#counts = undefined;
      return [];
    }
    const nowMs = performance.now();
    const end = `${eventsRead} ${eventsWritten}`;
    if (end !== this.#log.end) this.#log = { end, changedMs: nowMs };
    const isSettled = this.#dueMs - this.#intervalMs > this.#log.changedMs + SETTLE_MS;
    if (nowMs >= this.#dueMs && (this.#counts === undefined || !isSettled)) void this.#refresh();
    const known: Metric = {
      kind: 'gauge',
      name: 'problems_known',
      help: 'Whether sluice_problems could be counted.',
      value: Number(this.#counts !== undefined),
    };
    const help = 'The problems and warnings of sluice status, except those of the components.';
    const gauge = { kind: 'gauge', name: 'problems', help } as const;
    return [known, ...(this.#counts ?? []).map((count) => ({ ...gauge, ...count }))];
  }

  async #refresh(): Promise<void> {
    this.#dueMs = Infinity;
    try {
      this.#counts = await this.#count();
      this.#failure = '';
    } catch (error) {
      const because = String(error);
      if (because !== this.#failure) this.#logger.warn('cannot count the problems', { because });
      this.#counts = undefined;
      this.#failure = because;
    }
    this.#dueMs = performance.now() + this.#intervalMs;
  }
}

/** Runs `cli/problems/main.ts`, with half of the memory that the container has left. */
export function countWith(program: string, signal: AbortSignal): Promise<readonly ProblemCount[]> {
  const heapMib = Math.floor((process.availableMemory() / 2 ** 20 - BASE_MIB) / 2);
  if (heapMib < MIN_HEAP_MIB) return Promise.reject(new Error('too little memory is left'));
  const heap = `--max-old-space-size=${Math.min(heapMib, MAX_HEAP_MIB)}`;
  const args = [heap, '--max-semi-space-size=4', program];
  return new Promise((resolve, reject) => {
    const options = { timeout: MAX_COUNT_MS, signal };
    const { pid } = execFile(process.execPath, args, options, (error, out, err) => {
      const counts = error === null ? parseJson(out) : undefined;
      if (Array.isArray(counts)) resolve(counts as ProblemCount[]);
      else reject(new Error(/^\w*\s?error.*/im.exec(err)?.[0] ?? 'it has not finished'));
    });
    if (pid !== undefined) setPriority(pid, Math.max(getPriority(), LOW_PRIORITY));
  });
}
