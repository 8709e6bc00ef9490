/** Finds the times in which archives lack no fact, by the sequences of the watcher's events. */
import type { Covered } from '../../../analysis/coverage.ts';
import type { ArchiveSummary, EventLine } from './format.ts';

/** Events with consecutive sequences. Between two events it is empty, and `last` is lower. */
export interface Run {
  first: number;
  last: number;
  fromMs: number;
  untilMs: number;
  /** Of a baseline: the time of its newest fact. */
  newestMs?: number;
}

const emptyRun = (before: number, atMs: number): Run => ({
  first: before,
  last: before - 1,
  fromMs: atMs,
  untilMs: atMs,
});

/** The facts that were current when an archive began. Its summary gives it its place. */
const newBaseline = (): { readonly run: Run; events: number } => ({
  run: emptyRun(0, 0),
  events: 0,
});

export class Runs {
  readonly #runs: Run[] = [];
  /** The runs at whose beginning the state of all objects is known. */
  readonly #starts: { readonly run: Run; readonly doubts: Covered['doubts'] }[] = [];
  #baseline = newBaseline();
  #open: Run | undefined;

  get size(): number {
    return this.#runs.length;
  }

  /** The run that this fact would continue, if any. */
  #continuedBy({ sequence, isBaseline }: EventLine): Run | undefined {
    if (isBaseline) return this.#baseline.run;
    return this.#open?.last === sequence - 1 ? this.#open : undefined;
  }

  /** Takes the valid facts of a file in its order. */
  add(line: EventLine): Run {
    const { sequence, atMs, isBaseline } = line;
    const run = this.#continuedBy(line) ?? this.#begin(emptyRun(sequence, atMs));
    if (isBaseline) {
      this.#baseline.events++;
      run.newestMs = Math.max(run.newestMs ?? 0, atMs);
      return run;
    }
    if (sequence === 1) this.#starts.push({ run, doubts: [] });
    run.last = sequence;
    run.untilMs = Math.max(run.untilMs, atMs);
    this.#open = run;
    return run;
  }

  #begin(run: Run): Run {
    this.#runs.push(run);
    return run;
  }

  /** Returns whether the baseline before the summary was whole. */
  summarize({ first, last, fromMs, untilMs, baseline, doubts }: ArchiveSummary): boolean {
    const { run, events } = this.#baseline;
    this.endFile();
    this.#begin(emptyRun(last + 1, untilMs));
    // With too many, some are those of an archive that has lost its summary.
    if (events <= baseline) this.#begin(Object.assign(run, emptyRun(first, fromMs)));
    if (events === baseline) this.#starts.push({ run, doubts });
    return events === baseline;
  }

  /** Returns whether a baseline lacks its summary. */
  endFile(): boolean {
    const isCutOff = this.#baseline.events > 0;
    this.#baseline = newBaseline();
    this.#open = undefined;
    return isCutOff;
  }

  /** Extends each run to the end of those that continue it. */
  join(): readonly Covered[] {
    const chains: { readonly whole: Run; readonly runs: Run[] }[] = [];
    const inOrder = (a: Run, b: Run): number =>
      a.fromMs - b.fromMs || a.first - b.first || a.last - b.last;
    for (const run of this.#runs.sort(inOrder)) {
      // An archive may claim an end that lies behind the beginning of the next chain.
      const chain = chains.slice(-2).findLast(({ whole }) => continues(whole, run));
      if (chain === undefined) chains.push({ whole: { ...run }, runs: [run] });
      else {
        chain.runs.push(run);
        chain.whole.last = Math.max(chain.whole.last, run.last);
        chain.whole.untilMs = Math.max(chain.whole.untilMs, run.untilMs);
      }
    }
    for (const { whole, runs } of chains) for (const run of runs) run.untilMs = whole.untilMs;
    return this.#starts.map(({ run: { fromMs, untilMs }, doubts }) => ({
      fromMs,
      untilMs,
      doubts,
    }));
  }
}

/** A lost log uses the same sequences again, but at other times. */
function continues(whole: Run, run: Run): boolean {
  // Between two archives, a new log may have reached the same sequence by chance.
  if ((run.newestMs ?? 0) > whole.untilMs) return false;
  if (run.first === whole.last + 1) return true;
  return run.last + 1 >= whole.first && run.first <= whole.last && run.fromMs <= whole.untilMs;
}
