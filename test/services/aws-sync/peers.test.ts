/** AWS: a peer at each endpoint for each router node (`docs/reference/clouds.md`). */
import assert from 'node:assert/strict';
import { must } from '../../../core/assert.ts';
import { Killed } from './bench.ts';
import {
  calls,
  existingPeer,
  gone,
  living,
  message,
  node,
  OWNER,
  peerCalls,
  scene,
  standing,
} from './cluster.ts';

const MINUTE = 60_000;

describe('aws-sync', () => {
  it('creates a peer at each endpoint for each router node of its subnet', async () => {
    const s = scene();
    await s.bench.run(30_000);
    const peers = s.bench.region.livePeers();
    assert.equal(peers.length, 6);
    for (const { endpointId, address, asn, liveness, tags } of peers) {
      const { subnetId } = must(
        s.made.endpoints.find(({ id }) => id === endpointId),
        endpointId,
      );
      const machine = must(
        s.made.nodes.find((one) => one.address === address),
        address,
      );
      assert.equal(machine.subnet, subnetId);
      assert.deepEqual([asn, liveness, tags['managed-by']], [65_001, 'bgp-keepalive', OWNER]);
    }
    s.bench.aws.check();
  });

  it('creates peers with BFD if the config says so', async () => {
    const s = scene({ config: { livenessDetection: 'bfd' } });
    await s.bench.run(30_000);
    const modes = s.bench.region.livePeers().map(({ liveness }) => liveness);
    assert.deepEqual(new Set(modes), new Set(['bfd']));
  });

  it('creates a peer although a deleted one is still listed', async () => {
    const s = scene();
    const [endpoint] = s.made.endpoints;
    const tags = { 'managed-by': OWNER };
    existingPeer(s, {
      state: 'deleted',
      tags,
    });
    s.bench.region.peer(endpoint?.id ?? '', '10.0.1.99', { state: 'deleted', tags });
    await s.bench.run(3 * MINUTE);
    assert.deepEqual(peerCalls(s), [6, 0]);
  });

  it('waits until a peer is deleted before it creates its successor', async () => {
    const s = scene({ awsOptions: { deletingMs: 40_000 } });
    const [endpoint] = s.made.endpoints;
    const address = s.made.nodes[0]?.address ?? '';
    s.bench.region.peer(endpoint?.id ?? '', address, {
      state: 'deleting',
      tags: { 'managed-by': OWNER },
    });
    await s.bench.run(30_000);
    assert.equal(calls(s, 'CreateRouteServerPeer'), 5);
    await s.bench.run(30_000);
    assert.deepEqual(peerCalls(s), [6, 0]);
    s.bench.aws.check();
  });

  it('creates a peer again that somebody deleted', async () => {
    const s = scene();
    await s.bench.run(30_000);
    const [peer] = s.bench.region.livePeers();
    s.bench.region.setPeer(peer?.id ?? '', { state: 'deleting' });
    await s.bench.until('it is back', 3 * MINUTE, () => {
      const all = s.bench.region.livePeers();
      return all.length === 6 && all.every(({ state }) => state === 'available');
    });
    assert.equal(calls(s, 'CreateRouteServerPeer'), 7);
  });

  it('replaces a failed peer, but not in a hot loop', async () => {
    const s = scene();
    const address = s.made.nodes[0]?.address ?? '';
    s.bench.region.failPeersAt(address, 'no route');
    await s.bench.run(10 * MINUTE);
    const tries = calls(s, 'CreateRouteServerPeer') - 4;
    assert.ok(tries >= 6 && tries <= 20, `${tries} creates in ten minutes for two peers`);
    assert.match(message(s.bench), /no route/);
    s.bench.region.failPeersAt(address, undefined);
    await s.bench.until('it works', 5 * MINUTE, () => standing(s.bench) === 'True Reconciled');
    s.bench.aws.check();
  });

  it('recognizes its peers when their tags appear late', async () => {
    for (const manners of [{ tagOnCreate: false }, { tagDelayMs: 20_000 }]) {
      const s = scene({ awsOptions: manners });
      await s.bench.run(5 * MINUTE);
      assert.equal(calls(s, 'CreateRouteServerPeer'), 6);
      const owners = s.bench.region.livePeers().map(({ tags }) => tags['managed-by']);
      assert.deepEqual(new Set(owners), new Set([OWNER]), JSON.stringify(manners));
      assert.equal(standing(s.bench), 'True Reconciled');
      s.bench.aws.check();
    }
  });

  it('creates no second peer while the list lags behind', async () => {
    const s = scene({ awsOptions: { lagsMs: [0, 8_000, 20_000] } });
    await s.bench.run(5 * MINUTE);
    assert.equal(living(s).length, 6);
    assert.equal(calls(s, 'CreateRouteServerPeer'), 6);
    s.bench.aws.check();
  });

  it('creates the peers of a new node before it deletes those of the old one', async () => {
    const s = scene();
    await s.bench.run(30_000);
    const old = must(s.made.nodes[0], 'a node');
    const machine = s.bench.region.replace(old.id);
    s.bench.observe(gone('worker-0'), node('worker-9', machine));
    await s.bench.run(20_000);
    assert.deepEqual(peerCalls(s), [8, 0]);
    await s.bench.run(3 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 2);
    const addresses = s.bench.region.livePeers().map(({ address }) => address);
    assert.equal(addresses.filter((address) => address === machine.address).length, 2);
    assert.ok(!addresses.includes(old.address));
    assert.equal(living(s).length, 6);
    s.bench.aws.check();
  });

  it('looks at a new node within a second, even just after a discovery', async () => {
    const s = scene();
    await s.bench.run(30_000);
    const before = calls(s, 'DescribeInstances');
    await s.bench.until('a discovery', 10 * MINUTE, () => calls(s, 'DescribeInstances') > before);
    const machine = s.bench.region.replace(must(s.made.nodes[0], 'a node').id);
    s.bench.observe(node('worker-9', machine));
    await s.bench.run(1_250);
    assert.equal(calls(s, 'DescribeInstances'), before + 2);
  });

  it('keeps the peers of a node that comes back with the same address', async () => {
    const s = scene();
    await s.bench.run(30_000);
    const machine = s.bench.region.replace(s.made.nodes[0]?.id ?? '', { sameAddress: true });
    s.bench.observe(gone('worker-0'), node('worker-9', machine));
    await s.bench.run(5 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0);
    assert.equal(calls(s, 'ModifyNetworkInterfaceAttribute'), 4);
  });

  it('deletes nothing for ten minutes when no node is a router', async () => {
    const s = scene();
    await s.bench.run(30_000);
    for (let index = 0; index < 3; index++) s.bench.observe(gone(`worker-${index}`));
    await s.bench.run(9 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0);
    assert.equal(standing(s.bench, 'NodeInventoryComplete'), 'False NoRouterNode');
    await s.bench.run(90_000);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 2);
    await s.bench.run(10 * MINUTE);
    assert.equal(living(s).length, 0);
  });

  it('deletes at most a third of its peers in a minute', async () => {
    const s = scene({ size: { nodes: 30 } });
    await s.bench.run(2 * MINUTE);
    for (let index = 1; index < 30; index++) s.bench.observe(gone(`worker-${index}`));
    await s.bench.run(60_000);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 20);
    await s.bench.run(15 * MINUTE);
    assert.equal(living(s).length, 2);
    s.bench.aws.check();
  });

  it('deletes the worse of two peers for the same node', async () => {
    const s = scene();
    await s.bench.run(30_000);
    const [peer] = s.bench.region.livePeers();
    const { endpointId = '', address = '' } = peer ?? {};
    s.bench.region.peer(endpointId, address, { state: 'failing', tags: { 'managed-by': OWNER } });
    await s.bench.run(3 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 1);
    assert.ok(s.bench.region.livePeers().some(({ id }) => id === peer?.id));
  });

  it('does not delete a peer whose tag has changed since the list', async () => {
    const s = scene();
    await s.bench.run(30_000);
    s.bench.observe(gone('worker-0'));
    const others = s.bench.region
      .livePeers()
      .filter(({ address }) => address === s.made.nodes[0]?.address);
    for (const { id } of others)
      s.bench.region.setPeer(id, { tags: { 'managed-by': 'terraform' } });
    await s.bench.run(5 * MINUTE);
    assert.equal(calls(s, 'DeleteRouteServerPeer'), 0);
    s.bench.aws.check();
  });
});

describe('a creation that is sent long after it was decided', () => {
  it('is not repeated after a restart, while AWS does not list the peer yet', async () => {
    const s = scene({ size: { zones: 1, nodes: 1 }, awsOptions: { lagsMs: [28_000] } });
    const { bench } = s;
    await bench.run(3 * MINUTE);
    const before = calls(s, 'CreateRouteServerPeer');
    const { latencyMs } = bench.network;
    bench.onDecided = () => {
      const isCreating = bench.state.inFlight.size > 0;
      bench.network.latencyMs = isCreating ? 15_000 : latencyMs;
    };
    bench.network.onCall = (moment, action) => {
      if (moment !== 'after' || action !== 'CreateRouteServerPeer') return;
      bench.network.onCall = () => {};
      bench.restart();
      throw new Killed();
    };
    bench.region.forget(must(bench.region.livePeers()[0], 'a peer').id);
    await bench.run(5 * MINUTE);
    assert.equal(calls(s, 'CreateRouteServerPeer') - before, 1);
    assert.equal(living(s).length, 2);
  });
});
