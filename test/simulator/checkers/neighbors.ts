/**
 * At any time, by its own table: a neighbor that had two working routers keeps a route. In a cloud
 * all endpoints feed one table, which `last-path.ts` judges.
 */
import type { Checker } from '../checker.ts';
import { administratorOf, establishedIn, nextHopsAt } from '../rollouts/truth.ts';
import { zoneOf } from '../routing/objects.ts';
import type { Simulation } from '../simulation.ts';
import { hasPathJustFailed } from './last-path.ts';

const NAME = 'anytime-neighbor-keeps-route';

interface Table {
  readonly hasRoute: boolean;
  /** These routers were next hops, and have not failed since. */
  readonly routers: readonly string[];
}

export function neighborsKeepRoutes(): Checker {
  let tables: ReadonlyMap<string, Table> = new Map();
  return {
    name: NAME,
    onSessions: (state) => {
      if (state.shape.routing !== 'named') return;
      const { intendedNeighbors } = administratorOf(state);
      const before = tables;
      tables = new Map(intendedNeighbors.map((one) => [one, judge(state, one, before.get(one))]));
    },
  };
}

function judge(state: Simulation, neighbor: string, before: Table | undefined): Table {
  const { routers: selected, dead, cut } = administratorOf(state);
  const hops = nextHopsAt(state, neighbor);
  const routers = selected
    .filter((node) => hops.has(node) || before?.routers.includes(node))
    .filter((node) => !dead.has(node) && !cut.includes(node) && !cut.includes(neighbor));
  if (before?.hasRoute && hops.size === 0 && isWithdrawnInVain(state, neighbor))
    state.fail(NAME, `a drain has taken the last route of ${neighbor}`);
  const isOwed = routers.length > 1;
  if (isOwed && hops.size === 1) state.sometimes('a neighbor kept one of two routes');
  if (isOwed && hops.size === 0 && before?.hasRoute && !hasPathJustFailed(state))
    state.fail(NAME, `${neighbor} has no route, although it had ${routers.join(' and ')}`);
  return { hasRoute: hops.size > 0, routers };
}

/** Only drained routers have a session with the neighbor, which also has another router. */
function isWithdrawnInVain(state: Simulation, neighbor: string): boolean {
  const { routers, drained, settings } = administratorOf(state);
  const zone = settings.zones.find(({ neighbors }) => neighbors.includes(neighbor));
  const hasSeveral = routers.filter((node) => zoneOf(node) === zone?.name).length > 1;
  const sessions = establishedIn(state).filter(({ peer }) => peer === neighbor);
  const isWithdrawn = sessions.length > 0 && sessions.every(({ node }) => drained.has(node));
  return hasSeveral && isWithdrawn && !hasPathJustFailed(state);
}
