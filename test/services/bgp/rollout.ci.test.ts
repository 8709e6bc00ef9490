/** An edit takes a network's last path only where nothing else is possible (rule B6). */
import assert from 'node:assert/strict';
import { bgpPlanOf } from '../../../analysis/plan.ts';
import { Snapshot } from '../../../analysis/snapshot.ts';
import { ADVERTISED } from '../../../core/annotations.ts';
import { isClosed } from '../../../core/routing/node-choice.ts';
import { hostsInTurn } from '../../../core/routing/turn-labels.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { advertisementsSpec, putNetwork, reference } from './networks.ts';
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

/** The first router has left for a wrong ASN, but frr-k8s still reports the old ones. */
async function mistyped(letters: string) {
  const cluster = await routed(letters);
  cluster.reportsDelayed = true;
  await edit(cluster, { localASN: 65_010 });
  silence(cluster, 0);
  return cluster;
}

async function stopped(letters: string, minutes = 60) {
  const cluster = await mistyped(letters);
  await cluster.pass(2 * MINUTE);
  cluster.reportsDelayed = false;
  await cluster.rest();
  await cluster.pass(minutes * MINUTE);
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
  it('gives a typo to no router while the first one is mute, and names that', async () => {
    const cluster = await routed('ab');
    cluster.silentReporters.add('worker-a');
    cluster.refusedAsns.add(65_010);
    await edit(cluster, { localASN: 65_010 });
    await cluster.pass(60 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '65010'), nextHops(cluster)], ['', 'ab']);
    assert.equal(cluster.condition(APPLIED), 'False RolloutBlocked');
    assert.match(cluster.message(APPLIED), /frr-k8s on worker-a does not answer/);
    assert.equal(await cluster.restart().rest(), 0);
    await goOn(cluster);
    assert.notEqual(zonesWith(cluster, '65010'), '');
  });

  it('waits three minutes for a late report before the next router follows', async () => {
    const cluster = await mistyped('ab');
    await cluster.pass(179_000);
    assert.deepEqual([zonesWith(cluster, '65010'), nextHops(cluster)], ['a', 'b']);
    assert.match(cluster.message(APPLIED), /worker-a is Verifying.*worker-b is Queued/);
    cluster.reportsDelayed = false;
    await cluster.rest();
    await cluster.pass(60 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '65010'), nextHops(cluster)], ['a', 'b']);
    assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
  });

  it('stops if the report of a session outlasts the wait for its end', async () => {
    const cluster = await routed('ab');
    cluster.reportsDelayed = true;
    await edit(cluster, { holdTime: '3s' });
    silence(cluster, 0);
    await cluster.pass(60 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '"3s"'), nextHops(cluster)], ['a', 'b']);
    assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
  });

  it('names only what the neighbors must change, and what a stop costs', async () => {
    const cluster = await routed('ab');
    await edit(cluster, { passwordSecret: 'bgp-1' });
    await cluster.pass(10 * MINUTE);
    await edit(cluster, { localASN: 65_010 });
    silence(cluster, 0);
    await cluster.rest();
    await cluster.pass(10 * MINUTE);
    assert.match(cluster.message(APPLIED), /expect the ASN 65010 .*pods on worker-a lose/);
    assert.doesNotMatch(cluster.message(APPLIED), /password/);
  });

  it('ends a minute after an undo has brought the sessions back', async () => {
    const cluster = await stopped('ab');
    cluster.reportsDelayed = true;
    await edit(cluster, { localASN: 65_001 });
    cluster.silentPeers.clear();
    cluster.reportsDelayed = false;
    await cluster.rest();
    await cluster.pass(MINUTE);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
  });

  it('stops at a zone that gets no session, also without its own earlier decisions', async () => {
    const cluster = await stopped('abc');
    assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
    await cluster.restart(cluster.log.filter(({ stream }) => stream === 'watcher')).rest();
    await cluster.pass(60 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '65010'), nextHops(cluster)], ['a', 'bc']);
    assert.match(cluster.message(APPLIED), /is stopped: worker-a .*to undo.*to go on/);
  });

  it('writes an undo at once, and leaves no label behind', async () => {
    const cluster = await mistyped('ab');
    await edit(cluster, { localASN: 65_001 });
    assert.equal(zonesWith(cluster, '65001'), 'ab');
    await cluster.pass(4 * MINUTE);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
    assert.deepEqual(hostsInTurn(cluster.state), new Set());
  });

  it('goes on by itself when the stopped zone gets a session', async () => {
    const cluster = await stopped('ab', 5);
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
    assert.equal(isClosed(second?.spec ?? assert.fail()), false);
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
    cluster.reportsDelayed = true;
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
    assert.equal(zonesWith(cluster, '::1'), 'ab');
    assert.equal(cluster.condition(APPLIED), 'False RolloutHeld');
  });

  it('finishes beside a RouteAdvertisements that selects everything', async () => {
    const cluster = await routed('ab');
    await advertiseToo(cluster, {});
    assert.equal(planOf(cluster, { connectTime: '5s' })?.isCutOff, false);
    await edit(cluster, { connectTime: '5s' });
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '"5s"'), cluster.denied], ['ab', []]);
  });

  it('does not begin while a RouteAdvertisements would miss the temporary object', async () => {
    const cluster = await routed('a');
    const home = cluster.addNode('worker-b', 'a').object('FRRConfiguration', FIRST);
    cluster.put('FRRConfiguration', FIRST, { ...home, labels: { ...home?.labels, team: 'x' } });
    await advertiseToo(cluster, { matchLabels: { team: 'x' } });
    const remedy = /RouteAdvertisements theirs .*sluice.dev\/advertised: "true"/;
    assert.match(planOf(cluster, { connectTime: '5s' })?.because ?? '', remedy);
    await edit(cluster, { connectTime: '5s' });
    assert.deepEqual(
      [cluster.condition(APPLIED), nextHops(cluster)],
      ['False RolloutBlocked', 'ab'],
    );
    await advertiseToo(cluster, { matchLabels: { [ADVERTISED]: 'true' } });
    await cluster.pass(10 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '"5s"'), cluster.denied], ['a', []]);
  });

  it('does not begin while the object of another team has the old settings', async () => {
    const cluster = await routed('ab');
    const spec = JSON.stringify({ bgp: { routers: [{ asn: 65_001 }] } });
    cluster.put('FRRConfiguration', 'metallb', { spec });
    await edit(cluster, { localASN: 65_002 });
    assert.deepEqual(
      [cluster.condition(APPLIED), nextHops(cluster)],
      ['False RolloutBlocked', 'ab'],
    );
    assert.match(cluster.message(APPLIED), /FRRConfiguration metallb/);
  });

  it('is blocked while the copies stay, and then goes on', async () => {
    const cluster = await routed('ab');
    cluster.ovnStopped = true;
    await edit(cluster, { connectTime: '5s' });
    await cluster.pass(5 * MINUTE);
    assert.deepEqual(
      [cluster.condition(APPLIED), nextHops(cluster)],
      ['False RolloutBlocked', 'ab'],
    );
    cluster.ovnStopped = false;
    await cluster.rest();
    await cluster.pass(10 * MINUTE);
    assert.equal(zonesWith(cluster, '"5s"'), 'ab');
  });

  it('stays stopped when the node that got no session is deleted', async () => {
    const cluster = await stopped('abc');
    await cluster.removeNode('worker-a').rest();
    await cluster.pass(60 * MINUTE);
    assert.deepEqual([zonesWith(cluster, '65001'), nextHops(cluster)], ['bc', 'bc']);
    assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
  });

  it('gives a router that was deleted meanwhile ten minutes to be replaced', async () => {
    const cluster = await routed('ab');
    changeNode(cluster, 'worker-b', { ready: false });
    await edit(cluster, { localASN: 65_010 });
    await cluster.removeNode('worker-b').rest();
    await cluster.pass(9 * MINUTE);
    assert.equal(zonesWith(cluster, '65001'), 'a');
    await cluster.pass(2 * MINUTE);
    assert.equal(zonesWith(cluster, '65001'), '');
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
