/** What the commands say about routers that a rollout or a drain has taken out. */
import assert from 'node:assert/strict';
import { forecastOf } from '../../analysis/plan.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { status } from '../../cli/status/status.ts';
import { why } from '../../cli/why/why.ts';
import type { BgpConfig } from '../../core/events/bgp.ts';
import type { BgpBench } from '../services/bgp/bench.ts';
import { givenRouting } from '../services/bgp/givens.ts';
import {
  changeNode,
  configIn,
  edit,
  MINUTE,
  nextHops,
  routed,
  silence,
} from '../services/bgp/routed.ts';
import { logOf, screenAt } from './stage.ts';

const settings = { excluded: undefined };

async function statusOf({ log, nowMs }: BgpBench): Promise<string> {
  const screen = screenAt(nowMs);
  const ask = { output: 'table', watch: false, headers: true, settings, place: 'here' } as const;
  await status(logOf(log), ask, screen);
  return screen.text();
}

function planOf({ log, nowMs }: BgpBench, config: BgpConfig): string {
  const change = { kind: 'BgpConfigObserved', config: { ...config, generation: 9 } } as const;
  const { problems } = forecastOf(new Snapshot(settings, log), [change], nowMs, true);
  return problems.map(({ kind, cause }) => `${kind.severity}: ${cause}`).join('\n');
}

type Typo = (config: BgpConfig) => Partial<BgpConfig>;

const inLocalASN: Typo = () => ({ localASN: 65010 });
const inRemoteASN: Typo = ({ zones }) => ({
  zones: zones.map((zone) => ({
    ...zone,
    neighbors: zone.neighbors.map((neighbor) => ({ ...neighbor, remoteASN: 64215 })),
  })),
});

/** The neighbors refuse the first router that gets the typo. */
async function stoppedBy(typo: Typo): Promise<{ cluster: BgpBench; previous: BgpConfig }> {
  const cluster = await routed('ab');
  const previous = configIn(cluster);
  cluster.reportsDelayed = true;
  await edit(cluster, typo(previous));
  silence(cluster, 0);
  cluster.reportsDelayed = false;
  await cluster.rest();
  await cluster.pass(5 * MINUTE);
  assert.equal(nextHops(cluster), 'b');
  return { cluster, previous };
}

describe('a rollout that a typo has stopped', () => {
  it('shows each session with the ASN that its node uses', async () => {
    const text = await statusOf((await stoppedBy(inRemoteASN)).cluster);
    assert.match(text, /worker-a +\S+ +64215 +Active/);
    assert.match(text, /worker-b +\S+ +64512 +Established/);
  });

  for (const [field, typo] of Object.entries({ localASN: inLocalASN, remoteASN: inRemoteASN }))
    it(`has a plan without a warning for the undo of ${field}, which costs no route`, async () => {
      const { cluster, previous } = await stoppedBy(typo);
      assert.equal(planOf(cluster, configIn(cluster)), '');
      assert.equal(planOf(cluster, previous), '');
      cluster.config({ ...previous, generation: 9 }).silentPeers.clear();
      for (let step = 0; step < 30; step++) {
        cluster.decide();
        if (!(await cluster.react())) cluster.nowMs += 20_000;
        assert.match(nextHops(cluster), /b/);
      }
      assert.equal(nextHops(cluster), 'ab');
    });

  it('makes why warn about the Layer2 pods of the router', async () => {
    const { log, nowMs } = (await stoppedBy(inRemoteASN)).cluster;
    const screen = screenAt(nowMs);
    const ask = { settings, address: undefined, output: 'text', all: false } as const;
    assert.equal(await why(logOf(log), { ...ask, target: '10.100.0.9' }, screen), 0);
    assert.match(screen.text(), /Warning: .*worker-a.* lose the clients that only BGP reaches/);
  });
});

describe('the plan of an edit that restarts sessions', () => {
  it('warns about the Layer2 pods of the routers', async () => {
    const cluster = await routed('ab');
    const text = planOf(cluster, { ...configIn(cluster), holdTime: '9s' });
    assert.match(text, /^warning: .* Layer2 pods lose the clients that only BGP reaches.*$/);
  });
});

describe('the tables of sluice status', () => {
  it('mark a drained router, and one that keeps its routes as the last', async () => {
    const cluster = await routed('ab');
    for (const node of ['worker-a', 'worker-b'])
      await changeNode(cluster, node, { drainReason: 'annotation' }).rest();
    assert.equal(nextHops(cluster), 'b');
    const text = await statusOf(cluster);
    assert.match(text, /worker-a .* Established \(drained\)/);
    assert.match(text, /worker-b .* Established \(drained, last router\)/);
  });

  it('show the subnets of a referenced network', async () => {
    const cluster = await routed('a');
    const spec = JSON.stringify({ network: { layer2: { subnets: ['10.77.0.0/20'] } } });
    cluster.put('ClusterUserDefinedNetwork', 'vms', { spec });
    await cluster.routing(givenRouting('lent', { networkRef: 'vms', subnets: [] })).rest();
    assert.match(await statusOf(cluster), /^lent +vms +10\.77\.0\.0\/20 /m);
  });
});
