/**
 * Measures how long each neighbor has no route, by its own table. It excuses nothing but a time in
 * which no router of the neighbor could work. `rollouts.weekly.test.ts` has the limits.
 */
import type { Checker } from '../checker.ts';
import { administratorOf, nextHopsAt, nextHopsOf } from '../rollouts/truth.ts';
import { zoneOf } from '../routing/objects.ts';
import { BEGINNING_MS, type Simulation } from '../simulation.ts';

export const lossKinds = {
  one: 'seconds without a route at neighbors with one router',
  several: 'seconds without a route at neighbors with several routers',
  cloud: 'seconds without a route in a cloud',
} as const;

/** A loss without an end counts until this long after the last step. */
const HORIZON_MS: number = 1_200_000;

interface Table {
  readonly neighbor: string;
  readonly kind: string;
  readonly hasRoute: boolean;
  readonly routers: readonly string[];
}

/** The endpoints of a cloud feed one table. */
function tablesOf(state: Simulation): readonly Table[] {
  const { routers, intendedZones, drained } = administratorOf(state);
  if (state.shape.routing !== 'named')
    return [{ neighbor: '', kind: lossKinds.cloud, hasRoute: nextHopsOf(state).size > 0, routers }];
  return intendedZones.flatMap(({ name, neighbors }) => {
    const own = routers.filter((node) => zoneOf(node) === name);
    // Who drains the only router of a neighbor asks for that loss.
    if (own.length === 1 && own.every((node) => drained.has(node))) return [];
    const kind = own.length > 1 ? lossKinds.several : lossKinds.one;
    return neighbors.map((neighbor) => {
      const hasRoute = nextHopsAt(state, neighbor).size > 0;
      return { neighbor, kind, hasRoute, routers: own };
    });
  });
}

export function lostRoutes(): Checker {
  const seconds = new Map<string, number>(Object.values(lossKinds).map((kind) => [kind, 0]));
  /** These neighbors have had a route. */
  let served: ReadonlySet<string> = new Set();
  let lacking: readonly Table[] = [];
  let countedMs = 0;
  const countUntil = ({ plan }: Simulation, nowMs: number): void => {
    const untilMs = Math.min(nowMs, BEGINNING_MS + plan.chaosMs + HORIZON_MS);
    for (const { kind } of lacking)
      seconds.set(kind, (seconds.get(kind) ?? 0) + (untilMs - countedMs) / 1_000);
    countedMs = untilMs;
  };
  return {
    name: 'lost-routes',
    onSessions: (state) => {
      countUntil(state, state.scheduler.nowMs);
      const { dead, cut } = administratorOf(state);
      const works = (node: string): boolean => !dead.has(node) && !cut.includes(node);
      const owed = tablesOf(state).filter((one) => one.hasRoute || served.has(one.neighbor));
      served = new Set(owed.map(({ neighbor }) => neighbor));
      lacking = owed
        .filter(({ hasRoute, neighbor }) => !hasRoute && !cut.includes(neighbor))
        .filter(({ routers }) => routers.some(works));
    },
    measures: (state) => {
      countUntil(state, Infinity);
      return [...seconds].map(([kind, sum]) => [kind, Math.round(sum)]);
    },
  };
}
