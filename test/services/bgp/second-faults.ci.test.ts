/** A router or its cover fails during a turn, or the edit is undone. */
import assert from 'node:assert/strict';
import { nodesOf, selectorOf } from '../../../core/routing/node-choice.ts';
import { ownFrrConfigurations } from '../../../core/routing/ownership.ts';
import { BgpBench } from './bench.ts';
import { givenConfig, zone, zones3 } from './givens.ts';
import { allSessions } from './ovnk.ts';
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

const losses = {
  deleted: (cluster: BgpBench, node: string) => cluster.removeNode(node).rest(),
  down: (cluster: BgpBench, node: string) => changeNode(cluster, node, { ready: false }).rest(),
};

const peersOf = (cluster: BgpBench, name: string): readonly string[] =>
  allSessions(cluster)
    .filter(({ node }) => node === name)
    .map(({ peer }) => peer);

/** The router a has left its object, and frr-k8s has not reported that yet. */
async function closing(cluster: BgpBench): Promise<BgpBench> {
  cluster.reportsDelayed = true;
  await edit(cluster, { holdTime: '9s' });
  assert.deepEqual(peersOf(cluster, 'worker-a'), []);
  return cluster;
}

for (const [how, lose] of Object.entries(losses))
  describe(`when the first router of a rollout is ${how} in its turn`, () => {
    async function afterLoss(letters: string, turnMs = 0): Promise<BgpBench> {
      const cluster = await routed(letters);
      await edit(cluster, { holdTime: '9s' });
      silence(cluster, 0);
      await cluster.rest();
      await cluster.pass(turnMs);
      await lose(cluster, 'worker-a');
      return cluster;
    }

    it('another router proves the edit', async () => {
      const cluster = await afterLoss('abc');
      await cluster.pass(15 * MINUTE);
      assert.match(zonesWith(cluster, '"9s"'), /bc$/);
      assert.equal(cluster.condition(APPLIED), 'True Applied');
    });

    it('no other router tries an edit that has failed there', async () => {
      const cluster = await afterLoss('abc', 5 * MINUTE);
      await cluster.pass(60 * MINUTE);
      assert.doesNotMatch(zonesWith(cluster, '"9s"'), /[bc]/);
      assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
    });

    it('the last router does not try the edit', async () => {
      const cluster = await afterLoss('ab');
      await cluster.pass(60 * MINUTE);
      assert.doesNotMatch(zonesWith(cluster, '"9s"'), /b/);
      assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
    });

    it('a second loss stops the rollout, because the edit may be the cause', async () => {
      const cluster = await routed('abc');
      await cluster.addNode('worker-d', 'c').rest();
      await cluster.pass(5 * MINUTE);
      await edit(cluster, { holdTime: '9s' });
      await lose(cluster, 'worker-c');
      await cluster.pass(how === 'down' ? 10 * MINUTE : 0);
      assert.match(cluster.message(APPLIED), /^router by router: worker-a is Verifying/);
      await lose(cluster, 'worker-a');
      await cluster.pass(60 * MINUTE);
      assert.doesNotMatch(zonesWith(cluster, '"9s"'), /[bc]/);
      assert.equal(cluster.condition(APPLIED), 'False RolloutStopped');
    });
  });

