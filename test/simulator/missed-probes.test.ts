/** Routers that miss their probes during edits and drains, judged by each neighbor's table. */
import assert from 'node:assert/strict';
import { incidentHistory } from '../../cli/history/incidents.ts';
import { EGRESSIPS, FRR_CONFIGURATIONS, SESSIONS } from '../../core/kinds.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import { planOf } from './plan.ts';
import { FIRST, type Racks, routedRacks, SECOND } from './rollouts/racks.ts';
import { isCurrent } from './rollouts/truth.ts';
import { neighborsOf } from './routing/objects.ts';
import { configOf, configsOf, statusOf } from './routing/truth.ts';
import { remove } from './routing/workload.ts';
import { simulate } from './simulate.ts';

const TWO_RACKS = ['n1', 'n2', 'n4', 'n5'];
const OTHER_RACK = neighborsOf('b');

const editFirstRack = (racks: Racks, change: object, more: object = {}) =>
  racks.edit({ zones: racks.zones.with(0, { ...racks.zones[0]!, ...change }), ...more });

const drain = ({ fleet }: Racks, node: string) =>
  fleet.patch(node, { metadata: { annotations: { 'sluice.dev/drain': 'true' } } });

const mishaps = {
  'a dropout of 2.5 s': ({ fleet }: Racks, node: string) => fleet.dropOut(node, 2_500),
  'a reboot': ({ fleet }: Racks, node: string) => fleet.reboot(node, 90_000),
  'its deletion': ({ fleet }: Racks, node: string) => fleet.delete(node),
  'a firewall that hides it': ({ fleet }: Racks, node: string) => fleet.hide([node]),
};

describe('an edit that has stopped at a router', () => {
  for (const [mishap, hit] of Object.entries(mishaps)) {
    it(`stays stopped through ${mishap}, beside a rack without the edit`, async () => {
      const racks = await routedRacks(TWO_RACKS);
      editFirstRack(racks, { remoteASN: 64_521 });
      await racks.pass(5);
      assert.equal(racks.hops(FIRST), 'n4');
      hit(racks, 'n1');
      assert.equal(await racks.outageSeconds(13), 0);
    });

    it(`stays stopped through ${mishap}, beside a rack that accepts the edit`, async () => {
      const racks = await routedRacks(TWO_RACKS);
      for (const neighbor of OTHER_RACK) racks.external.expectedAsns.set(neighbor, 65_001);
      racks.edit({ localASN: 65_010 });
      while (racks.applied().reason !== 'RolloutStopped') await racks.pass(0.25);
      assert.deepEqual([racks.hops(FIRST), racks.hops(OTHER_RACK[0]!)], ['n1,n4', 'n5']);
      hit(racks, 'n2');
      assert.equal(await racks.outageSeconds(13, [...OTHER_RACK]), 0);
    });
  }
});

describe('a stopped router whose partner dies', () => {
  it('steps in although the status of the config can no longer be written', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    const { server, shape } = racks.state;
    for (const neighbor of [FIRST, SECOND]) racks.external.expectedAsns.set(neighbor, 65_001);
    racks.edit({ localASN: 65_010 });
    await racks.pass(1);
    const refusal = { status: 403, why: 'refused', untilMs: Infinity };
    server.refusal = { collection: configsOf(shape), ...refusal };
    await racks.pass(4);
    racks.fleet.powerOff('n4');
    await racks.pass(1.5);
    assert.equal(racks.hops(FIRST), 'n1');
  });
});

describe('a correct edit of all racks', () => {
  for (const phase of ['Ready', 'Degraded'])
    it(`keeps sessions that the watcher cannot report, if the config was ${phase}`, async () => {
      const racks = await routedRacks(phase === 'Ready' ? ['n1', 'n2'] : ['n1', 'n2', 'n3']);
      for (const neighbor of neighborsOf('c')) racks.external.silentPeers.add(neighbor);
      racks.external.stir();
      await racks.pass(12);
      assert.equal(statusOf(configOf(racks.state)).phase, phase);
      racks.edit({ holdSeconds: 60 });
      while (!racks.applied().message.includes('n2 is Verifying')) await racks.state.run(100);
      racks.state.processes.pause('watcher', 420_000);
      await racks.pass(1);
      assert.equal(await racks.outageSeconds(10, [...OTHER_RACK]), 0);
      assert.ok(isCurrent(racks.state, 'n2'));
    });

  it('goes on in the other rack when its first router dies', async () => {
    const racks = await routedRacks(TWO_RACKS);
    racks.edit({ holdSeconds: 60 });
    while (racks.hops(FIRST).includes('n1')) await racks.state.run(500);
    racks.fleet.powerOff('n1');
    assert.equal(await racks.outageSeconds(20), 0);
    assert.ok(['n2', 'n5'].every((node) => isCurrent(racks.state, node)));
    racks.fleet.powerOn('n1');
    assert.equal(await racks.outageSeconds(6), 0);
    racks.assertFinished();
  });

  it('goes on in the other racks when the only router of one dies in its turn', async () => {
    const racks = await routedRacks([...TWO_RACKS, 'n3']);
    racks.edit({ holdSeconds: 60 });
    while (racks.hops(neighborsOf('c')[0]!) === 'n3') await racks.state.run(500);
    racks.fleet.powerOff('n3');
    await racks.pass(5);
    assert.ok(TWO_RACKS.every((node) => isCurrent(racks.state, node)));
  });
});

