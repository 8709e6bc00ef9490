/** A routed network with two neighbors in each rack, for tests that choose their own steps. */
import assert from 'node:assert/strict';
import { FRR_CONFIGURATIONS } from '../../../core/kinds.ts';
import type { Condition } from '../../../dev/emulators/ovnk/objects.ts';
import { playGlobals } from '../globals.ts';
import { FIRST_ROLLOUT_SEED, planOf, type Shape } from '../plan.ts';
import { neighborsOf } from '../routing/objects.ts';
import { configOf, statusOf } from '../routing/truth.ts';
import { Simulation } from '../simulation.ts';
import type { Settings } from './settings.ts';
import { administratorOf, isCurrent, nextHopsAt } from './truth.ts';

/** These are the neighbors of the first rack, which has n1 and n4. The second has n2 and n5. */
export const [FIRST = '', SECOND = ''] = neighborsOf('a');

export type Racks = Awaited<ReturnType<typeof routedRacks>>;

export async function routedRacks(
  routers: readonly string[],
  routing: Shape['routing'] = 'named',
  { waits = {}, bfd = false }: { waits?: Shape['waits']; bfd?: boolean } = {},
) {
  const usual = planOf(FIRST_ROLLOUT_SEED + 3);
  const plain = { probing: 'grpc', hasLayer3: false, hasIPv6: false } as const;
  const shape = { ...usual.shape, ...plain, routers, routing, waits };
  playGlobals();
  const state = new Simulation({ ...usual, shape, steps: [] }, [], () => {});
  const administrator = administratorOf(state);
  const external = state.external ?? assert.fail();
  const zones = administrator.settings.zones.map((zone) => ({
    ...zone,
    neighbors: neighborsOf(zone.name.slice(-1)),
  }));
  const correct = { ...administrator.settings, zones, bfd };
  administrator.settings = correct;
  state.begin();
  for (const name of routers) state.ports.setReachable(name, true);
  await state.run(420_000);
  const applied = (): Condition =>
    statusOf(configOf(state)).conditions.find(
      ({ type }: Condition) => type === 'FRRConfigurationApplied',
    );
  return {
    state,
    external,
    fleet: administrator.fleet,
    zones,
    applied,
    /** Applies the first config with this change. No change is an undo. */
    edit: (change: Partial<Settings> = {}) => administrator.apply({ ...correct, ...change }),
    hops: (neighbor: string) => [...nextHopsAt(state, neighbor)].toSorted().join(),
    pass: (minutes: number) => state.run(minutes * 60_000),
    /** Lets the minutes pass, and counts the seconds in which a neighbor had too few routes. */
    async outageSeconds(minutes: number, neighbors = [FIRST, SECOND], needed = 1) {
      let seconds = 0;
      for (let step = 0; step < minutes * 60; step++) {
        await state.run(1_000);
        if (neighbors.some((one) => nextHopsAt(state, one).size < needed)) seconds++;
      }
      return seconds;
    },
    assertFinished() {
      assert.equal(applied().reason, 'Applied', applied().message);
      assert.ok(administrator.routers.every((node) => isCurrent(state, node)));
      assert.doesNotMatch(JSON.stringify(state.server.list(FRR_CONFIGURATIONS)), /turn\.|-next-/);
      assert.deepEqual([external.denials, state.failure], [[], undefined]);
    },
  };
}
