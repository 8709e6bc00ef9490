/** An EgressIP that cannot be written: a Warning on the object, counted and not repeated. */
import { list } from '../../../core/sentences.ts';
import type { RequestsDone } from '../actions.ts';
import { recordEvent } from '../events/recorder.ts';
import type { EgressIPTarget } from '../state/egressip.ts';
import type { Retry } from '../state/retry.ts';
import type { State } from '../state/state.ts';
import { AGAIN, egressIPPublished } from './outcomes.ts';

/** A failure may pass quickly: the Warning follows only after this many attempts, about 3 s. */
const PATIENT = 5;
/** Kubernetes forgets an Event after an hour, and a series ends after six minutes. */
const REPEAT_MS = 5 * 60_000;

export function warn(state: State, egressIP: EgressIPTarget, retry: Retry): void {
  const { failing, failure, failed, warnedMs } = retry;
  if (failing === '') return;
  const isRefused = failing === 'denied' || failing === 'invalid';
  if (!isRefused && failed < PATIENT) return;
  if (warnedMs !== 0 && state.nowMs - warnedMs < REPEAT_MS) return;
  retry.warnedMs = state.nowMs;
  const reason = isRefused ? 'WriteRefused' : 'WriteFailed';
  const note = `${consequence(egressIP, retry)}: ${failure}; ${AGAIN}`;
  recordEvent(state, egressIP, { reason, type: 'Warning', note }, state.nowMs);
}

function consequence({ retryMark, desired, items }: EgressIPTarget, retry: Retry): string {
  if (retry === retryMark) return 'the mark cannot be written';
  const late = (desired?.items ?? []).flatMap(({ egressIP, node }) => {
    const now = items.find((item) => item.egressIP === egressIP)?.node;
    if (now === node) return [];
    return `${egressIP} should be on ${node}${now === undefined ? '' : `, is still on ${now}`}`;
  });
  return late.length === 0 ? 'the status cannot be written' : list(late);
}

/** The status is as decided. What still fails can only be the mark. */
export function reportUpToDate(state: State, egressIP: EgressIPTarget): void {
  const { writes, retryMark, marked, desired } = egressIP;
  const { retry } = writes;
  if (!marked && desired?.mark !== 0) {
    if (retry.failing !== '') retryMark.inherit(retry);
    return void retry.clear();
  }
  const isOver = [retry.clear(), retryMark.clear()].includes(true);
  if (!isOver) return;
  state.events.push(egressIPPublished(egressIP, { decision: desired?.sequence }, 'is up to date'));
}

/** An object that keeps failing is logged again after this many attempts: about five minutes. */
const EVERY = 10;
const MOST = 20;
const WINDOW_MS = 60_000;

/** The failed writes in the publisher's log: not each attempt, and never a flood. */
export class FailureLog {
  #sinceMs = 0;
  #lines = 0;
  #left = 0;

  /** The line to log; undefined = none. */
  sentenceOn({ action, failing, throttled, message, atMs }: RequestsDone): string | undefined {
    if (failing === '' || action.failed % EVERY !== 0) return undefined;
    if (Math.abs(atMs - this.#sinceMs) >= WINDOW_MS) {
      this.#sinceMs = atMs;
      this.#lines = 0;
    }
    if (this.#lines >= MOST) {
      this.#left++;
      return undefined;
    }
    this.#lines++;
    const more = this.#left === 0 ? '' : ` (${this.#left} more failures were not logged)`;
    this.#left = 0;
    const how = throttled === true ? 'throttled' : failing;
    return `cannot write ${titleOf(action)} (${how}): ${message}${more}`;
  }
}

function titleOf({ kind, target }: RequestsDone['action']): string {
  const title = target.title.toLowerCase();
  return kind === 'Record' ? `the events of ${title}` : title;
}
