/** Calls that fail again and again: when the next attempt is due, and when people are told. */
import { backoffMs } from '../../../core/backoff.ts';
import type { Failure } from '../../../core/cloud-port.ts';
import type { Streak } from '../../../core/events/aws.ts';
import type { Times } from '../actions.ts';
import type { ChangeRecord, State } from '../state.ts';

type Last = ChangeRecord<unknown> | undefined;

/** These often pass by themselves. All others need a person, and are reported at once. */
const passing: ReadonlySet<string> = new Set([
  'throttled',
  'state',
  'exists',
  'identity',
  'network',
  'server',
  'gone',
]);

/** A failure that has repeated for this long does not pass. */
export const PATIENCE_MS = 45_000;
/** The longest wait between two attempts. A person who has mended the cause waits this long. */
export const LONGEST_MS = 75_000;
/** The longest wait between two writes of a failed peer. Each locks the server for minutes. */
export const LONGEST_REPAIR_MS = 3_600_000;
/** After so many writes, a failed peer without a session is deleted and made anew. */
export const MOST_REPAIRS = 3;
/** An older failure says nothing about the next attempt: its change was not needed meanwhile. */
const FORGET_MS = 3_600_000;

/** `last` is the record of the same change, or undefined. */
export function streakAfter(last: Last, failure: Failure, nowMs: number): Streak {
  const before = last !== undefined && nowMs - last.atMs < FORGET_MS ? last.streak : undefined;
  const sinceMs = before?.sinceMs ?? nowMs;
  const isLasting = !passing.has(failure.failureClass) || nowMs - sinceMs >= PATIENCE_MS;
  return {
    failures: (before?.failures ?? 0) + 1,
    sinceMs,
    isReported: isLasting || before?.isReported === true,
  };
}

/** The failure that people are told of, also while the next attempt runs; '' = none. */
export function reportedFailure(last: Last): string {
  if (last === undefined) return '';
  // An earlier release recorded no streak.
  const isRefused = last.result === 'refused' && !passing.has(last.failureClass);
  return (last.streak?.isReported ?? isRefused) ? last.message : '';
}

/** The earliest time of the next attempt; 0 = the last one did not fail. */
export function retryAtMs({ settings }: State, last: Last): number {
  if (last === undefined || last.failureClass === '' || last.result === 'open') return 0;
  const firstMs = firstWaitMs(settings.times, last.failureClass);
  return (
    last.atMs + backoffMs({ firstMs, longestMs: LONGEST_MS }, (last.streak?.failures ?? 1) - 1)
  );
}

const firstWaitMs = ({ pendingMs, retryMs }: Times, failureClass: string): number =>
  passing.has(failureClass) ? pendingMs : retryMs;

/** The cloud's own sentence. For a permission, the action and its scope come first. */
export function failureText({ failureClass, action, scope, message }: Failure): string {
  if (failureClass !== 'permission')
    return message.includes(action) ? message : `${action}: ${message}`;
  return `${action} is not allowed${scope === undefined ? '' : ` on ${scope}`} (${message})`;
}
