/** What `sluice drain` waits for on a BGP router. */
import assert from 'node:assert/strict';
import { KubeFailure, type OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { drain } from '../../cli/drain/drain.ts';
import { RouterDrains } from '../../cli/drain/routers.ts';
import { DRAIN } from '../../core/annotations.ts';
import { kinds } from '../../core/kinds.ts';
import { BgpBench } from '../services/bgp/bench.ts';
import { changeNode, nextHops, routed, silence } from '../services/bgp/routed.ts';
import { drained, listOf } from './router-answers.ts';
import { screenAt } from './stage.ts';

const { signal } = new AbortController();

async function draining(letters: string) {
  const bench = await routed(letters);
  changeNode(bench, 'worker-a', { drainReason: 'annotation', annotations: { [DRAIN]: 'true' } });
  const server = { status: 200, runningConfig: 'router bgp 65001\n  network 10.100.0.0/16' };
  const cluster = {
    get: async () => ({ status: 200, body: { metadata: {}, status: server } }),
    list: async (collection: string) => {
      if (server.status === 200) return listOf(bench, collection);
      throw new KubeFailure(collection, {
        status: server.status,
        body: {},
        message: 'no',
        retryAfterMs: 0,
      });
    },
  };
  const drains = new RouterDrains(cluster as unknown as OpenCluster, ['worker-a'], undefined);
  const obstacleAt = (ms: number) => drains.update(ms, signal).then(() => drains.obstacle);
  return { bench, server, cluster, drains, obstacleAt };
}

/** The whole command, in a cluster without EgressIPs. */
function runDrain(cluster: object): Promise<number> {
  const whole = {
    ...cluster,
    request: async () => ({ status: 200 }),
    async *watch() {
      yield [{ kind: 'Replaced', objects: [] }];
    },
  };
  const ask = { nodes: ['worker-a'], undo: false, wait: true, timeoutMs: 60_000 };
  return drain(whole as unknown as OpenCluster, ask, screenAt(0));
}

/** A hand-written RouteAdvertisements takes each network, and the sessions of each object. */
function advertiseByHand(bench: BgpBench): Promise<number> {
  const networks = {
    networkSelectionType: 'ClusterUserDefinedNetworks',
    clusterUserDefinedNetworkSelector: { networkSelector: {} },
  };
  const spec = {
    advertisements: ['PodNetwork'],
    networkSelectors: [networks],
    frrConfigurationSelector: {},
    nodeSelector: {},
  };
  bench.put('RouteAdvertisements', 'legacy', { spec: JSON.stringify(spec) });
  return bench.rest();
}

describe('the drain by a role that may not list FRRNodeStates', () => {
  it('still waits for the routes', async () => {
    const { cluster, obstacleAt } = await draining('ab');
    const { list } = cluster;
    cluster.list = async (collection) => {
      if (collection !== kinds.FRRNodeState.collection) return list(collection);
      throw new KubeFailure(collection, { status: 403, body: {}, message: 'no', retryAfterMs: 0 });
    };
    assert.match(await obstacleAt(0), /BGP routes still lead to worker-a/);
  });

  it('fails if it may not get them either', async () => {
    const { cluster, obstacleAt } = await draining('ab');
    const { get } = cluster;
    const refusal = { status: 403, body: {}, message: 'no' };
    const refusing = async (path: string) => (path.includes('frrnodestates') ? refusal : get());
    Object.assign(cluster, { get: refusing });
    await assert.rejects(obstacleAt(0), { exitCode: 1, message: /the-rights-of-a-drain/ });
  });
});

describe('the drain in a cluster whose frr-k8s runs in another namespace', () => {
  it('fails, because it cannot see the routers', async () => {
    const { cluster, obstacleAt } = await draining('ab');
    const { list } = cluster;
    cluster.list = async (collection) =>
      collection.endsWith('frrconfigurations') ? [] : list(collection);
    await assert.rejects(obstacleAt(0), { exitCode: 1, message: /set SLUICE_FRR_NAMESPACE/ });
  });
});

describe('the drain of a node with hand-written routes', () => {
  const warning = /worker-a still advertises network cluster-udn-prod .*legacy/;

  it('names the network that a router of Sluice keeps, and does not wait for it', async () => {
    const { bench, drains, obstacleAt } = await draining('ab');
    await advertiseByHand(bench);
    assert.equal(nextHops(bench), 'ab');
    await obstacleAt(0);
    assert.equal(await obstacleAt(60_000), '');
    assert.match(drains.warnings.join(), warning);
  });

  it('names the network without any config', async () => {
    const { bench, drains, obstacleAt } = await draining('ab');
    await advertiseByHand(bench);
    bench.configs.clear();
    assert.equal(await obstacleAt(0), '');
    assert.match(drains.warnings.join(), warning);
  });
});

describe('the drain of a router', () => {
  it('waits for the copy to go, and then for FRR', async () => {
    const { bench, server, drains, obstacleAt } = await draining('ab');
    assert.match(await obstacleAt(0), /BGP routes still lead to worker-a/);
    await bench.rest();
    assert.match(await obstacleAt(10_000), /FRR is withdrawing/);
    assert.match(await obstacleAt(600_000), /frr-k8s has not reported/);
    server.runningConfig = 'router bgp 65001';
    assert.equal(await obstacleAt(610_000), '');
    assert.match(drains.warnings[0] ?? '', /^neighbors \S+, 10\.0\.1\.47 have no other router/);
    assert.match(drains.warnings[1] ?? '', /^if worker-b, the only other router, fails, [^,]*$/);
  });

  it('waits while the other router is Ready, but has no session yet', async () => {
    const { bench, obstacleAt } = await draining('ab');
    silence(bench, 1);
    await bench.rest();
    assert.match(
      await obstacleAt(0),
      /worker-a keeps its BGP routes until neighbor 10\.0\.2\.91, \S+ has them from worker-b/,
    );
    bench.silentPeers.clear();
    await bench.pass(60_000);
    assert.match(await obstacleAt(60_000), /FRR is withdrawing/);
  });

  it('waits while Sluice has not yet taken the other router back', async () => {
    const { bench, obstacleAt } = await draining('ab');
    changeNode(bench, 'worker-a', { drainReason: '' });
    await changeNode(bench, 'worker-b', { drainReason: 'annotation' }).rest();
    assert.match(await obstacleAt(0), /has them from worker-b/);
    assert.match(await obstacleAt(600_000), /has them from worker-b/);
  });

  it('fails for the last router, which keeps its routes', async () => {
    const { bench, cluster } = await draining('a');
    await bench.rest();
    assert.equal(nextHops(bench), 'a');
    await assert.rejects(runDrain(cluster), {
      exitCode: 1,
      message: /^worker-a is not drained: .* routes stay on worker-a.* drain worker-a --undo$/,
    });
  });

  it('succeeds for the only router while nothing is advertised', async () => {
    const bench = await BgpBench.ready('a');
    assert.ok((await drained(bench, ['worker-a'])).isSafe);
  });

  it('waits for an API server that fails, and fails without the rights', async () => {
    const { server, obstacleAt } = await draining('ab');
    server.status = 500;
    assert.match(await obstacleAt(0), /cannot be read/);
    server.status = 403;
    await assert.rejects(obstacleAt(10_000), { exitCode: 1, message: /cannot be read/ });
  });
});
