/** Finds the times in which the files lack no event. */
import { type Covered, gapsIn, overlaps, type Span } from '../../../analysis/coverage.ts';
import type { ServiceName } from '../../../core/events/event.ts';
import { SKIPPED_SEQUENCES } from '../../../core/ports.ts';
import { type Archive, isWhole } from './baselines.ts';
import { disputedTimes, refuseForeignEvents, twoClusters } from './clusters.ts';
import type { ArchiveSummary } from './format.ts';
import { type Chain, type Log, logsOf, type Run } from './runs.ts';

/** No cluster loses its log so often. */
const MAX_LOGS = 10_000;

/** Events of this component are missing, and the gaps between covered times do not show it. */
export interface Hole extends Span {
  readonly stream: ServiceName;
}

export class Timeline {
  readonly covered: Covered[] = [];
  /** The events of these times may be of another cluster, so nothing follows from them. */
  readonly disputed: readonly Span[];
  readonly holes: readonly Hole[];
  readonly #logs: readonly Log[];

  /** It sets `knownUntilMs` of the runs and baselines. Throws Failure 64 for two clusters. */
  constructor(runs: ReadonlyMap<ServiceName, readonly Run[]>, archives: readonly Archive[]) {
    this.#logs = logsOf(runs.get('watcher') ?? []);
    const excess = this.#logs[MAX_LOGS];
    if (excess !== undefined) throw twoClusters(excess.fromMs);
    for (const archive of archives) refuseForeignEvents(this.#logs, archive);
    this.disputed = disputedTimes(this.#logs, archives);
    const starts = archives.map(({ summary }) => this.#place(summary));
    for (const [index, { chains }] of this.#logs.entries())
      for (const chain of chains) this.#close(chain, this.#logs[index + 1]);
    for (const [index, archive] of archives.entries()) this.#cover(archive, starts[index]);
    const holes = [...runs].flatMap(([stream, own]) => this.#holesIn(stream, own));
    const known = gapsIn(gapsIn(this.covered));
    const isInKnownTime = (hole: Hole): boolean =>
      hole.stream !== 'watcher' && known.some((span) => overlaps(hole, span));
    this.holes = known.length > 0 ? holes.filter(isInKnownTime) : holes;
  }

  get hasSeveralLogs(): boolean {
    return this.#logs.length > 1;
  }

  /** The time behind the last fact. */
  get afterEnd(): Span {
    return { fromMs: this.#logs.at(-1)?.chains.at(-1)?.untilMs ?? 0, untilMs: Infinity };
  }

  /** Returns when the log of that time has replaced a lost one; -Infinity = it is the first. */
  logSince(atMs: number): number {
    const log = this.#logAt(atMs);
    return log === undefined || log === this.#logs[0] ? -Infinity : log.fromMs;
  }

  #logAt(atMs: number): Log | undefined {
    return this.#logs.findLast(({ fromMs }) => fromMs <= atMs) ?? this.#logs[0];
  }

  /** A summary says that nothing happened around its events. Returns the chain at its start. */
  #place({ first, last, fromMs, untilMs }: ArchiveSummary): Chain | undefined {
    const chains = this.#logAt(fromMs)?.chains ?? [];
    const end = chains.findLast((chain) => chain.last === last);
    if (end !== undefined) end.untilMs = Math.max(end.untilMs, untilMs);
    const start = chains.findLast((chain) => chain.first <= first && first <= chain.last + 1);
    if (start?.last === first - 1) start.untilMs = Math.max(start.untilMs, fromMs);
    return start;
  }

  #close(chain: Chain, successor: Log | undefined): void {
    chain.untilMs = Math.min(chain.untilMs, successor?.fromMs ?? Infinity);
    if (this.disputed.some((span) => overlaps(span, chain))) chain.untilMs = chain.fromMs;
    const { first, fromMs, untilMs, isBaseline } = chain;
    for (const run of chain.runs) run.knownUntilMs = untilMs;
    if (first === 1 && !isBaseline) this.covered.push({ fromMs, untilMs, doubts: [] });
  }

  #cover({ summary, candidates }: Archive, start: Chain | undefined): void {
    const { first, last, fromMs, doubts } = summary;
    const untilMs = Math.max(start?.untilMs ?? fromMs, last < first ? summary.untilMs : fromMs);
    const whole = candidates.find(isWhole);
    // A fact that names its archive is true even if others are missing.
    (whole ?? candidates[0]).knownUntilMs = untilMs;
    if (whole !== undefined) this.covered.push({ fromMs, untilMs, doubts });
  }

  /** Returns when the log of that time began, if the files have its very first fact. */
  #firstFactMs(atMs: number): number | undefined {
    const chain = this.#logAt(atMs)?.chains[0];
    return chain?.first === 1 && !chain.isBaseline ? chain.fromMs : undefined;
  }

  #holesIn(stream: ServiceName, runs: readonly Run[]): readonly Hole[] {
    return logsOf(runs).flatMap(({ chains }) =>
      chains.flatMap((chain, index) => {
        const before = chains[index - 1];
        const missing = chain.first - (before?.last ?? 0) - 1;
        if (missing === 0 || missing === SKIPPED_SEQUENCES) return [];
        const afterMs = before?.untilMs ?? this.#firstFactMs(chain.fromMs);
        if (afterMs === undefined) return [];
        const fromMs = Math.max(afterMs, this.logSince(chain.fromMs));
        // The events of one cycle have the same time.
        return { stream, fromMs, untilMs: Math.max(chain.fromMs, fromMs + 1) };
      }),
    );
  }
}