describe('a router whose old sessions are ending', () => {
  it('gets them back when the other router dies, until that one returns', async () => {
    const cluster = await closing(await routed('ab'));
    await losses.down(cluster, 'worker-b');
    assert.match(nextHops(cluster), /a/);
    cluster.reportsDelayed = false;
    await cluster.pass(20 * MINUTE);
    assert.doesNotMatch(zonesWith(cluster, '"9s"'), /a/);
    await changeNode(cluster, 'worker-b', { ready: true }).rest();
    await cluster.pass(10 * MINUTE);
    assert.equal(zonesWith(cluster, '"9s"'), 'ab');
  });

  it('goes on when the other router loses one address family', async () => {
    const cluster = await routed('ab');
    const zones = [zone('a', '10.0.1.47', 'fd00:a::1'), zone('b', '10.0.2.91', 'fd00:b::1')];
    await edit(cluster, { zones });
    await cluster.pass(5 * MINUTE);
    await closing(cluster);
    cluster.silentPeers.add('fd00:b::1');
    cluster.reportsDelayed = false;
    await cluster.rest();
    await cluster.pass(2 * MINUTE);
    assert.deepEqual(peersOf(cluster, 'worker-a'), ['10.0.1.47', 'fd00:a::1']);
  });

  it('does not take the reports that a restart of FRR deletes for that end', async () => {
    const cluster = await routed('ab');
    cluster.reportsDelayed = true;
    cluster.publisherStopped = true;
    await edit(cluster, { holdTime: '9s' });
    for (const { name, uid, node } of [...cluster.state.sessions.values()])
      if (node === 'worker-a') cluster.observe({ kind: 'SessionDeleted', name, uid });
    cluster.publisherStopped = false;
    await cluster.rest();
    assert.deepEqual(peersOf(cluster, 'worker-a'), []);
    await cluster.pass(MINUTE);
    assert.equal(zonesWith(cluster, '"9s"'), 'a');
  });
});

for (const [layout, letters] of Object.entries({ 'one peer group': 'a', 'two groups': 'ab' }))
  describe(`an undo for a router without sessions, with ${layout}`, () => {
    /** The frr-k8s of that router reports nothing after the undo. */
    async function undone(mistake: Parameters<typeof edit>[1]): Promise<BgpBench> {
      const cluster = await routed(letters);
      if (letters === 'a') await cluster.addNode('worker-b', 'a').rest();
      await cluster.pass(5 * MINUTE);
      const correct = configIn(cluster);
      await edit(cluster, mistake);
      cluster.silentReporters.add('worker-a');
      for (const session of [...cluster.state.sessions.values()])
        if (session.node === 'worker-a')
          cluster.observe({ kind: 'SessionObserved', session: { ...session, bgpStatus: 'Idle' } });
      await cluster.rest();
      await cluster.pass(5 * MINUTE);
      await cluster.config({ ...correct, generation: 3 }).rest();
      assert.deepEqual(cluster.denied, []);
      return cluster;
    }

    it('waits for no report after a mistyped ASN', async () => {
      const cluster = await undone({ localASN: 65_010 });
      assert.deepEqual([zonesWith(cluster, '65001'), nextHops(cluster)], [letters, 'ab']);
    });

    for (const mistake of [{ holdTime: '3s' }, { passwordSecret: 'wrong' }])
      it(`waits for one after a wrong ${Object.keys(mistake).join()}`, async () => {
        assert.equal(nextHops(await undone(mistake)), 'b');
      });
  });

describe('a router that has got a mistyped neighbor in its turn', () => {
  it('leaves it when that is corrected, while the first edit goes on', async () => {
    const cluster = await routed('a');
    await cluster.addNode('worker-b', 'a').rest();
    await cluster.pass(5 * MINUTE);
    const { zones } = configIn(cluster);
    await closing(cluster);
    await edit(cluster, { zones: [zone('a', '10.0.9.9')] });
    assert.deepEqual(peersOf(cluster, 'worker-a'), ['10.0.9.9']);
    await edit(cluster, { zones });
    await cluster.pass(3 * MINUTE);
    assert.equal(peersOf(cluster, 'worker-a').includes('10.0.9.9'), false);
  });
});

