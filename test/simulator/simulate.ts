/** One seed from its beginning to its end. */
import type { Checker } from './checker.ts';
import { allCheckers, claimCheckers } from './checkers/all.ts';
import { playGlobals } from './globals.ts';
import type { Plan } from './plan.ts';
import { servicesOf } from './services.ts';
import { BEGINNING_MS, type Failure, Simulation, type Wrote } from './simulation.ts';
import { HOLD_MS } from './tenants.ts';

export interface Outcome {
  readonly failure: Failure | undefined;
  readonly hash: string;
  readonly virtualMs: number;
  readonly jobs: number;
  /** The numbers of faults and of expected situations. */
  readonly fired: ReadonlyMap<string, number>;
}

/** How long after the last fault everything must be in its final state. */
const CONVERGENCE_MS = 180_000;
/** Edits go zone after zone, and what AWS refused or lost is tried again after a while. */
const ROUTING_MS = { named: 1_200_000, aws: 1_800_000, azure: 2_400_000, gcp: 2_400_000 } as const;
const SILENCE_MS = 600_000;

export async function simulate(
  plan: Plan,
  print: (line: string) => void = () => undefined,
  checkers: readonly Checker[] = plan.shape.claims ? claimCheckers() : allCheckers(),
): Promise<Outcome> {
  playGlobals();
  const state = new Simulation(plan, checkers, print);
  state.begin();
  await state.run(plan.chaosMs);
  if (state.failure === undefined) await converge(state);
  return {
    failure: state.failure,
    hash: state.scheduler.digest(),
    virtualMs: state.scheduler.nowMs - BEGINNING_MS,
    jobs: state.scheduler.jobs,
    fired: state.faults.fired,
  };
}

/** Eventually stable reconciliation: the cluster reaches the desired state and stays there. */
async function converge(state: Simulation): Promise<void> {
  state.heal();
  await state.run(state.processes.pausedMs());
  const { routing } = state.shape;
  await state.run(routing === 'none' ? CONVERGENCE_MS : ROUTING_MS[routing]);
  if (state.shape.claims) await state.run(HOLD_MS + CONVERGENCE_MS);
  await state.run(restMs(state));
  state.judge('eventually');
  await silence(state, 'finally-silent', SILENCE_MS);
  if (state.failure === undefined) state.judge('finally');
  if (state.failure !== undefined) return;
  for (const name of servicesOf(state.shape)) state.processes.kill(name);
  state.note('STEP', 'all components are started again');
  await silence(state, 'finally-restart-writes-nothing', 60_000);
  if (state.failure === undefined) state.judge('finally');
}

async function silence(state: Simulation, checker: string, ms: number): Promise<void> {
  const before = state.writes.length;
  await state.run(ms);
  const first = state.writes.slice(before).find((write) => counts(state, write));
  if (first !== undefined && state.failure === undefined)
    state.fail(checker, `${first.by} still writes: ${first.what}`);
}

/**
 * A log that lost what it had acknowledged gives the same sequences to other decisions: a notice
 * may be recorded twice, or late; nothing else is forgiven.
 */
const counts = (state: Simulation, { what }: Wrote): boolean =>
  state.log.losses === 0 || !(what.includes('/events') || /^publisher \d+ /.test(what));

/** A node that could not take an address in the cloud is left in peace for so long. */
function restMs({ log, scheduler }: Simulation): number {
  const untilMs = log
    .latest('assigner')
    .flatMap(({ event }) => (event.kind === 'EgressIPDecided' ? event.cooldowns : []))
    .map((rest) => rest.untilMs + 60_000 - scheduler.nowMs);
  return Math.min(3_600_000, Math.max(0, ...untilMs));
}
