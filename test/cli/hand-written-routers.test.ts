/** Routers of hand-written BGP follow the rule of Sluice's own, in each command. */
import assert from 'node:assert/strict';
import { HOSTNAME } from '../../core/annotations.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { advertisementsSpec, layer3, putNetwork } from '../services/bgp/networks.ts';
import { changeNode, MINUTE } from '../services/bgp/routed.ts';
import { drained, headroomOf, planned } from './router-answers.ts';
import { setDrain } from './router-sites.ts';

const LAYER2 = { topology: 'Layer2', layer2: { role: 'Primary', subnets: ['10.60.0.0/16'] } };

async function routedByHand(letters: string, network: object = LAYER2) {
  const bench = BgpBench.withNodes(letters);
  for (const name of bench.nodes.keys()) bench.label(name, HOSTNAME, name);
  const neighbors = [{ address: '192.0.2.254', asn: 65_000, disableMP: true }];
  const spec = JSON.stringify({ bgp: { routers: [{ asn: 65_001, neighbors }] } });
  bench.put('FRRConfiguration', 'leaf', { spec });
  putNetwork(bench, 'gold', network, { export: 'yes' });
  bench.put('RouteAdvertisements', 'legacy', { spec: advertisementsSpec({ export: 'yes' }, {}) });
  await bench.rest();
  await bench.pass(5 * MINUTE);
  return bench;
}

/** Whether `status`, `plan --lose` and `drain` let worker-a go. */
async function verdicts(bench: BgpBench) {
  await bench.rest();
  const status = (await headroomOf(bench))('node/worker-a');
  const plan = await planned(bench, ['--lose', 'worker-a']);
  const drain = await drained(bench, ['worker-a']);
  return [status, plan, drain].map(({ isSafe }) => isSafe);
}

const [ALL, NONE] = [true, false].map((isSafe) => [isSafe, isSafe, isSafe]);

describe('a router of hand-written BGP', () => {
  it('can go beside a working one', async () => {
    assert.deepEqual(await verdicts(await routedByHand('ab')), ALL);
  });

  it('cannot go as the only one', async () => {
    assert.deepEqual(await verdicts(await routedByHand('a')), NONE);
  });

  it('cannot go beside a drained one, which keeps its routes only until it reboots', async () => {
    assert.deepEqual(await verdicts(setDrain(await routedByHand('ab'), 'worker-b', true)), NONE);
  });

  it('cannot go beside one that is down', async () => {
    const bench = changeNode(await routedByHand('ab'), 'worker-b', { ready: false });
    assert.deepEqual(await verdicts(bench), NONE);
  });

  it('cannot go beside one that loads no configuration', async () => {
    const bench = await routedByHand('ab');
    bench.mistypedNodes.add('worker-b');
    assert.deepEqual(await verdicts(bench), NONE);
  });

  it('can go if a Layer3 network is active only there, and another router is idle', async () => {
    const bench = await routedByHand('ab', layer3('10.150.0.0/16'));
    bench.ovnStopped = true;
    for (const { object, name } of [...bench.objects.values()])
      if (object === 'FRRConfiguration' && name.endsWith('worker-b')) bench.remove(object, name);
    assert.deepEqual(await verdicts(bench), ALL);
  });
});
