/**
 * OVN-Kubernetes can miss a change of a network. A changed label of an FRRConfiguration makes it go
 * through all RouteAdvertisements again (rule B17).
 */
import { ADVERTISED, RESYNC } from '../../../core/annotations.ts';
import { decidedOn } from '../../../core/routing/ownership.ts';
import type { PendingTimes } from '../state/condition.ts';
import type { State } from '../state/state.ts';
import type { DesiredObject } from '../state/object.ts';

const WAIT = 'routes';
/** Another pass is asked for when a wait has lasted this long, and never after the last time. */
const PASSES_MS: readonly number[] = [5_000, 15_000, 40_000];
const GIVE_UP_MS = 60_000;

/** Notes that the routes are not as they should be. Returns for how long they have been so. */
export function waitForRoutes(
  state: State,
  pendingTimes: PendingTimes,
): 'briefly' | 'after two passes' | 'too long' {
  const sinceMs = pendingTimes.sinceMs(WAIT);
  const ahead = PASSES_MS.filter((ms) => sinceMs + ms > state.nowMs);
  for (const ms of ahead) state.remind(sinceMs + ms);
  if (pendingTimes.isOver(WAIT, GIVE_UP_MS)) return 'too long';
  return ahead.length > 1 ? 'briefly' : 'after two passes';
}

/** Gives the first advertised FRRConfiguration the time of the latest pass that is due. */
export function withPass(state: State, all: readonly DesiredObject[]): readonly DesiredObject[] {
  const dueMs = [...state.configsDecided.values(), ...state.routingsDecided.values()]
    .flatMap(({ pendingTimes = [] }) => pendingTimes.filter(({ on }) => on === WAIT))
    .flatMap(({ sinceMs }) => PASSES_MS.map((ms) => sinceMs + ms))
    .reduce((latest, atMs) => (atMs <= state.nowMs ? Math.max(latest, atMs) : latest), 0);
  const isSource = ({ object, desired, uid }: DesiredObject): boolean =>
    object === 'FRRConfiguration' && desired === 'present' && uid !== '';
  const first = all.find((one) => isSource(one) && one.labels[ADVERTISED] === 'true');
  return all.map((one) => {
    // The end of a wait changes nothing, and never turns the time back.
    const before = Number(decidedOn(state, one.object, one.name)?.labels[RESYNC] ?? 0);
    const seconds = Math.max(before, one === first ? Math.floor(dueMs / 1_000) : 0);
    if (!isSource(one) || seconds === 0) return one;
    return { ...one, labels: { ...one.labels, [RESYNC]: String(seconds) } };
  });
}
