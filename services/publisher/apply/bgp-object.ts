/** How events about an object of BGP routing change the state. */
import { isManaged } from '../../../core/annotations.ts';
import type { BgpDecision, BgpOutcome, ManagedObject } from '../../../core/events/bgp.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { kinds } from '../../../core/kinds.ts';
import { objectPublished } from '../report/outcomes.ts';
import { type BgpObjectTarget, contentOf } from '../state/bgp-object.ts';
import type { State } from '../state/state.ts';
import { desiredContent, differs } from '../targets/bgp-object-diff.ts';

export function observeObject(state: State, observed: ManagedObject, wasManaged = false): void {
  const target = state.routing.object(observed.object, observed.name);
  const known = target.observed;
  target.confirmed = observed;
  if (wasManaged) target.owned = observed.uid;
  // A fact from before our own write does not show it.
  if (known?.uid === observed.uid && observed.generation < known.generation) return;
  target.observedUid = observed.uid;
  observeStored(state, target, observed);
}

/** The current state of the object, from a fact or from the API server. */
export function observeStored(state: State, target: BgpObjectTarget, stored: ManagedObject): void {
  if (target.observed?.uid !== stored.uid) target.writes.retry.atMs = 0;
  target.unconfirmed = false;
  if (isManaged(stored)) target.owned = stored.uid;
  target.observed = stored;
  state.routing.enqueue(target);
}

export function deleteObject({ routing }: State, target: BgpObjectTarget, uid: string): void {
  const { observed, writes } = target;
  target.unconfirmed = false;
  target.goneUid = uid;
  // The answer that it was created may come after the fact that it is gone.
  if (target.observedUid === uid) target.observedUid = '';
  if (target.confirmed?.uid === uid) target.confirmed = undefined;
  if (observed !== undefined && observed.uid !== uid) return;
  target.observed = undefined;
  writes.version = '';
  writes.retry.atMs = 0;
  routing.enqueue(target);
  routing.forget(target);
}

export function decideObject(
  state: State,
  { sequence, atMs }: StoredEvent,
  decision: Extract<BgpDecision, { kind: 'ObjectDecided' }>,
): void {
  const { routing } = state;
  const target = routing.object(decision.object, decision.name);
  const before = target.desired;
  const content = contentOf(decision);
  routing.setDesired(target, { sequence, atMs, decision, content });
  const isSame = before === undefined ? target.failedIn === sequence : before.content === content;
  if (isSame) target.failedIn = sequence;
  else target.writes.retry.clear();
  recordAccepted(state, target);
  // Not forgotten here: the fact that it exists may still come.
  routing.enqueue(target);
}

/**
 * The log has what the server stored together with the decision that it was stored for. Where
 * another decision desires the same, that is recorded for it, too, unless it is obvious anyway.
 */
function recordAccepted(state: State, target: BgpObjectTarget): void {
  const { accepted, acceptedFor, acceptedIn, desired } = target;
  if (desired === undefined || acceptedFor !== desired.content) return;
  if (accepted === '' || acceptedIn === desired.sequence) return;
  const { labels } = desired.decision;
  target.acceptedIn = desired.sequence;
  const plain = { ...desiredContent(target), accepted: '' };
  if (differs({ labels, spec: accepted }, plain).length === 0) return;
  state.events.push(objectPublished(target, {}, 'the earlier desired state is restored'));
}

/** What the log has of the time before a restart. */
export function recallObject(
  state: State,
  { atMs }: StoredEvent,
  outcome: Extract<BgpOutcome, { kind: 'ObjectPublished' }>,
): void {
  const { routing } = state;
  const target = routing.object(outcome.object, outcome.name);
  if (outcome.shadow) {
    target.shadowed = outcome.decision;
    return;
  }
  const { writes, desired } = target;
  if (writes.lived) return;
  target.accepted = outcome.accepted;
  target.acceptedIn = outcome.decision;
  target.createdUid = outcome.wrote === 'delete' ? '' : outcome.uid;
  target.before = outcome.before;
  target.unconfirmed = target.createdUid !== '' && target.observed === undefined;
  if (target.unconfirmed) state.readLater(target, 0, 0);
  target.failedIn = outcome.decision;
  if (desired === undefined || desired.sequence === outcome.decision)
    writes.retry.recall(outcome, atMs);
  if (outcome.conflictingWriter !== '') writes.conflict.recall(outcome.conflictingWriter, atMs);
  routing.enqueue(target);
  // An object that was deleted needs no memory.
  if (outcome.wrote === 'delete') routing.forget(target);
}

/** Objects that waited for their kind are tried at once. */
export function serveKind({ routing }: State, plural: string, served: boolean): void {
  routing.served.set(plural, served);
  for (const target of routing.objects) {
    if (kinds[target.object].plural !== plural) continue;
    const { retry } = target.writes;
    if (retry.failing === 'unserved') retry.atMs = 0;
    routing.enqueue(target);
  }
}
