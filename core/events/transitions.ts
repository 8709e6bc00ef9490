/** The Kubernetes Events that say where an address is, worded alike by assigner and publisher. */
import type { Transition } from './decision.ts';
import type { KubeEvent } from './kube-event.ts';
import { brief } from '../sentences.ts';

/** Whether the Event is about a transition: `Assigned`, `Moved` or `Released`. */
export const isTransitionEvent = ({ reason }: KubeEvent): boolean =>
  reason === 'Assigned' || reason === 'Moved' || reason === 'Released';

export function transitionEvent({ address, from, to, because }: Transition): KubeEvent {
  const type = 'Normal';
  if (from === '') return { reason: 'Assigned', type, note: `${address} is on ${to}` };
  const why = because === '' ? '' : `: ${because}`;
  if (to === '') return { reason: 'Released', type, note: `${address} left ${from}${why}` };
  return { reason: 'Moved', type, note: `${address} moved from ${from} to ${to}${why}` };
}

/** More Events of one reason than this become one, so that hundreds of addresses have a few. */
const MOST = 5;

export function summarize(kubeEvents: readonly KubeEvent[]): readonly KubeEvent[] {
  if (kubeEvents.length <= MOST) return kubeEvents;
  return [...Map.groupBy(kubeEvents, ({ reason }) => reason)].flatMap(([reason, group]) => {
    if (group.length <= MOST) return group;
    const notes = group.map(({ note }) => note);
    return [{ reason, type: group[0]?.type ?? 'Normal', note: brief(notes, 3) }];
  });
}