describe('a router whose death no other node can confirm', () => {
  const steps = {
    'an edit': (racks: Racks) => racks.edit({ holdSeconds: 60 }),
    'a drain': (racks: Racks) => drain(racks, 'n4'),
  };
  for (const [name, step] of Object.entries(steps))
    it(`does not replace its hidden partner in ${name}`, async () => {
      const racks = await routedRacks(['n1', 'n4']);
      const [dying, hidden] = name === 'an edit' ? ['n4', 'n1'] : ['n1', 'n4'];
      racks.fleet.hide([hidden]);
      await racks.pass(11);
      racks.fleet.powerOff(dying);
      await racks.pass(0.1);
      step(racks);
      for (let second = 0; second < 120; second++) {
        await racks.state.run(1_000);
        assert.ok(racks.hops(FIRST).includes(hidden), `${hidden} has left after ${second} s`);
      }
    });

  it('undoes no finished drain of a router that has no session', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    drain(racks, 'n4');
    await racks.pass(2);
    for (const neighbor of [FIRST, SECOND]) racks.external.cutLinks.add(`n4 ${neighbor}`);
    racks.external.stir();
    await racks.pass(5);
    const objects = () => JSON.stringify(racks.state.server.list(FRR_CONFIGURATIONS));
    const before = objects();
    racks.fleet.hide(['n1', 'n4']);
    await racks.pass(0.5);
    assert.equal(objects(), before);
  });

  it('has no incident from before its death', async () => {
    const { state, fleet, pass } = await routedRacks(['n1', 'n4']);
    fleet.hide(['n1', 'n4']);
    await pass(4);
    const diedMs = state.scheduler.nowMs;
    fleet.powerOff('n4');
    await pass(5);
    const screen = screenAt(state.scheduler.nowMs);
    const ask = { output: 'json', sinceMs: undefined, settings: { excluded: undefined } } as const;
    await incidentHistory(logOf(state.log.history), ask, screen);
    const [{ start }] = JSON.parse(screen.text()).incidents;
    assert.ok(Date.parse(start) >= diedMs, start);
  });

  it('holds no drain for good if a firewall hides all routers at once', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    racks.fleet.hide(['n1', 'n4']);
    await racks.pass(0.1);
    drain(racks, 'n4');
    assert.equal(await racks.outageSeconds(2), 0);
    assert.deepEqual([racks.hops(FIRST), statusOf(configOf(racks.state)).phase], ['n1', 'Ready']);
  });
});

describe('routers that a firewall begins to hide from the watcher', () => hiddenRouters(false));
describe('such routers that are also egress nodes', () => hiddenRouters(true));

