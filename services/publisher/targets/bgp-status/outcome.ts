/** What the publisher reports about a write to a CUDNBgpConfig or CUDNBgpRouting. */
import { list } from '../../../../core/sentences.ts';
import { recordWarning } from '../../events/recorder.ts';
import type { Accepted, Failed } from '../../reconcile/kind.ts';
import { AGAIN, joined, STOP_ONE } from '../../reconcile/outcome.ts';
import type { BgpStatusState } from './state.ts';
import type { BgpStatusStep, BgpStatusTarget, DesiredStatus } from './target.ts';

export function reportStatusAttempt(
  state: BgpStatusState,
  resource: BgpStatusTarget,
  step: BgpStatusStep,
  attempt: Accepted | Failed,
): void {
  const { counters } = state.bgpObjects;
  const { kind, writes } = resource;
  const { done, isNew } = attempt;
  if (done !== undefined && done.failing !== '') counters.failed(kind, done.failing);
  if (!isNew) return;
  if (!attempt.isAccepted) {
    const summary = `could not write (${writes.retry.failing}): ${writes.retry.failure}; ${AGAIN}`;
    return void state.events.push(resource.published({ wrote: '' }, summary));
  }
  if (attempt.isConflict) {
    const { writer } = writes.conflict;
    const note = `${writer} keeps changing the status, which belongs to Sluice. ${STOP_ONE}`;
    recordWarning(state, resource, 'ConflictingWriter', note, attempt.done.atMs);
  }
  if (step.finalizer !== undefined) counters.wrote(kind, 'finalizer');
  if (step.status !== undefined) counters.wrote(kind, 'status');
  if (attempt.restores) counters.restored(kind, 'status');
  const summary = `wrote ${resourceStepText(step)}`;
  state.events.push(resource.published({ wrote: wroteToResource(step) }, summary));
}

/** `finalizer`, `status` or `finalizer+status`. */
export const wroteToResource = ({ finalizer, status }: BgpStatusStep): string =>
  joined(finalizer === undefined ? '' : 'finalizer', status === undefined ? '' : 'status');

export function resourceStepText(step: BgpStatusStep): string {
  const status = step.status === undefined ? '' : `: ${statusText(step.status)}`;
  return `${wroteToResource(step).replace('+', ' and ')}${status}`;
}

/** The phase, and the conditions that are not True. */
function statusText({ phase, conditions }: DesiredStatus): string {
  const others = conditions.filter(({ status }) => status !== 'True');
  const named = list(others.map(({ type, status, reason }) => `${type} ${status}/${reason}`));
  return named === '' ? phase : `${phase}, ${named}`;
}
