/** In a cloud, bgp reads the cluster's facts before aws-sync has named the neighbors again. */
import assert from 'node:assert/strict';
import { BgpBench } from './bench.ts';
import { azure, cloudAddresses, cloudConfig, inCloud } from './cloud-givens.ts';
import { putNetwork, reference } from './networks.ts';

describe('a Layer3 network with a router whose sessions are down', () => {
  it('stays Degraded after a loss of the log', async () => {
    const cluster = inCloud(BgpBench.withNodes('ab'), azure);
    const phase = () => cluster.routingState('v1beta1/blue').phase;
    putNetwork(cluster, 'tenant');
    await cluster.routing(reference('blue', 'tenant')).rest();
    await cluster.pass(300_000);
    assert.equal(phase(), 'Ready');
    const own = [...cluster.state.sessions.values()].filter(({ node }) => node === 'worker-a');
    for (const session of own)
      cluster.observe({ kind: 'SessionObserved', session: { ...session, bgpStatus: 'Idle' } });
    await cluster.rest();
    assert.equal(phase(), 'Degraded');
    await cluster.restart(cluster.log.filter(({ stream }) => stream === 'watcher')).rest();
    await inCloud(cluster, azure).rest();
    await cluster.pass(60_000);
    assert.equal(phase(), 'Degraded');
  });
});

describe('a new router with a session that is not from Sluice', () => {
  it('has its minutes to connect, although the cloud names its neighbors late', async () => {
    const cluster = BgpBench.withNodes('ab');
    const session = {
      name: 'load-balancer',
      uid: cluster.newUid(),
      node: 'worker-a',
      peer: '192.0.2.1',
      vrf: '',
      bgpStatus: 'Established',
      bfdStatus: '',
    };
    cluster.reportsDelayed = true;
    await cluster.observe({ kind: 'SessionObserved', session }).config(cloudConfig(azure)).rest();
    await inCloud(cluster, azure).rest();
    putNetwork(cluster, 'tenant');
    await cluster.routing(reference('blue', 'tenant')).rest();
    for (const peer of cloudAddresses) {
      const own = { ...session, name: peer, uid: cluster.newUid(), node: 'worker-b', peer };
      cluster.observe({ kind: 'SessionObserved', session: own });
    }
    await cluster.pass(300_000);
    assert.equal(cluster.routingState('v1beta1/blue').phase, 'Ready');
    await cluster.pass(600_000);
    assert.equal(cluster.routingState('v1beta1/blue').phase, 'Degraded');
  });
});
