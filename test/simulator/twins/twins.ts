/** Plays the same faults in a cluster with Sluice, and in its twin without Sluice. */
import { accepted, replayed } from '../checkers/log.ts';
import { playGlobals } from '../globals.ts';
import type { Outcome } from '../simulate.ts';
import { BEGINNING_MS } from '../simulation.ts';
import { play, type Run, type Scenario } from './play.ts';

export interface Twins extends Scenario {
  readonly assisted: Run;
  readonly without: Run;
}

/** The judge reports to the simulation with Sluice. */
export async function playTwins(
  scenario: Scenario,
  judge: (twins: Twins) => void,
  print: (line: string) => void = () => undefined,
): Promise<Outcome> {
  playGlobals();
  const without = await play(scenario, false, [], (line) => print(`without Sluice: ${line}`));
  const assisted = await play(scenario, true, [accepted(), replayed()], print);
  const { state } = assisted;
  judge({ ...scenario, assisted, without });
  state.judge('finally');
  const { failure, scheduler } = state;
  const { fired } = state.faults;
  const virtualMs = scheduler.nowMs - BEGINNING_MS;
  const outcome = { failure, hash: scheduler.digest(), virtualMs, jobs: scheduler.jobs, fired };
  state.processes.close();
  return outcome;
}
