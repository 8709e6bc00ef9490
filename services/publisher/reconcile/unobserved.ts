/**
 * What was written counts as done once a fact shows it. Facts are levels: none shows an object
 * that came and went between two lists of the watcher, or a change that was undone by then. So
 * what no fact shows is read.
 */
import { backoffMs } from '../../../core/backoff.ts';
import type { SharedState } from '../state/state.ts';
import type { Target } from '../state/target.ts';
import type { ReadAction, ReadDone } from './actions.ts';
import type { AnyTargetKind } from './kind.ts';

/** How long a fact may take. */
const FACT_MS = 10_000;

/** The watcher may be away for hours. */
const READ_AGAIN = { firstMs: 2 * FACT_MS, longestMs: 300_000 };

/** The server accepted a write at that time. */
export function expectFact(state: SharedState, target: Target, atMs: number): void {
  readAt(state, target, atMs + FACT_MS, 0);
}

/** A fact that contradicts a write is late, or follows a restore of etcd. Only a read can tell. */
export function doubtFact(state: SharedState, target: Target): void {
  const dueMs: number = target.writes.unobserved?.dueMs ?? Infinity;
  if (!target.isObserved && dueMs > state.nowMs + FACT_MS) expectFact(state, target, state.nowMs);
}

/** The object is read at that time, 0 = now, unless a fact has shown the write by then. */
export function readAt(state: SharedState, target: Target, dueMs: number, reads: number): void {
  target.writes.unobserved = { dueMs, reads };
  state.lanes.read.queue.add(target, dueMs);
}

export function startRead(state: SharedState, target: Target): ReadAction | undefined {
  const { writes } = target;
  if (target.isObserved) writes.unobserved = undefined;
  const { unobserved, inFlight } = writes;
  if (unobserved === undefined) return undefined;
  if (inFlight === undefined) return { kind: 'Read', target, unobserved };
  readAt(state, target, state.nowMs + FACT_MS, unobserved.reads);
  return undefined;
}

/** What was written, or shown by a fact, in the meantime counts more. */
export function finishRead(
  state: SharedState,
  kind: AnyTargetKind<SharedState>,
  { action, status, stored, atMs }: ReadDone,
): void {
  const { target, unobserved } = action;
  const { writes } = target;
  if (unobserved === undefined || writes.unobserved !== unobserved) return;
  if (target.isObserved) return void (writes.unobserved = undefined);
  const { reads } = unobserved;
  readAt(state, target, atMs + backoffMs(READ_AGAIN, reads), reads + 1);
  if (writes.inFlight === undefined && (status === 404 || stored !== undefined))
    kind.found(state, target, stored);
}
