/** Ready, stops and drains follow the paths of each prefix, while routers come and go. */
import assert from 'node:assert/strict';
import { CLOSED } from '../../../core/annotations.ts';
import { probe } from '../../facts.ts';
import { putNetwork, reference } from './networks.ts';
import { givenAws } from './givens.ts';
import {
  APPLIED,
  changeNode,
  configIn,
  edit,
  MINUTE,
  nextHops,
  routed,
  silence,
  zonesWith,
} from './routed.ts';

async function withLayer3() {
  const cluster = await routed('ab');
  putNetwork(cluster, 'tenant');
  await cluster.routing(reference('blue', 'tenant')).rest();
  await cluster.pass(MINUTE);
  const decision = () =>
    [...cluster.state.routingsDecided.values()].find(({ name }) => name === 'blue');
  const problems = () =>
    decision()
      ?.conditions.filter(({ status }) => status !== 'True')
      .map(({ reason }) => reason);
  return { cluster, layer3: () => `${decision()?.phase} ${problems()?.join()}` };
}

describe('a Layer3 network', () => {
  it('stays Degraded while a router without sessions is stuck between two edits', async () => {
    const { cluster, layer3 } = await withLayer3();
    cluster.refusedAsns.add(65_099);
    await edit(cluster, { localASN: 65_099 });
    await cluster.pass(MINUTE);
    for (const node of cluster.nodes.keys()) cluster.mistypedNodes.add(node);
    await cluster.rest();
    await edit(cluster, { holdTime: '9s' });
    await cluster.pass(5 * MINUTE);
    assert.equal(nextHops(cluster).includes('a'), false);
    assert.match(layer3(), /^Degraded NoSession/);
    await cluster.label('worker-a', 'bgp_router').rest();
    assert.match(layer3(), /^Ready NotRouterNodes/);
  });

  it('is Degraded when a router that is up loses its sessions', async () => {
    const { cluster, layer3 } = await withLayer3();
    silence(cluster, 1);
    await cluster.rest();
    assert.deepEqual([layer3(), cluster.routingState().phase], ['Degraded NoSession', 'Ready']);
  });

  it('only warns while a router is down, and for ten minutes after its return', async () => {
    const { cluster, layer3 } = await withLayer3();
    silence(cluster, 1);
    await changeNode(cluster, 'worker-b', { ready: false }).rest();
    await cluster.pass(60 * MINUTE);
    assert.equal(layer3(), 'Ready RoutersDown');
    await changeNode(cluster, 'worker-b', { ready: true }).rest();
    await cluster.pass(9 * MINUTE);
    assert.equal(layer3(), 'Ready RoutersDown');
    await cluster.pass(2 * MINUTE);
    assert.equal(layer3(), 'Degraded NoSession');
  });
});

describe('the partner of a drained router', () => {
  it('counts as dead only if its probe has succeeded before', async () => {
    const cluster = await routed('ab');
    await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
    await cluster.observe(probe('worker-b', false)).rest();
    assert.equal(nextHops(cluster), 'b');
    await cluster.observe(Object.assign(probe('worker-b', false), { wasReachable: true })).rest();
    assert.equal(nextHops(cluster), 'ab');
  });
});

describe('a drained router', () => {
  it('goes on importing learned routes into the VRF of the network', async () => {
    const cluster = await routed('ab');
    const [{ vrfs } = assert.fail()] = cluster.state.copies.all();
    await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
    const own = cluster.object('FRRConfiguration', 'cudn-bgp-drained.cudn-bgp-us-east-1a');
    const [, ...importing] = JSON.parse(own?.spec ?? '').bgp.routers;
    assert.deepEqual(importing, [{ asn: 65_001, vrf: vrfs[0], imports: [{ vrf: 'default' }] }]);
    assert.deepEqual(cluster.denied, []);
  });

  it('returns although the log is lost and the zones are not known', async () => {
    const cluster = await routed('ab');
    await changeNode(cluster, 'worker-a', { drainReason: 'annotation' }).rest();
    await edit(cluster, { holdTime: '9' });
    cluster.restart(cluster.log.filter(({ stream }) => stream === 'watcher'));
    await changeNode(cluster, 'worker-a', { drainReason: '' }).rest();
    assert.equal(nextHops(cluster), 'ab');
  });
});

describe('a rollout', () => {
  it('stays stopped when the only router of the stopped zone is deleted', async () => {
    const cluster = await routed('abc');
    await edit(cluster, { localASN: 65_002 });
    silence(cluster, 0);
    await cluster.rest();
    await cluster.pass(5 * MINUTE);
    await cluster.removeNode('worker-a').rest();
    await cluster.pass(20 * MINUTE);
    assert.deepEqual(
      [zonesWith(cluster, '65002'), cluster.condition(APPLIED)],
      ['a', 'False RolloutStopped'],
    );
    await edit(cluster, { localASN: 65_003 });
    await cluster.pass(20 * MINUTE);
    assert.equal(zonesWith(cluster, '65003'), 'abc');
  });

  it('that has ended is not stopped by a router that goes down at once', async () => {
    const cluster = await routed('a');
    await edit(cluster, { localASN: 65_002 });
    await cluster.pass(3 * MINUTE + 1_000);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
    await changeNode(cluster, 'worker-a', { ready: false }).rest();
    await cluster.pass(10 * MINUTE);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
  });

  for (const seconds of [14, 16, 60, 400])
    it(`ends although the clock of the watcher is ${seconds} s behind`, async () => {
      const cluster = await routed('ab');
      cluster.watcherLagMs = seconds * 1_000;
      await edit(cluster, { localASN: 65_002 });
      await cluster.pass(30 * MINUTE);
      assert.deepEqual([zonesWith(cluster, '65002'), nextHops(cluster)], ['ab', 'ab']);
    });

  it('of a hold time is stopped if frr-k8s never reports the end of the old session', async () => {
    const cluster = await routed('ab');
    cluster.reportsDelayed = true;
    await edit(cluster, { holdTime: '9s' });
    await cluster.pass(10 * MINUTE);
    assert.deepEqual(
      [zonesWith(cluster, '"9s"'), cluster.condition(APPLIED)],
      ['a', 'False RolloutStopped'],
    );
  });

  for (const log of ['kept', 'lost'])
    it(`opens a closed zone if the config becomes invalid, with the log ${log}`, async () => {
      const cluster = await routed('ab');
      cluster.reportsDelayed = true;
      await edit(cluster, { holdTime: '9s' });
      await cluster.pass(MINUTE);
      assert.equal(zonesWith(cluster, CLOSED), 'a');
      cluster.config({ ...configIn(cluster), holdTime: '9' });
      if (log === 'lost') cluster.restart(cluster.log.filter(({ stream }) => stream === 'watcher'));
      cluster.reportsDelayed = false;
      await cluster.rest();
      assert.deepEqual([zonesWith(cluster, CLOSED), nextHops(cluster)], ['', 'ab']);
    });
});

describe('the prefixes on AWS', () => {
  it('are reported from 101 on', async () => {
    const cluster = await routed('a');
    const copy =
      [...cluster.objects.values()].find(({ advertised }) => advertised) ?? assert.fail();
    cluster.ovnStopped = true;
    await edit(cluster, { zones: [], aws: givenAws });
    for (const length of [100, 101]) {
      const prefixes = Array.from({ length }, (_, index) => `10.100.${index}.0/24`);
      cluster.put(copy.object, copy.name, { ...copy, advertised: { prefixes } });
      await cluster.rest();
      assert.equal(
        cluster.configState().conditions.some(({ reason }) => reason === 'TooManyPrefixes'),
        length > 100,
      );
    }
  });
});
