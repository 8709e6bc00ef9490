/** One seed from its beginning to its end. */
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { Checker } from './checker.ts';
import { checkersOf } from './checkers/all.ts';
import { recordsLostEvent } from './checkers/log.ts';
import { playGlobals } from './globals.ts';
import { FIRST_SITES_SEED, type Plan } from './plan.ts';
import { servicesOf } from './services.ts';
import { BEGINNING_MS, type Failure, Simulation, type Wrote } from './simulation.ts';
import { judgeSites } from './sites/judge.ts';
import { HOLD_MS } from './tenants.ts';
import { readEgressIP, type SeenEgressIP } from './truth.ts';
import { judgeTwins } from './twins/judge.ts';
import { faultsOf } from './twins/scenario.ts';
import { playTwins } from './twins/twins.ts';

export interface Outcome {
  readonly failure: Failure | undefined;
  readonly hash: string;
  readonly virtualMs: number;
  readonly jobs: number;
  /** The numbers of faults and of expected situations. */
  readonly fired: ReadonlyMap<string, number>;
  readonly measures?: readonly (readonly [string, number])[];
}

/** How long after the last fault everything must be in its final state. */
const CONVERGENCE_MS = 180_000;
/** Edits go zone after zone, and what AWS refused or lost is tried again after a while. */
const ROUTING_MS = { named: 1_200_000, aws: 1_800_000, azure: 2_400_000, gcp: 2_400_000 } as const;
const SILENCE_MS = 600_000;
/** This is longer than a rollout waits for a report. */
const QUIET_MS = 250_000;
/** A router that is new, or gets new peers, has up to eleven minutes for its sessions. */
const LONG_QUIET_MS = 680_000;
/** The manual promises that inquiries end after this time. */
const MAX_INQUIRING_MS: number = 900_000;

export async function simulate(
  plan: Plan,
  print: (line: string) => void = () => undefined,
  checkers: readonly Checker[] = checkersOf(plan.shape),
): Promise<Outcome> {
  const layout = plan.shape.twins;
  if (layout !== undefined) {
    const judge = plan.seed >= FIRST_SITES_SEED ? judgeSites : judgeTwins;
    return playTwins({ plan, layout, faults: faultsOf(plan.steps, layout) }, judge, print);
  }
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
    measures: checkers.flatMap(({ measures }) => measures?.(state) ?? []),
  };
}

/** Eventually stable reconciliation: the cluster reaches the desired state and stays there. */
async function converge(state: Simulation): Promise<void> {
  state.heal();
  await state.run(state.processes.pausedMs());
  const { routing } = state.shape;
  const limitMs = routing === 'none' ? CONVERGENCE_MS : ROUTING_MS[routing];
  const endsEarly = state.administrator !== undefined;
  await (endsEarly ? untilQuiet(state, limitMs) : state.run(limitMs));
  if (state.shape.claims) await state.run(HOLD_MS + CONVERGENCE_MS);
  await state.run(restMs(state));
  state.judge('eventually');
  if (!endsEarly) {
    await silence(state, 'finally-silent', SILENCE_MS);
    if (state.failure === undefined) state.judge('finally');
  }
  if (state.failure === undefined && recordsLostEvent(state)) {
    state.processes.kill('publisher');
    await state.run(limitMs);
  }
  if (state.failure !== undefined) return;
  for (const name of servicesOf(state.shape)) state.processes.kill(name);
  state.note('STEP', 'all components are started again');
  if (needsReminder(state)) await state.run(60_000);
  else await silence(state, 'finally-restart-writes-nothing', 60_000);
  if (state.failure === undefined) state.judge('finally');
}

/** An invalid selector keeps an address on a deleted node, and in assist a restart reminds. */
function needsReminder({ server, shape }: Simulation): boolean {
  const nodes = new Set(server.list(NODES).map(({ metadata }) => metadata.name));
  const isStuck = ({ hasInvalidSelector, items }: SeenEgressIP): boolean =>
    hasInvalidSelector && items.some(({ node }) => !nodes.has(node));
  return shape.beside === 'assist' && server.list(EGRESSIPS).map(readEgressIP).some(isStuck);
}

/** Runs until the cluster is as it should be, and nothing has been written for some time. */
async function untilQuiet(state: Simulation, limitMs: number): Promise<void> {
  const { scheduler, writes, administrator } = state;
  const endMs = scheduler.nowMs + limitMs;
  // A move that waits for a drained router is reported as held after eight minutes.
  const mayBeHeld = administrator?.isMistyped || administrator?.drained.size !== 0;
  const isQuick = state.shape.routing === 'named' && !mayBeHeld;
  const quietMs = isQuick ? QUIET_MS : LONG_QUIET_MS;
  // A neighbor that ends its wait changes the cluster, as a write does.
  const changedMs = (): number =>
    Math.max(writes.at(-1)?.atMs ?? 0, state.external?.frr.damping.lastReturnMs ?? 0);
  const isQuiet = (): boolean => scheduler.nowMs - changedMs() >= quietMs;
  await state.run(QUIET_MS);
  while (state.failure === undefined && scheduler.nowMs < endMs) {
    if (isQuiet() && state.hasConverged()) return;
    await state.run(10_000);
  }
  state.judge('eventually');
  // The inquiries of a turn or a drain that has begun late must end by themselves.
  const inquiry = writes.findLast(({ what }) => what.includes('/bgpsessionstates'));
  if (inquiry !== undefined && inquiry.atMs > endMs - 60_000) await state.run(MAX_INQUIRING_MS);
  await silence(state, 'finally-silent', SILENCE_MS);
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
