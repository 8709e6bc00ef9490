/** What the publisher reports about a write to an EgressIP: on the log, and on the object. */
import type { Item } from '../../../../core/events/fact.ts';
import { list } from '../../../../core/sentences.ts';
import { recordWarning } from '../../events/recorder.ts';
import type { Accepted, Failed } from '../../reconcile/kind.ts';
import { AGAIN, joined, STOP_ONE } from '../../reconcile/outcome.ts';
import type { Retry } from '../../state/retry.ts';
import { nodeOf } from './items.ts';
import type { EgressIPState } from './state.ts';
import type { EgressIPStep, EgressIPTarget } from './target.ts';

/** `status`, `mark` or `status+mark`. */
export const wroteOf = ({ writesStatus, mark }: Pick<EgressIPStep, 'writesStatus' | 'mark'>) =>
  joined(writesStatus ? 'status' : '', mark === 0 ? '' : 'mark') || 'conditions';

export const itemsText = (items: readonly Item[]): string =>
  list(
    items.map(({ egressIP, node }) => `${egressIP} on ${node}`),
    5,
  ) || 'empty';

export function reportAccepted(
  state: EgressIPState,
  egressIP: EgressIPTarget,
  step: EgressIPStep,
  { done, restores, isConflict }: Accepted,
): void {
  const { items, writesStatus, conditions, decision } = step;
  const { desired, writes } = egressIP;
  const wrote = wroteOf(step);
  if (isConflict) {
    const what = wrote.replace('+', ' and the ');
    const summary = `${writes.conflict.writer} keeps changing the ${what}`;
    const note = `${summary}, which belongs to Sluice. ${STOP_ONE}`;
    recordWarning(state, egressIP, 'ConflictingWriter', note, done.atMs);
    state.events.push(egressIP.published({ decision: desired?.sequence }, summary));
  }
  if (restores) state.egressIPCounters.restored++;
  const [condition] = writesStatus ? [] : (conditions ?? []);
  const places = step.placeholders > 0 ? 'placeholders, until it has a mark' : itemsText(items);
  const status = writesStatus
    ? `: ${places}`
    : condition === undefined
      ? ''
      : `: ${condition.type} is ${condition.status} (${condition.reason})`;
  const isTimed = !restores && desired?.sequence === decision;
  const time = isTimed ? ` (${Math.max(0, done.atMs - desired.atMs)} ms after the decision)` : '';
  const verb = restores ? 'restored' : 'wrote';
  const summary = `${verb} ${wrote.replace('+', ' and ')}${status}${time}`;
  state.events.push(egressIP.published({ wrote, decision }, summary));
}

/** A failure may pass quickly: the Warning follows only after this many attempts, about 3 s. */
const PATIENT = 5;

/** Kubernetes forgets an Event after an hour, and a series ends after six minutes. */
const REPEAT_MS = 5 * 60_000;

/** The Warning on the object is counted, and not repeated. */
export function reportFailed(
  state: EgressIPState,
  egressIP: EgressIPTarget,
  { retry, isNew }: Failed,
): void {
  const { failing, failure, failed, warnedMs } = retry;
  if (failing === '') return;
  const decision = egressIP.desired?.sequence;
  if (isNew)
    state.events.push(egressIP.published({ decision }, `could not write: ${failure}; ${AGAIN}`));
  const isRefused = failing === 'denied' || failing === 'invalid';
  if (!isRefused && failed < PATIENT) return;
  if (warnedMs !== 0 && state.nowMs - warnedMs < REPEAT_MS) return;
  retry.warnedMs = state.nowMs;
  const note = `${consequence(egressIP, retry)}: ${failure}; ${AGAIN}`;
  recordWarning(state, egressIP, isRefused ? 'WriteRefused' : 'WriteFailed', note, state.nowMs);
}

function consequence({ markAttempts, desired, items }: EgressIPTarget, retry: Retry): string {
  if (retry === markAttempts.retry) return 'the mark cannot be written';
  const late = (desired?.items ?? []).flatMap(({ egressIP, node }) => {
    const now = nodeOf(items, egressIP);
    if (now === node) return [];
    return `${egressIP} should be on ${node}${now === '' ? '' : `, is still on ${now}`}`;
  });
  return late.length === 0 ? 'the status cannot be written' : list(late);
}

/** The status is as decided. What still fails can only be the mark. */
export function reportUpToDate(state: EgressIPState, egressIP: EgressIPTarget): void {
  const { writes, markAttempts, marked, desired } = egressIP;
  const { retry } = writes;
  if (state.writesMarks && !marked && desired?.mark !== 0) {
    if (retry.failing !== '') markAttempts.retry.inherit(retry);
    return void retry.clear();
  }
  const isOver = [retry.clear(), markAttempts.retry.clear()].includes(true);
  if (!isOver) return;
  state.events.push(egressIP.published({ decision: desired?.sequence }, 'is up to date'));
}
