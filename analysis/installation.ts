/** Sluice's own pods, and in words which losses would stop it. */
import type { InstallationPod } from '../core/events/fact.ts';
import { list } from '../core/sentences.ts';
import { needed, type Stop } from '../services/assigner/headroom/stops.ts';
import type { Snapshot } from './snapshot.ts';

export {
  type Stop,
  stoppedWithout,
  stopsOf,
} from '../services/assigner/headroom/stops.ts';

/** Empty = the watcher does not report them. */
export function podsOf(snapshot: Snapshot): readonly InstallationPod[] {
  const event = snapshot.latest('watcher', 'installation', 'cluster')?.event;
  return event?.kind === 'InstallationObserved' ? event.pods : [];
}

/** `every watcher, the majority of NATS`. */
export const stoppedText = (components: readonly string[]): string =>
  needed
    .filter((one) => components.includes(one))
    .map((one) => (one === 'nats' ? 'the majority of NATS' : `every ${one}`))
    .join(', ');

/** `Sluice itself stops without worker-1 (every watcher), zone a (the majority of NATS)`. */
export function stopsText(stops: readonly Stop[]): string {
  const each = stops.map(({ lost, components }) => {
    return `${lost.replace('node/', '').replace('/', ' ')} (${stoppedText(components)})`;
  });
  return `Sluice itself stops without ${stops.length > 1 ? 'any of ' : ''}${list(each)}`;
}
