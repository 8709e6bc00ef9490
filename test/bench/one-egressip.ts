/** The CPU time for one EgressIP among very many nodes, without servers. */
import assert from 'node:assert/strict';
import { explain } from '../../analysis/why.ts';
import { IP, onProduction } from '../cli/explained.ts';
import * as cli from '../cli/scene.ts';
import { egressIP, where } from '../facts.ts';
import { Bench } from '../services/assigner/bench.ts';
import { addresses, nodesOfTwoNetworks } from '../services/assigner/two-networks.ts';
import { range } from './measure.ts';
import type { Row } from './row.ts';

export async function benchOneEgressIP(): Promise<readonly Row[]> {
  return [
    { name: 'placing 500 addresses on 5000 nodes', value: placing(), unit: 'ms CPU', limit: 2_000 },
    { name: 'a remedy for each of 1000 nodes', value: explaining(), unit: 'ms CPU', limit: 5_000 },
  ];
}

function placing(): number {
  const bench = new Bench();
  bench.observe(nodesOfTwoNetworks(5_000));
  const ms = cpuMsOf(() =>
    bench.observe([egressIP('big', addresses(500), { nodeSelector: where({}) })]),
  );
  assert.equal(Object.keys(bench.placements('big')).length, 500);
  return ms;
}

/** Trying each remedy in the whole cluster would take twice the limit. */
function explaining(): number {
  const nodes = range(1_000).map((index) => cli.seen(cli.node(`worker-${index}`, 7)));
  const web = cli.egressIP('web', [IP], onProduction);
  const { snapshot } = new cli.Scene().see(cli.synced(), ...nodes, web);
  return cpuMsOf(() => assert.equal(explain(snapshot, 'web', IP).remedies.length, 1_000));
}

function cpuMsOf(work: () => unknown): number {
  const before = process.cpuUsage();
  work();
  return process.cpuUsage(before).user / 1_000;
}
