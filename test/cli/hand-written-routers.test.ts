/** Routers of hand-written BGP follow the rule of Sluice's own, in each command. */
import assert from 'node:assert/strict';
import { HOSTNAME, MANAGED_BY } from '../../core/annotations.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { advertisementsSpec, layer3, putNetwork } from '../services/bgp/networks.ts';
import { allSessions } from '../services/bgp/ovnk.ts';
import { changeNode, MINUTE } from '../services/bgp/routed.ts';
import { ask } from './direct/ask.ts';
import { drained, headroomOf, planned } from './router-answers.ts';
import { benchOf, setDrain } from './router-sites.ts';
import { node } from './scene.ts';
import { logOf } from './stage.ts';

const LAYER2 = { topology: 'Layer2', layer2: { role: 'Primary', subnets: ['10.60.0.0/16'] } };

function leafSpec(matchLabels = {}, addresses = ['192.0.2.254']) {
  const neighbors = addresses.map((address) => ({ address, asn: 65_000, disableMP: true }));
  const routers = [{ asn: 65_001, neighbors }];
  return JSON.stringify({ nodeSelector: { matchLabels }, bgp: { routers } });
}

async function routedByHand(letters: string, network: object = LAYER2) {
  const bench = BgpBench.withNodes(letters);
  for (const name of bench.nodes.keys()) bench.label(name, HOSTNAME, name);
  bench.put('FRRConfiguration', 'leaf', { spec: leafSpec() });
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

  it('passes `sluice nodes` only while it has its sessions', async () => {
    const bench = await routedByHand('ab');
    const code = async () => {
      await bench.rest();
      await bench.pass(3 * MINUTE);
      const { log, nowMs } = bench;
      return (await ask(['nodes', 'worker-a'], { log: logOf(log), nowMs })).code;
    };
    assert.equal(await code(), 0);
    bench.pod('worker-a', false);
    assert.equal(await code(), 1);
    bench.pod('worker-a', true);
    assert.equal(await code(), 0);
    bench.silentPeers.add('192.0.2.254');
    assert.equal(await code(), 1);
  });

  it('shows in `sluice nodes` why it must not reboot in its drain', async () => {
    const bench = await routedByHand('a');
    changeNode(bench, 'worker-a', { annotations: node('worker-a', 1).annotations });
    setDrain(bench, 'worker-a', true);
    const { code, out } = await ask(['nodes', 'worker-a'], { log: logOf(bench.log) });
    assert.match(out, /^worker-a .* keeps its BGP routes, because no other/m);
    assert.equal(code, 1);
  });

  it('has no established session in `sluice nodes` if frr-k8s reports none', async () => {
    const bench = await routedByHand('ab');
    bench.observe({ kind: 'KindObserved', plural: 'bgpsessionstates', served: false });
    const { log, nowMs } = bench;
    const { code, out } = await ask(['nodes', 'worker-a'], { log: logOf(log), nowMs });
    assert.match(out, /^worker-a .* not reported /m);
    assert.equal(code, 0);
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

  for (const [title, neighbors, expected] of [
    ['can go beside an idle router of the same rack', undefined, ALL],
    ['can go beside an idle router of another rack', ['192.0.2.253'], ALL],
    ['cannot go beside an idle node without a neighbor', [], NONE],
    ['cannot go beside an idle router of the other family', ['2001:db8::1'], NONE],
  ] as const)
    it(`with a Layer3 network that is active only there ${title}`, async () => {
      const bench = await routedByHand('ab', layer3('10.150.0.0/16'));
      if (neighbors !== undefined) {
        const spec = leafSpec({ [HOSTNAME]: 'worker-b' }, [...neighbors]);
        bench.put('FRRConfiguration', 'leaf', { spec: leafSpec({ [HOSTNAME]: 'worker-a' }) });
        bench.put('FRRConfiguration', 'other', { spec });
        await bench.rest();
        await bench.pass(5 * MINUTE);
      }
      bench.ovnStopped = true;
      for (const { object, name } of [...bench.objects.values()])
        if (object === 'FRRConfiguration' && name.endsWith('worker-b')) bench.remove(object, name);
      assert.deepEqual(await verdicts(bench), expected);
    });
});

describe("Sluice's routers, with only a hand-written RouteAdvertisements", () => {
  async function routedOver(...routers: string[]) {
    const bench = await benchOf({
      cloud: '',
      routers: new Map(routers.map((name) => [name, 'well'])),
      racks: new Map([['a', ['10.0.1.1']]]),
      subnets: [],
      hasLayer3: false,
      hasTypo: false,
    });
    const matchExpressions = [
      { key: MANAGED_BY, operator: 'Exists' },
      { key: 'sluice.dev/drained', operator: 'NotIn', values: ['true'] },
    ];
    const spec = advertisementsSpec({ export: 'yes' }, { matchExpressions });
    putNetwork(bench, 'gold', LAYER2, { export: 'yes' });
    bench.put('RouteAdvertisements', 'legacy', { spec });
    return bench;
  }

  /** The routers from which the neighbor has the network, once all is done. */
  async function nextHops(bench: BgpBench) {
    await bench.rest();
    await bench.pass(5 * MINUTE);
    return allSessions(bench)
      .filter((session) => bench.works(session) && bench.nodes.get(session.node)?.ready)
      .filter(({ prefixes }) => prefixes.length > 0)
      .map(({ node }) => node);
  }

  for (const routers of [['r1-a'], ['r1-a', 'r2-a']])
    it(`keep the last route when ${routers.length} of them are drained`, async () => {
      const bench = await routedOver(...routers);
      assert.deepEqual(await nextHops(bench), routers);
      for (const partner of routers.slice(1)) await nextHops(setDrain(bench, partner, true));
      assert.equal((await drained(bench, ['r1-a'])).isSafe, false);
      assert.deepEqual(await nextHops(bench), ['r1-a']);
    });

  it('step in for a partner that dies', async () => {
    const bench = await routedOver('r1-a', 'r2-a');
    assert.deepEqual(await nextHops(setDrain(bench, 'r1-a', true)), ['r2-a']);
    assert.deepEqual(await nextHops(changeNode(bench, 'r2-a', { ready: false })), ['r1-a']);
  });
});
