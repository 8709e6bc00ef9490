/** When each of two publishers led, and which of its requests arrived after that. */
import { readFileSync } from 'node:fs';
import { type Audited, auditedIn } from '../../dev/controlplane/audit.ts';
import type { Stage } from './harm.ts';
import type { Twin } from './publishers.ts';

/** A failure of the leading publisher, and its consequences. */
export interface Handover {
  /** The user of that publisher. */
  readonly old: string;
  /** When it failed, in milliseconds since 1970. */
  readonly atMs: number;
  /** How long it was frozen, in milliseconds; 0 = it was killed. */
  readonly frozenMs: number;
  /** Its requests that were not answered before the failure. */
  readonly inFlight: number;
  /** Until another publisher led, in milliseconds; -1 = it continued itself. */
  readonly takeoverMs: number;
  /** Its requests that arrived or were answered while another led, and how many were accepted. */
  readonly late: number;
  readonly accepted: number;
}

/** The time during which one publisher leads; it ends with the next term. */
export interface Term {
  readonly by: string;
  readonly fromMs: number;
}

/** When a publisher logged that it leads, which is shortly after it got the lease. */
export function termsOf(by: string, logFile: string): Term[] {
  const lines = readFileSync(logFile, 'utf8').split('\n');
  return lines
    .filter((line) => line.includes('"msg":"this replica is now the leader"'))
    .map((line) => ({ by, fromMs: Date.parse((JSON.parse(line) as { time: string }).time) }));
}

/**
 * The requests that the API server got, or had not answered yet, while a term of somebody else ran.
 * `terms` in order of time. Accepted or not: a request that is refused should not have been sent.
 */
export function outOfTerm(terms: readonly Term[], requests: readonly Audited[]): Audited[] {
  return requests.filter(({ user, atMs, doneMs }) =>
    terms.some(({ by, fromMs }, index) => {
      const endMs = terms[index + 1]?.fromMs ?? Infinity;
      return by !== user && atMs < endMs && doneMs >= fromMs;
    }),
  );
}

export const isAccepted = ({ status }: Audited): boolean => status >= 200 && status < 300;

/** A failure as it was caused. */
export type Came = Pick<Handover, 'old' | 'atMs' | 'frozenMs' | 'inFlight'>;

/** Compares the audit log with the logs of the publishers, of which the first led at first. */
export function judgeHandovers(
  stage: Stage,
  came: readonly Came[],
  twins: readonly Twin[],
  fromMs: number,
): string {
  const requests = auditedIn(stage.site.plane).filter(
    ({ user, atMs }) => atMs >= fromMs && twins.some((twin) => twin.user === user),
  );
  const first: Term = { by: twins[0]?.user ?? '', fromMs };
  const later = twins
    .flatMap(({ user, service }) => termsOf(user, service.logFile))
    .filter((term) => term.fromMs > fromMs)
    .sort((a, b) => a.fromMs - b.fromMs);
  const late = outOfTerm([first, ...later], requests);
  for (const { user, verb, path, status, atMs, doneMs } of late)
    stage.violations.push(
      `late: ${user} ${verb} ${path}: ${status}, ${clock(atMs)} to ${clock(doneMs)}`,
    );
  for (const [index, one] of came.entries()) {
    const untilMs = came[index + 1]?.atMs ?? Infinity;
    const next = later.find(({ fromMs: ms }) => ms >= one.atMs && ms < untilMs);
    const ofOld = late.filter(({ user, atMs, doneMs }) => {
      return user === one.old && doneMs >= one.atMs && atMs < untilMs;
    });
    stage.handovers.push({
      ...one,
      inFlight: Math.max(one.inFlight, requests.filter(isUnderWay(one)).length),
      takeoverMs: next && next.by !== one.old ? next.fromMs - one.atMs : -1,
      late: ofOld.length,
      accepted: ofOld.filter(isAccepted).length,
    });
  }
  return stage.handovers.map(noteOf).join('; ');
}

/** Sent before the failure, and answered or received after it. */
const isUnderWay =
  ({ old, atMs }: Came) =>
  (request: { user: string; atMs: number; doneMs: number }): boolean =>
    request.user === old && request.doneMs >= atMs && request.atMs < atMs + 500;

const clock = (ms: number): string => new Date(ms).toISOString().slice(11, -1);

function noteOf({ old, frozenMs, inFlight, takeoverMs, late, accepted }: Handover): string {
  const what = frozenMs > 0 ? `frozen for ${seconds(frozenMs)}` : 'ended';
  const then = takeoverMs < 0 ? 'went on' : `another led after ${seconds(takeoverMs)}`;
  return `${old} ${what} with ${inFlight} under way, ${then}, late ${late}, accepted ${accepted}`;
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
