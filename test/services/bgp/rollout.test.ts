/** An edit takes a network's last path only where nothing else is possible (rule B6). */
import assert from 'node:assert/strict';
import { bgpPlanOf } from '../../../analysis/plan.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { ADVERTISED, ROLLOUT } from '../../../core/annotations.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { advertisementsSpec, putNetwork, reference } from '../bgp-objects/networks.ts';
import type { BgpBench } from './bench.ts';
import { zone } from './givens.ts';
import {
  APPLIED,
  changeNode,
  configIn,
  edit,
  goOn,
  MINUTE,
  nextHops,
  routed,
  silence,
  zonesWith,
} from './routed.ts';

const FIRST = 'cudn-bgp-us-east-1a';

/** The first zone has a wrong ASN and no session, but frr-k8s still reports the old ones. */
async function mistyped(letters: string) {
  const cluster = await routed(letters);
  cluster.reportsDelayed = true;
  await edit(cluster, { localASN: 65_010 });
  silence(cluster, 0);
  return cluster;
}

async function stopped(letters: string) {
  const cluster = await mistyped(letters);
  await cluster.pass(2 * MINUTE);
  cluster.reportsDelayed = false;
  await cluster.rest();
  await cluster.pass(60 * MINUTE);
  return cluster;
}

function planOf(cluster: BgpBench, change: Partial<BgpConfig>) {
  const config = { ...configIn(cluster), ...change, generation: 9 };
  const snapshot = new Snapshot({ excluded: undefined }, cluster.log);
  return bgpPlanOf(snapshot, [{ kind: 'BgpConfigObserved', config }], cluster.nowMs).reset;
}

function advertiseToo(cluster: BgpBench, selector: object) {
  putNetwork(cluster, 'theirs', undefined, { team: 'other' });
  const spec = advertisementsSpec({ team: 'other' }, selector);
  cluster.put('RouteAdvertisements', 'theirs', { spec });
  return cluster.rest();
}

