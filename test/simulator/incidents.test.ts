/** A property test: the incidents in a simulation's log have the moves of its cluster. */
import assert from 'node:assert/strict';
import { incidentsOf } from '../../analysis/incidents.ts';
import { canonicalAddress } from '../../core/address.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { seeds, TIMEOUT_MS } from '../seeds.ts';
import type { Change } from './api-server.ts';
import * as plans from './plan.ts';
import { simulate } from './simulate.ts';
import type { Simulation } from './simulation.ts';
import { pastOf, readEgressIP } from './truth.ts';
import { workloadSteps } from './workload.ts';

/** Other faults lose events of the log, or let a status change twice while the watcher is away. */
function keptSteps({ shape, steps }: plans.Plan) {
  const faults = shape.beside === undefined ? ['process terminated', 'log away'] : [];
  return steps.filter(({ kind }) => [...workloadSteps, ...faults].includes(kind));
}

/** The write for a removal from the spec can land after that edit has been undone. */
const WRITE_MS = 1_000;

/** An address that stays in its spec, and that the status no longer has on a node. */
function departuresIn({ server, scheduler }: Simulation, change: Change) {
  const { collection, type, before, object } = change;
  if (collection !== EGRESSIPS || type !== 'MODIFIED' || before === undefined) return [];
  const { name, wanted, items } = readEgressIP(object);
  const past = pastOf(server.history, EGRESSIPS, name, scheduler.nowMs - WRITE_MS);
  const versions = past.flatMap((was) => was.object ?? []).map(readEgressIP);
  const wasRemoved = (address: string) =>
    versions.some(
      (was) =>
        was.items.some(({ egressIP }) => canonicalAddress(egressIP) === address) &&
        !was.wanted.map(canonicalAddress).includes(address),
    );
  const placed = items.map(({ egressIP, node }) => `${canonicalAddress(egressIP)} ${node}`);
  return readEgressIP(before)
    .items.map(({ egressIP, node }) => ({ address: canonicalAddress(egressIP), node }))
    .filter(({ address }) => wanted.map(canonicalAddress).includes(address) && !wasRemoved(address))
    .filter(({ address, node }) => !placed.includes(`${address} ${node}`))
    .map(({ address, node }) => `${name} ${address} from ${node}`);
}

async function departuresOf(seed: number) {
  const inCluster: string[] = [];
  let simulation: Simulation | undefined;
  const onChange = (state: Simulation, change: Change) => {
    simulation = state;
    inCluster.push(...departuresIn(state, change));
  };
  const plan = plans.planOf(seed);
  const steps = keptSteps(plan);
  await simulate({ ...plan, shares: [], steps }, undefined, [{ name: 'incidents', onChange }]);
  const inIncidents = incidentsOf(simulation?.log.history ?? [])
    .flatMap(({ addresses }) => addresses)
    .filter(({ state }) => state !== 'Waiting')
    .map(({ egressIP, address, from }) => `${egressIP} ${address} from ${from}`);
  return { inCluster: inCluster.sort(), inIncidents: inIncidents.sort() };
}

describe('each move and each lost address is in exactly one incident', () => {
  const firstSeeds = {
    'where Sluice assigns, also on a cloud': 1,
    'in assist and pools': plans.FIRST_BESIDE_SEED,
    'with many drains': plans.FIRST_DRAIN_SEED,
  };
  for (const [where, first] of Object.entries(firstSeeds))
    it(where, async function () {
      const count = seeds(40, 8);
      this.timeout(TIMEOUT_MS + count * 10_000);
      let departures = 0;
      for (let seed = first; seed < first + count; seed++) {
        const { inCluster, inIncidents } = await departuresOf(seed);
        assert.deepEqual(inIncidents, inCluster, `seed ${seed}`);
        departures += inCluster.length;
      }
      assert.ok(departures > 0, 'no address has left a node');
    });
});
