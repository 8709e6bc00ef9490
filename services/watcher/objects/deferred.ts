/**
 * An object of BGP routing may have a twin in the other API. So until both are listed, nothing is
 * reported from which bgp or aws-sync would conclude that nobody wants a session or a network.
 */
import { isResource } from '../../../core/events/apis.ts';
import { property } from '../../../core/json.ts';
import type { State } from '../state.ts';

const areListed = ({ caches }: State): boolean =>
  caches.every(({ kind, listed, missed }) => !isResource(kind.topic) || listed || missed > 0);

/** Deletions, and the first report that a list is complete. */
export function isDeferred(state: State, kind: string, name: string): boolean {
  if ((kind !== 'kind' && !isResource(kind)) || areListed(state)) return false;
  const cache = state.caches.find((one) =>
    kind === 'kind' ? one.kind.plural === name : one.kind.topic === kind,
  );
  if (cache === undefined || !isResource(cache.kind.topic)) return false;
  if (kind === 'kind') return !state.reported.has(`kind/${name}`);
  return property(cache.objects.get(name), 'deleting') !== false;
}

/** They follow the objects of the list that came last. */
export function releaseDeferred(state: State): void {
  if (state.deferred.size === 0 || !areListed(state)) return;
  const isList = (topic: string): boolean => topic.startsWith('kind/');
  const lists = [...state.deferred, ...state.dirty].filter(isList);
  for (const topic of [...state.deferred, ...lists]) {
    state.dirty.delete(topic);
    state.dirty.add(topic);
  }
  state.deferred.clear();
}
