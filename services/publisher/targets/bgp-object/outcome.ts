/** What the publisher reports about an object of BGP routing. */
import type { BgpOutcome } from '../../../../core/events/bgp.ts';
import type { NewEvent } from '../../../../core/events/event.ts';
import { list } from '../../../../core/sentences.ts';
import { recordWarning } from '../../events/recorder.ts';
import {
  type Accepted,
  type Comparison,
  type Difference,
  TO_CREATE,
  TO_DELETE,
} from '../../reconcile/kind.ts';
import { AGAIN, becauseOf, STOP_ONE } from '../../reconcile/outcome.ts';
import { PEACE_MS } from '../../state/conflict.ts';
import { type BgpObjectState, enqueueOwner } from './state.ts';
import { objectStep } from './step.ts';
import type { BgpObjectStep, BgpObjectTarget } from './target.ts';

interface PublishedObject {
  readonly wrote?: BgpObjectStep['verb'] | '';
  readonly shadow?: boolean;
}

export function objectPublished(
  target: BgpObjectTarget,
  { wrote = '', shadow = false }: PublishedObject,
  summary: string,
): NewEvent {
  const { object, name, observed, desired, writes, acceptedNow, before } = target;
  const decision = desired?.sequence ?? 0;
  const event: BgpOutcome = {
    kind: 'ObjectPublished',
    object,
    name,
    uid: observed?.uid ?? '',
    decision,
    wrote,
    ...writes.retry.outcome,
    accepted: acceptedNow,
    before,
    conflictingWriter: writes.conflict.writer,
    shadow,
  };
  return { event, causes: becauseOf('bgp', decision), summary };
}

const past = { create: 'created', update: 'updated', delete: 'deleted' };

function objectStepText({ verb, desired, differing }: BgpObjectStep): string {
  const { because } = desired.decision;
  const what = verb === 'update' ? ` (${list(differing.map(({ path }) => path))})` : '';
  return `${past[verb]}${what}${because === '' ? '' : `: ${because}`}`;
}

export function reportObjectAccepted(
  state: BgpObjectState,
  target: BgpObjectTarget,
  step: BgpObjectStep,
  { done, restores, isConflict }: Accepted,
): void {
  const { object, name, writes } = target;
  const { owner } = step.desired.decision;
  const note =
    `${writes.conflict.writer} keeps changing ${object} ${name}, ` +
    `which belongs to Sluice. ${STOP_ONE}`;
  for (const resource of isConflict ? state.bgpStatuses.owners(owner) : [])
    if (resource.title === owner)
      recordWarning(state, resource, 'ConflictingWriter', note, done.atMs);
  state.bgpObjects.counters.wrote(object, step.verb);
  if (restores) state.bgpObjects.counters.restored(object, step.verb);
  state.events.push(objectPublished(target, { wrote: step.verb }, objectStepText(step)));
}

export function objectFailure(target: BgpObjectTarget, { verb }: BgpObjectStep): NewEvent {
  const { failing, failure } = target.writes.retry;
  return objectPublished(target, {}, `could not ${verb} it (${failing}): ${failure}; ${AGAIN}`);
}

/** The object is as desired: trouble is over, and so is a conflict that has been quiet for long. */
export function reportSettled(state: BgpObjectState, target: BgpObjectTarget): void {
  const { nowMs, events } = state;
  if (target.desired === undefined) return;
  const { retry, conflict, lived } = target.writes;
  if (retry.clear() && lived) events.push(objectPublished(target, {}, 'is up to date'));
  const { writer, restoredMs } = conflict;
  if (writer === '') return;
  const untilMs = (restoredMs.at(-1) ?? 0) + PEACE_MS;
  if (untilMs > nowMs) return state.enqueue(target, untilMs);
  conflict.end();
  target.writes.lived = true;
  enqueueOwner(state, target.desired);
  const summary = `${writer} has stopped changing it: the conflict is over`;
  events.push(objectPublished(target, {}, summary));
}

export function compareObject(state: BgpObjectState, target: BgpObjectTarget): Comparison {
  const step = objectStep(state.bgpObjects, target);
  if (step === undefined) return { differences: [] };
  const report = (): void => {
    if (target.shadowed === step.desired.sequence) return;
    target.shadowed = step.desired.sequence;
    const summary = `would have ${objectStepText(step)}`;
    state.events.push(objectPublished(target, { wrote: step.verb, shadow: true }, summary));
  };
  return { differences: differencesIn(target, step), report };
}

function differencesIn(
  { kind, name }: BgpObjectTarget,
  { verb, differing }: BgpObjectStep,
): readonly Difference[] {
  if (verb === 'create') return [{ kind, name, what: 'object', cluster: '', sluice: TO_CREATE }];
  if (verb === 'delete') return [{ kind, name, what: 'object', cluster: TO_DELETE, sluice: '' }];
  return differing.map(({ path: what, desired, observed }) => {
    return { kind, name, what, cluster: valueText(observed), sluice: valueText(desired) };
  });
}

const LONGEST = 60;

function valueText(value: unknown): string {
  const text = value === undefined ? '' : typeof value === 'string' ? value : JSON.stringify(value);
  return text.length <= LONGEST ? text : `${text.slice(0, LONGEST - 1)}…`;
}
