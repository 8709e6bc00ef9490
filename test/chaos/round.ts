/** One round: a failure, its repair, and a check of what the services did. */
import { setTimeout as sleep } from 'node:timers/promises';
import { draw } from '../simulator/draw.ts';
import type { Handover } from './handover.ts';
import { type Kind, kinds } from './kinds.ts';
import { ServiceLogs } from './service-logs.ts';
import { type Site, streams } from './site.ts';

/** When a round is aborted. */
const givenUpMs = 90_000;

export interface RoundOptions {
  readonly seed: number;
  readonly round: number;
  readonly kind: string;
  readonly longestMs: number;
  /** How long the recovery may take; default no limit. */
  readonly goalS?: number;
}

export interface Result {
  readonly round: number;
  readonly kind: string;
  readonly note: string;
  /** From the last repair until each stream has a leader again. */
  readonly quorumS: number;
  /** From then on until every address is assigned correctly. */
  readonly convergedS: number;
  readonly moves: number;
  readonly doubles: number;
  /** Why services restarted from the event log. */
  readonly restarts: readonly string[];
  /** Why the event log was reset. */
  readonly resets: readonly string[];
  /** The failures of a leading publisher. */
  readonly handovers: readonly Handover[];
  /** Violations, as sentences. */
  readonly violations: readonly string[];
}

/**
 * Runs a round on a site at rest, and leaves it at rest. A part of it that does not come to its end
 * is `wrong`, too; then the site is not fit for another round.
 */
export async function playRound(site: Site, options: RoundOptions): Promise<Result> {
  const { seed, round, kind: name, longestMs, goalS = Infinity } = options;
  const kind = kinds[name];
  if (kind === undefined) throw new Error(`no such kind of round: ${name}`);
  const findingsSince = listen(site);
  site.traffic.beginRound();
  site.judge.beginRound();
  const chance = draw(seed, `round ${round}`);
  const came = { note: '', quorumS: -1, convergedS: -1 };
  const violations: string[] = [];
  const handovers: Handover[] = [];
  try {
    came.note = await kind.run({ site, draw: chance, longestMs, handovers, violations });
    came.quorumS = await took(() => site.nats.quorum(streams, givenUpMs));
    came.convergedS = await converge(site, () => site.traffic.run(chance, 3));
  } catch (error) {
    violations.push(error instanceof Error ? error.message : String(error));
  }
  const findings = findingsSince();
  violations.push(...violationsOf(kind, findings));
  if (came.convergedS > goalS) violations.push(`it took ${came.convergedS} s to converge`);
  const { restarts, resets } = findings;
  const counts = {
    moves: findings.moves.length,
    doubles: findings.doubles.length,
    restarts,
    resets,
  };
  return { ...came, ...counts, handovers, round, kind: name, violations };
}

interface Findings {
  readonly resets: readonly string[];
  readonly moves: readonly string[];
  readonly doubles: readonly string[];
  readonly restarts: readonly string[];
  readonly deaths: readonly string[];
}

/** Returns a function that collects what has happened since this call. */
function listen(site: Site): () => Findings {
  const { judge, deaths } = site;
  const since = [judge.moves.length, judge.doubles.length, deaths.length] as const;
  const logs = new ServiceLogs(site.services);
  return () => ({
    moves: judge.moves.slice(since[0]),
    doubles: judge.doubles.slice(since[1]),
    deaths: deaths.slice(since[2]),
    restarts: logs.restarts(),
    resets: logs.resets(),
  });
}

function violationsOf(kind: Kind, findings: Findings): string[] {
  const { moves, doubles, restarts, resets, deaths } = findings;
  const violations = [...doubles, ...deaths];
  if (kind.loses === 'older' && restarts.length + resets.length === 0)
    violations.push('the older copy of the log was not detected');
  if (kind.loses === 'none' && resets.length > 0) violations.push('a log without losses was reset');
  // After a partial loss, addresses may move: see docs/dev/testing.md.
  if (kind.loses !== 'part') violations.push(...moves);
  return violations;
}

/** Seconds until it converged; the result must still hold after a pause. */
async function converge(site: Site, meanwhile: () => Promise<void>): Promise<number> {
  const beganMs = Date.now();
  await meanwhile();
  for (;;) {
    await site.settled(givenUpMs);
    const seconds = secondsSince(beganMs);
    await site.untilIdle(givenUpMs);
    if (await site.isSettled()) return seconds;
    await sleep(50);
  }
}

async function took(what: () => Promise<unknown>): Promise<number> {
  const beganMs = Date.now();
  await what();
  return secondsSince(beganMs);
}

const secondsSince = (beganMs: number): number => Math.round((Date.now() - beganMs) / 100) / 10;