describe('a rollout', () => {
  it('does not take the report of an old session for a new one', async () => {
    const cluster = await mistyped('ab');
    await cluster.pass(179_000);
    assert.deepEqual([zonesWith(cluster, '65010'), nextHops(cluster)], ['a', 'b']);
    assert.equal(cluster.configState().phase, 'Configuring');
    assert.match(cluster.message(APPLIED), /us-east-1a is Verifying.*us-east-1b is Queued/);
  });

  it('stops at a zone that gets no session, also without its own earlier decisions', async () => {
    const cluster = await stopped('abc');
    assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
    await cluster.restart(cluster.log.filter(({ stream }) => stream === 'watcher')).rest();
    await cluster.pass(60 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '65010'), nextHops(cluster)], ['a', 'bc']);
    assert.match(cluster.message(APPLIED), /is stopped: zone us-east-1a .*to undo.*to go on/);
  });

  it('writes an undo at once, and leaves no label behind', async () => {
    const cluster = await mistyped('ab');
    await edit(cluster, { localASN: 65_001 });
    assert.equal(zonesWith(cluster, '65001'), 'ab');
    await cluster.pass(4 * MINUTE);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
    assert.equal(cluster.object('FRRConfiguration', FIRST)?.labels[ROLLOUT], undefined);
  });

  it('goes on by itself when the stopped zone gets a session', async () => {
    const cluster = await stopped('ab');
    cluster.silentPeers.clear();
    await cluster.rest();
    await cluster.pass(15_000);
    assert.equal(zonesWith(cluster, '65010'), 'ab');
  });

  it('needs one consent to pass a stop, and another for the last path', async () => {
    const cluster = await stopped('abc');
    await goOn(cluster);
    silence(cluster, 1);
    await cluster.rest();
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([cluster.condition(APPLIED), nextHops(cluster)], ['False RolloutHeld', 'c']);
    await goOn(cluster);
    assert.equal(zonesWith(cluster, '65010'), 'abc');
    await cluster.pass(10 * MINUTE);
    await edit(cluster, { localASN: 65_020 });
    await cluster.pass(10 * MINUTE);
    assert.equal(zonesWith(cluster, '65020'), 'ab', 'the consent was for the earlier edit');
  });

  it('does not go on while its writes are not seen', async () => {
    const cluster = await mistyped('ab');
    cluster.publisherStopped = true;
    await cluster.pass(60 * MINUTE);
    const second = cluster.desired.get('FRRConfiguration/cudn-bgp-us-east-1b');
    assert.equal(second?.labels[ADVERTISED], 'true');
  });

  it('does not rely on the session of a node that is down', async () => {
    const cluster = await routed('ab');
    changeNode(cluster, 'worker-b', { ready: false });
    await edit(cluster, { localASN: 65_010 });
    await cluster.pass(10 * MINUTE);
    assert.equal(zonesWith(cluster, '65001'), 'a');
    assert.match(cluster.message('SessionsEstablished'), /2 of 4 sessions established/);
  });

  it('does not rely on the old report of a node that has just come back', async () => {
    const cluster = await routed('ab');
    changeNode(cluster, 'worker-b', { ready: false });
    await edit(cluster, { localASN: 65_010 });
    await cluster.pass(10 * MINUTE);
    await changeNode(cluster, 'worker-b', { ready: true }).rest();
    await cluster.pass(2 * MINUTE);
    assert.equal(zonesWith(cluster, '65001'), 'a');
    await cluster.pass(MINUTE);
    assert.equal(zonesWith(cluster, '65010'), 'ab');
  });

  it('does not take a node without conditions for one that is down', async () => {
    const cluster = await routed('a');
    await changeNode(cluster, 'worker-a', { ready: false, lacksConditions: true }).rest();
    assert.equal(cluster.condition('SessionsEstablished'), 'True Established');
  });

  it('keeps the last path of each address family', async () => {
    const cluster = await routed('ab');
    const zonesOf = (last: number) => [
      zone('a', '10.0.1.47', `fd00:a::${last}`),
      zone('b', '10.0.2.91', `fd00:b::${last}`),
    ];
    await edit(cluster, { zones: zonesOf(1) });
    cluster.silentPeers.add('fd00:a::2').add('fd00:b::2');
    await edit(cluster, { zones: zonesOf(2) });
    await cluster.pass(10 * MINUTE);
    assert.equal(zonesWith(cluster, '::1'), 'b');
    assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
  });

  it('does not begin beside a RouteAdvertisements that selects everything', async () => {
    const cluster = await routed('ab');
    await advertiseToo(cluster, {});
    const remedy = /RouteAdvertisements theirs .*sluice.dev\/advertised: "true"/;
    const plan = planOf(cluster, { connectTime: '5s' });
    assert.equal(plan?.isCutOff, true);
    assert.match(plan.because, remedy);
    await edit(cluster, { connectTime: '5s' });
    assert.deepEqual(
      [cluster.condition(APPLIED), nextHops(cluster)],
      ['False RolloutBlocked', 'ab'],
    );
    assert.match(cluster.message(APPLIED), remedy);
    await advertiseToo(cluster, { matchLabels: { [ADVERTISED]: 'true' } });
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '"5s"'), cluster.denied], ['ab', []]);
  });

  it('puts the label back when the copies stay, and tries again later', async () => {
    const cluster = await routed('ab');
    const label = () => cluster.object('FRRConfiguration', FIRST)?.labels[ADVERTISED];
    cluster.ovnStopped = true;
    await edit(cluster, { connectTime: '5s' });
    assert.equal(label(), undefined);
    await cluster.pass(30_000);
    assert.deepEqual([label(), cluster.condition(APPLIED)], ['true', 'False RolloutBlocked']);
    cluster.ovnStopped = false;
    await cluster.pass(10 * MINUTE);
    assert.equal(zonesWith(cluster, '"5s"'), 'ab');
  });
});

describe('the plan of new session settings', () => {
  const isCutOff = (cluster: BgpBench) => planOf(cluster, { livenessDetection: 'bfd' })?.isCutOff;

  it('is unsafe with one working zone, and safe with two', async () => {
    assert.equal(isCutOff(await routed('a')), true);
    const cluster = await routed('ab');
    assert.equal(isCutOff(cluster), false);
    await changeNode(cluster, 'worker-b', { drainReason: 'annotation' }).rest();
    assert.equal(isCutOff(cluster), true);
  });

  it('is unsafe with a Layer3 network, whose pods have one path', async () => {
    const cluster = await routed('ab');
    putNetwork(cluster, 'tenant');
    await cluster.routing(reference('blue', 'tenant')).rest();
    assert.equal(isCutOff(cluster), true);
  });
});

describe('a zone that takes over the neighbor of a removed zone on its nodes', () => {
  it('gets new settings once that zone is gone, and the network keeps a path', async () => {
    const cluster = await routed('ab');
    const { zones } = configIn(cluster);
    await edit(cluster, { zones: [...zones, { ...zone('a', '10.0.9.9'), nodeSelector: {} }] });
    await cluster.pass(5 * MINUTE);
    const merged = [zone('a', '10.0.1.47', '10.0.9.9'), ...zones.slice(1)];
    await edit(cluster, { zones: merged, holdTime: '9s' });
    for (let step = 0; step < 60; step++) {
      assert.notEqual(nextHops(cluster), '');
      await cluster.pass(MINUTE / 4);
    }
    assert.deepEqual([zonesWith(cluster, '"9s"'), nextHops(cluster)], ['ab', 'ab']);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
  });
});
