/** Tells from the sequences of a component which events are of one log, and which are missing. */
import { SKEW_MS } from '../../shared/time.ts';
import type { EventLine } from './format.ts';

/** A wrong clock puts a run at most so many places away from its neighbors. */
const MAX_DISPLACEMENT = 1_000;

/** A run has events with consecutive sequences, and no other event lies between them in time. */
export interface Run {
  readonly first: number;
  last: number;
  readonly fromMs: number;
  untilMs: number;
  /** Only baselines have its events, so it is normal that their neighbors are missing. */
  readonly isBaseline: boolean;
  /** No later event is missing until then. */
  knownUntilMs: number;
}

/** A chain has the runs of one log that continue each other. */
export interface Chain extends Omit<Run, 'knownUntilMs'> {
  readonly runs: Run[];
}

/** The successor of a lost log uses the same sequences again. */
export interface Log {
  readonly fromMs: number;
  /** They are in the order of their sequences. */
  readonly chains: Chain[];
}

/** Takes the events in the order of time, each once. Returns the run of this one. */
export function extend(runs: Run[], { sequence, atMs, baseline }: EventLine): Run {
  const isBaseline = baseline !== '';
  const open = runs.at(-1);
  if (open?.last === sequence - 1 && open.isBaseline === isBaseline) {
    open.last = sequence;
    open.untilMs = atMs;
    return open;
  }
  const run = {
    first: sequence,
    last: sequence,
    fromMs: atMs,
    untilMs: atMs,
    isBaseline,
    knownUntilMs: -Infinity,
  };
  runs.push(run);
  return run;
}

/** A new log begins where the sequences go back. The oldest comes first. */
export function logsOf(runs: readonly Run[]): readonly Log[] {
  const logs: { readonly fromMs: number; readonly runs: Run[] }[] = [];
  for (const [index, run] of runs.entries()) {
    const log = logs.at(-1);
    const later = (): readonly Run[] => runs.slice(index + 1, index + MAX_DISPLACEMENT);
    const place = log && placeIn(log.runs, run, later);
    if (place === undefined) logs.push({ fromMs: run.fromMs, runs: [run] });
    else log?.runs.splice(place, 0, run);
  }
  return logs.map((log) => ({ fromMs: log.fromMs, chains: chainsOf(log.runs) }));
}

/** The clock of a new leader may be behind, so that its events overtake those of the old one. */
function placeIn(log: readonly Run[], run: Run, later: () => readonly Run[]): number | undefined {
  const place = log.findLastIndex(({ last }) => last < run.first) + 1;
  const next = log[place];
  if (next === undefined) return place;
  if (next.first <= run.last || log.length - place > MAX_DISPLACEMENT) return undefined;
  if (place > 0 && run.untilMs - next.fromMs <= SKEW_MS) return place;
  // A larger error is believed only if the runs fill the hole exactly.
  if (log[place - 1]?.last !== run.first - 1) return undefined;
  const end = later().reduce((last, one) => (one.first === last + 1 ? one.last : last), run.last);
  return end === next.first - 1 ? place : undefined;
}

function chainsOf(runs: readonly Run[]): Chain[] {
  const chains: Chain[] = [];
  for (const run of runs) {
    const chain = chains.at(-1);
    if (chain?.last !== run.first - 1) chains.push({ ...run, runs: [run] });
    else {
      chain.runs.push(run);
      chain.last = run.last;
      chain.untilMs = Math.max(chain.untilMs, run.untilMs);
    }
  }
  return chains;
}