describe('a move that does not work', () => {
  const WRONG = '10.0.9.9';
  const moves = { neighbor: zone('a', WRONG), pool: zone('c', WRONG) };

  for (const [what, next] of Object.entries(moves))
    it(`gets the old sessions back after an outage, with a wrong ${what}`, async () => {
      const cluster = await routed('a');
      const oldPeers = peersOf(cluster, 'worker-a');
      cluster.silentPeers.add(WRONG);
      await edit(cluster, { zones: [next] });
      await cluster.pass(10 * MINUTE);
      assert.equal(nextHops(cluster), 'a');
      for (const peer of oldPeers) cluster.silentPeers.add(peer);
      await cluster.rest();
      await cluster.pass(10 * MINUTE);
      for (const peer of oldPeers) cluster.silentPeers.delete(peer);
      await cluster.pass(MINUTE);
      assert.equal(nextHops(cluster), 'a');
    });
});

describe('a Node that is deleted and registers again while it waits for its turn', () => {
  it('keeps its route, and no write is denied', async () => {
    const cluster = await routed('a');
    await cluster.addNode('worker-b', 'a').rest();
    await cluster.pass(5 * MINUTE);
    await edit(cluster, { localASN: 65_010 });
    cluster.removeNode('worker-b').decide();
    await cluster.addNode('worker-b', 'a').rest();
    assert.deepEqual(cluster.denied, []);
    assert.match(nextHops(cluster), /b/);
    await cluster.pass(15 * MINUTE);
    assert.equal(cluster.condition(APPLIED), 'True Applied');
  });

  for (const [how, localASN] of Object.entries({ 'an edit': 65_010, 'an undo': 65_001 }))
    for (const node of ['worker-a', 'worker-b'])
      it(`is selected by one object at most: ${node} during ${how}`, async () => {
        const cluster = await routed('a');
        await cluster.addNode('worker-b', 'a').rest();
        await cluster.pass(5 * MINUTE);
        await edit(cluster, { localASN: 65_010 });
        await edit(cluster, { localASN });
        await cluster.removeNode(node).rest();
        const { state } = cluster.addNode(node, 'a');
        const selecting = ownFrrConfigurations(state)
          .filter(({ spec }) => nodesOf(state, selectorOf(spec)).includes(node))
          .map(({ name }) => name);
        assert.ok(state.nodes.has(node) && selecting.length <= 1, selecting.join());
        await cluster.rest();
        await cluster.pass(30 * MINUTE);
        assert.deepEqual(cluster.denied, []);
        assert.equal(cluster.condition(APPLIED), 'True Applied');
      });
});

describe('routers that are NotReady, but have sessions', () => {
  it('keep them through an edit that comes before their first report', async () => {
    const cluster = BgpBench.withNodes('ab');
    cluster.reportsDelayed = true;
    for (const node of ['worker-a', 'worker-b']) changeNode(cluster, node, { ready: false });
    await cluster.config(givenConfig({ zones: zones3.slice(0, 2) })).rest();
    await cluster.pass(MINUTE);
    const before = allSessions(cluster);
    assert.equal(before.length, 4);
    await edit(cluster, { localASN: 65_010 });
    assert.deepEqual(allSessions(cluster), before);
    cluster.reportsDelayed = false;
    await cluster.rest();
    await cluster.pass(15 * MINUTE);
    assert.deepEqual(allSessions(cluster), before);
  });
});

describe('a new router whose FRR starts late', () => {
  for (const hasPod of [true, false])
    it(`keeps an unreported last session, ${hasPod ? 'with' : 'without'} a pod`, async () => {
      const cluster = await routed('a');
      cluster.addNode('worker-b', 'a', false);
      const name = 'frr-k8s-worker-b';
      if (!hasPod) cluster.observe({ kind: 'FrrPodDeleted', name, uid: `uid-${name}` });
      await cluster.rest();
      await cluster.pass(5 * MINUTE);
      cluster.reportsDelayed = true;
      cluster.pod('worker-b', true).pod('worker-a', false);
      const ownSessions = () => allSessions(cluster).filter(({ node }) => node === 'worker-b');
      const before = ownSessions();
      assert.notDeepEqual(before, []);
      await edit(cluster, { localASN: 65_010 });
      await cluster.pass(MINUTE);
      assert.deepEqual(ownSessions(), before);
    });
});
