/** Whether sessions are established, and what that means for the phase. */
import assert from 'node:assert/strict';
import { BgpBench } from './bench.ts';
import { givenConfig, zones3 } from './givens.ts';

const peers = (from: number, to: number): string[] =>
  zones3.slice(from, to).flatMap(({ neighbors }) => neighbors.map(({ address }) => address));

const deaf = (cluster: BgpBench, addresses: readonly string[]): void => {
  for (const address of addresses) cluster.silentPeers.add(address);
};

const ready = async (letters = 'abc'): Promise<BgpBench> => {
  const cluster = BgpBench.withNodes(letters);
  await cluster.config(givenConfig({ zones: zones3.slice(0, letters.length) })).rest();
  return cluster;
};

describe('sessions', () => {
  it('keep a new config Configuring, after five minutes Degraded, until one is up', async () => {
    const cluster = BgpBench.withNodes('abc');
    deaf(cluster, peers(0, 3));
    await cluster.config(givenConfig()).rest();
    assert.equal(cluster.condition('FRRConfigurationApplied'), 'True Applied');
    assert.equal(cluster.condition('SessionsEstablished'), 'False SessionsDown');
    await cluster.pass(299_000);
    assert.equal(cluster.configState().phase, 'Configuring');
    await cluster.pass(1_000);
    assert.equal(cluster.configState().phase, 'Degraded');
    cluster.silentPeers.delete('10.0.1.47');
    await cluster.rest();
    await cluster.rest();
    assert.equal(cluster.configState().wasReady, true);
  });

  it('are listed by node and neighbor when they are down', async () => {
    const cluster = await ready();
    deaf(cluster, ['10.0.1.47']);
    await cluster.rest();
    assert.equal(cluster.condition('SessionsEstablished'), 'False SessionsDown');
    assert.equal(
      cluster.message('SessionsEstablished'),
      '5 of 6 sessions established; worker-a to 10.0.1.47 is down',
    );
    await cluster.pass(600_000);
    assert.equal(cluster.configState().phase, 'Ready');
  });

  it('of a whole zone make the config Degraded after a minute', async () => {
    const cluster = await ready();
    deaf(cluster, peers(1, 2));
    await cluster.rest();
    await cluster.pass(59_000);
    assert.equal(cluster.configState().phase, 'Ready');
    await cluster.pass(1_000);
    assert.equal(cluster.configState().phase, 'Degraded');
    assert.equal(cluster.condition('SessionsEstablished'), 'False ZoneDown');
    assert.match(
      cluster.message('SessionsEstablished'),
      /^no session for a minute in us-east-1b; 4 of/,
    );
    cluster.silentPeers.clear();
    await cluster.rest();
    assert.equal(cluster.configState().phase, 'Ready');
  });

  it('keep the time since when they are down over a restart', async () => {
    const cluster = await ready();
    deaf(cluster, peers(1, 2));
    await cluster.rest();
    await cluster.pass(40_000);
    cluster.restart();
    assert.equal(cluster.decide(), 0, 'a restart writes nothing');
    await cluster.pass(20_000);
    assert.equal(cluster.configState().phase, 'Degraded');
  });

  it('are not reported again when a silent neighbor changes from Idle to Active', async () => {
    const cluster = await ready('a');
    deaf(cluster, ['10.0.1.47']);
    await cluster.rest();
    const session = { uid: 'uid-worker-a-10.0.1.47', node: 'worker-a', peer: '10.0.1.47', vrf: '' };
    const name = 'worker-a-10-0-1-47';
    cluster.observe({
      kind: 'SessionObserved',
      session: { ...session, name, bgpStatus: 'Idle', bfdStatus: '' },
    });
    assert.equal(cluster.decide(), 0);
  });

  it('of a node without a ready FRR count as unknown', async () => {
    const cluster = await ready();
    await cluster.pod('worker-b', false).rest();
    assert.equal(cluster.condition('SessionsEstablished'), 'False SessionsDown');
    assert.match(
      cluster.message('SessionsEstablished'),
      /worker-b to 10.0.2.91 is unknown: the node is down, or its FRR is not/,
    );
    assert.match(cluster.message('FRRNamespaceReady'), /2 of 3 router nodes, but not on worker-b/);
  });

  it('of a deleted node are not expected', async () => {
    const cluster = await ready('ab');
    await cluster.addNode('worker-b2', 'b').rest();
    cluster.removeNode('worker-b');
    cluster.decide();
    assert.equal(cluster.message('SessionsEstablished'), '4 sessions established');
  });

  it('without a status are ignored', async () => {
    const cluster = await ready('a');
    const session = { uid: 'u', node: 'worker-a', peer: '10.0.1.47', vrf: '', bfdStatus: '' };
    cluster.observe({
      kind: 'SessionObserved',
      session: { ...session, name: 'dup', bgpStatus: '' },
    });
    assert.equal(cluster.decide(), 0, 'a double without a status changes nothing');
  });
});
