/** How events about EgressIPs change the state. */
import { EGRESSIP_MARK } from '../../../../core/annotations.ts';
import type { StoredEvent } from '../../../../core/events/event.ts';
import type { EgressIP } from '../../../../core/events/fact.ts';
import { same } from '../../../../core/json.ts';
import { compile, isDefaultSelector, isSelectorHidden } from '../../../../core/selector.ts';
import { rolesOf } from '../../../../core/ways.ts';
import { recordLater, recordPending } from '../../events/recorder.ts';
import { addTo } from '../../state/counters.ts';
import { hasItem } from './items.ts';
import { egressIPOf, type EgressIPState, forgetEgressIP, setItems } from './state.ts';
import type { DesiredEgressIP, EgressIPTarget } from './target.ts';
import { type EgressIPDecided, pendingEventsOf } from './transitions.ts';

export function applyToEgressIPs(state: EgressIPState, stored: StoredEvent): void {
  const { event } = stored;
  switch (event.kind) {
    case 'EgressIPObserved':
      return observeEgressIP(state, event.egressIP);
    case 'PlatformObserved':
      // The fact may be from before the way was changed.
      return observeMarking(
        state,
        rolesOf(event.beside).marks === 'sluice' && state.way.marks === 'sluice',
      );
    case 'EgressIPDeleted':
      return deleteEgressIP(state, egressIPOf(state, event.name));
    case 'EgressIPDecided':
      return decideEgressIP(state, stored, event);
    case 'EgressIPForgotten': {
      const egressIP = egressIPOf(state, event.name);
      setDesired(state, egressIP, undefined);
      egressIP.pendingEvents = [];
      return forgetEgressIP(state, egressIP);
    }
    case 'EgressIPPublished': {
      const isPlain = event.failure === '' && event.conflictingWriter === '' && !event.shadow;
      if (isPlain) state.troubled.delete(event.name);
      else state.troubled.add(event.name);
      // What was recorded or reported before a restart is not repeated.
      const egressIP = egressIPOf(state, event.name);
      if (event.shadow) egressIP.shadowed = stored.causes[0]?.sequence ?? 0;
      if (!egressIP.markAttempts.retry.lived) egressIP.writes.retry.recall(event, stored.atMs);
      return egressIP.recall(event.recordedDecision);
    }
    default:
      return undefined;
  }
}

export function observeCrd(state: EgressIPState, statusSubresource: boolean): void {
  if (state.statusSubresource === statusSubresource) return;
  state.statusSubresource = statusSubresource;
  for (const egressIP of state.egressIPs.values()) state.enqueue(egressIP);
}

function observeMarking(state: EgressIPState, writesMarks: boolean): void {
  if (state.writesMarks === writesMarks) return;
  state.writesMarks = writesMarks;
  for (const egressIP of state.egressIPs.values()) state.enqueue(egressIP);
}

function selectorOf(observed: EgressIP): EgressIPTarget['selector'] {
  if (isSelectorHidden(observed)) return 'hidden';
  const isOwn = observed.selectorSource === undefined && !isDefaultSelector(observed.nodeSelector);
  return isOwn ? 'stored' : 'none';
}

function observeEgressIP(state: EgressIPState, observed: EgressIP): void {
  const egressIP = egressIPOf(state, observed.name);
  const { writes } = egressIP;
  if (egressIP.uid !== observed.uid) {
    if (egressIP.uid !== '') clearRetries(egressIP);
    egressIP.uid = observed.uid;
    writes.content = '';
  }
  if (!same(egressIP.addresses, observed.addresses)) writes.retry.atMs = 0;
  const selector = selectorOf(observed);
  if (selector !== egressIP.selector && egressIP.selector !== 'none') writes.retry.atMs = 0;
  egressIP.selector = selector;
  egressIP.nodeSelector = observed.nodeSelector;
  egressIP.hasInvalidSelector = compile(observed.nodeSelector).problem !== undefined;
  egressIP.addresses = observed.addresses;
  egressIP.placeholders = observed.placeholders ?? 0;
  egressIP.confirm(observed.items, observed.annotations[EGRESSIP_MARK] !== undefined);
  setItems(state, egressIP, observed.items);
  egressIP.conditions = observed.conditions ?? [];
  state.enqueue(egressIP);
  recordPending(state, egressIP);
}

/** What failed was another object of this name. */
function clearRetries({ writes, markAttempts }: EgressIPTarget): void {
  writes.retry.clear();
  markAttempts.retry.clear();
}

function deleteEgressIP(state: EgressIPState, egressIP: EgressIPTarget): void {
  clearRetries(egressIP);
  egressIP.uid = '';
  egressIP.confirm([], false);
  setItems(state, egressIP, []);
  state.enqueue(egressIP);
  forgetEgressIP(state, egressIP);
}

function decideEgressIP(
  state: EgressIPState,
  { sequence, atMs }: StoredEvent,
  decision: EgressIPDecided,
): void {
  const { uid, placements, mark, cloud, refusals, followed = false } = decision;
  const egressIP = egressIPOf(state, decision.name);
  const items = placements.map(({ address, node }) => ({ egressIP: address, node }));
  const events = pendingEventsOf(egressIP, decision, items);
  setDesired(state, egressIP, { sequence, atMs, uid, items, mark, cloud, refusals, followed });
  state.retryEarly(egressIP.writes.retry);
  state.enqueue(egressIP);
  // The controller that assigns also records the Events.
  if (followed || egressIP.recordedDecision === sequence) return;
  recordLater(state, egressIP, { decision: sequence, serial: '', atMs, uid, events });
  if (events.length > 0 || decision.kubeEvents.length === 0) return;
  // The log must have it, too: after a restart these events would look true.
  egressIP.recordedDecision = sequence;
  state.events.push(egressIP.published({ decision: sequence }, 'no event: no address has moved'));
}

/** Like upstream, an address that must leave its node is counted once, for whatever reason. */
function setDesired(
  { egressIPCounters: counters }: EgressIPState,
  egressIP: EgressIPTarget,
  after: DesiredEgressIP | undefined,
): void {
  const before = egressIP.desired;
  const [old, current] = [before?.items ?? [], after?.items ?? []];
  egressIP.desired = after;
  counters.placed += current.length - old.length;
  counters.moved += old.filter((item) => !hasItem(current, item)).length;
  const refused = (desired: DesiredEgressIP | undefined, by: number): void => {
    for (const { reason } of desired?.refusals ?? [])
      if (reason !== 'DuplicateAddress') addTo(counters.unassigned, reason, by);
  };
  refused(before, -1);
  refused(after, 1);
}
