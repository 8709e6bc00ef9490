/** The requests that record a Kubernetes Event (events.k8s.io/v1) on its object. */
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import { EVENTS, kinds } from '../../../core/kinds.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import { printable } from '../../../core/sentences.ts';
import { createRequest, mergePatch } from '../reconcile/requests.ts';
import type { Entry } from '../state/event-history.ts';
import type { EventSubject, PendingEvents } from '../state/event-subject.ts';

/** `note` may have 1,024 bytes, a name 253 characters. */
const NOTE = 1024;
const NAME = 253;

/**
 * The name follows from the object, the time and the sequence of the decision (two may be of the
 * same millisecond) and the place of the Event in it: what was recorded before a crash is refused
 * as AlreadyExists and not recorded twice.
 */
export function eventName(
  subject: EventSubject,
  { atMs, decision, serial }: PendingEvents,
  index: number,
): string {
  const place = [atMs.toString(16), serial || decision.toString(16), index.toString(16)];
  const suffix = `.${place.join('.')}`;
  return `${subject.name.slice(0, NAME - suffix.length)}${suffix}`;
}

/** Creates the Event, or counts it up as a series; the count is absolute, so twice does no harm. */
export function eventRequest(subject: EventSubject, entry: Entry, atMs: number): KubeRequest {
  if (entry.kind === 'New') return creation(subject, entry.event, entry.kubeEvent, atMs);
  const { event, count, lastMs } = entry;
  const series = { count, lastObservedTime: microTime(lastMs) };
  return mergePatch(`${EVENTS}/${encodeURIComponent(event)}`, { series });
}

function creation(
  subject: EventSubject,
  name: string,
  kubeEvent: KubeEvent,
  atMs: number,
): KubeRequest {
  const { reason, type } = kubeEvent;
  const { action, ...regarding } = subject.regarding;
  return createRequest(EVENTS, {
    apiVersion: kinds.Event.apiVersion,
    kind: 'Event',
    metadata: { name, namespace: kinds.Event.namespace },
    eventTime: microTime(atMs),
    reportingController: 'sluice.dev/publisher',
    reportingInstance: 'sluice-publisher',
    action,
    reason,
    type,
    note: cut(printable(kubeEvent.note)),
    regarding: { ...regarding, name: subject.name, uid: subject.uid },
  });
}

/** At most 1,024 bytes, never through the middle of a character. */
function cut(note: string): string {
  if (new TextEncoder().encode(note).length <= NOTE) return note;
  let text = note.slice(0, NOTE - 3);
  while (new TextEncoder().encode(text).length > NOTE - 3) text = text.slice(0, -1);
  return `${text.replace(/[\ud800-\udbff]$/, '')}…`;
}

function microTime(atMs: number): string {
  return new Date(atMs).toISOString().replace('Z', '000Z');
}