function hiddenRouters(areEgressNodes: boolean) {
  const hidden = async (nodes: readonly string[], minutes: number) => {
    const racks = await routedRacks(TWO_RACKS);
    const spec = { egressIPs: ['10.0.0.100'], namespaceSelector: {}, egressNodeSelector: {} };
    if (areEgressNodes) racks.state.server.set(EGRESSIPS, 'web', { spec });
    await racks.pass(0.25);
    racks.fleet.hide(nodes);
    await racks.pass(minutes);
    return racks;
  };

  for (const minutes of [0.25, 6]) {
    it(`stop a typo at the first of them, ${minutes} minutes later`, async () => {
      const racks = await hidden(['n1', 'n4'], minutes);
      editFirstRack(racks, { remoteASN: 64_521 });
      assert.equal(await racks.outageSeconds(12), 0);
      assert.equal(racks.applied().reason, 'RolloutStopped');
    });

    it(`keep their routes if both are drained ${minutes} minutes later`, async () => {
      const racks = await hidden(['n1', 'n4'], minutes);
      for (const node of ['n1', 'n4']) drain(racks, node);
      assert.equal(await racks.outageSeconds(6), 0);
    });
  }

  it('keep their old neighbor while its replacement gives no session', async () => {
    const racks = await hidden([], 0);
    const unknown = '10.9.1.99';
    racks.external.silentPeers.add(unknown);
    editFirstRack(racks, { neighbors: [FIRST, unknown] });
    await racks.pass(2);
    racks.fleet.hide(['n1', 'n4']);
    assert.equal(await racks.outageSeconds(1), 0);
  });

  it('take a correct edit without a loss', async () => {
    const racks = await hidden(['n1', 'n4'], 0.25);
    racks.edit({ holdSeconds: 60 });
    assert.equal(await racks.outageSeconds(12), 0);
    racks.assertFinished();
  });

  it('let their partner be drained, also after a restart of each component', async () => {
    const racks = await hidden(['n1'], 0.25);
    drain(racks, 'n4');
    assert.equal(await racks.outageSeconds(6), 0);
    assert.equal(racks.hops(FIRST), 'n1');
    for (const name of ['watcher', 'bgp'] as const) racks.state.processes.kill(name);
    await racks.pass(2);
    assert.deepEqual([racks.hops(FIRST), statusOf(configOf(racks.state)).phase], ['n1', 'Ready']);
  });

  it('differ from a dead one that the control plane leaves Ready', async () => {
    const racks = await hidden([], 0);
    drain(racks, 'n4');
    await racks.pass(2);
    racks.fleet.powerOff('n1', 3_600_000);
    await racks.pass(0.5);
    assert.equal(await racks.outageSeconds(7), 0);
  });

  it('give the routes back to a drained partner when they die', async () => {
    const racks = await hidden(['n1'], 6);
    drain(racks, 'n4');
    await racks.pass(2);
    racks.fleet.powerOff('n1');
    await racks.pass(1.5);
    assert.equal(racks.hops(FIRST), 'n4');
  });
}

describe('two routers whose sessions have no report yet', () => {
  it('keep the routes of their neighbors if both are drained', async () => {
    const racks = await routedRacks(TWO_RACKS);
    const { server } = racks.state;
    for (const node of ['n1', 'n4']) racks.external.frr.silent.add(node);
    for (const { metadata } of server.list(SESSIONS))
      if (/^n[14]-/.test(metadata.name)) remove(server, SESSIONS, metadata.name);
    await racks.pass(0.25);
    for (const node of ['n1', 'n4']) drain(racks, node);
    assert.equal(await racks.outageSeconds(1), 0);
  });
});

describe('a search for lost routes', () => {
  const mended = {
    'the successor of the last old router dies unheard before the write': 5_351_800,
    'a neighbor still refuses the partner after a typo': 5_351_731,
    'FRR freezes just before its turn, and the partner dies': 5_672_704,
    'FRR freezes in a drain, and the partner is deleted': 5_672_803,
    'the FRR of a silent router loads nothing': 5_002_170,
    'an edit stands at a router that drops out': 5_002_379,
    'the last of two drained routers drops out': 5_023_591,
    'a router reboots while the only other one is hidden': 5_244_636,
    "a drained router's session has come up since its last answer": 5_731_066,
    'a watch repeats the answer to an inquiry': 2_830_086,
    'a frozen FRR gets its old sessions back after it was given a typo': 5_863_532,
  };
  for (const [story, seed] of Object.entries(mended))
    it(`finds no fault when ${story}`, async () => {
      assert.equal((await simulate(planOf(seed))).failure, undefined);
    });
});

describe('a node that another client has added to the routers during an outage', () => {
  it('gets no route when the neighbors return', async () => {
    const racks = await routedRacks(['n1', 'n4']);
    const { external, fleet, state } = racks;
    const stranger = fleet.add(racks.zones[0]!.name, 'second');
    for (const neighbor of [FIRST, SECOND]) external.silentPeers.add(neighbor);
    external.stir();
    await racks.pass(6);
    const widened = { spec: { nodeSelector: { matchLabels: { bgp_router: null } } } };
    fleet.patch('cudn-bgp-us-east-1a', widened, FRR_CONFIGURATIONS);
    await racks.pass(1);
    external.silentPeers.clear();
    external.stir();
    for (let seconds = 0; seconds < 90; seconds++) {
      await state.run(1_000);
      assert.ok(!racks.hops(FIRST).includes(stranger));
    }
    assert.equal(racks.hops(FIRST), 'n1,n4');
  });
});
