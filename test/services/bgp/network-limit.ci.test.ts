/** frr-k8s refuses a copy with more than 50 routers: one for each network, and one more. */
import assert from 'node:assert/strict';
import { ADVERTISED } from '../../../core/annotations.ts';
import { cudnLabels } from '../../../services/bgp/state/object.ts';
import { planned } from '../../cli/planned.ts';
import { BgpBench } from './bench.ts';
import { givenRouting, NOW_MS } from './givens.ts';
import { CUDN, putNetwork, reference } from './networks.ts';
import { advertised, routesIn } from './ovnk.ts';
import { MINUTE } from './routed.ts';

const subnetOf = (number: number): string => `10.${100 + number}.0.0/16`;
const layer2 = (number: number): object => ({
  topology: 'Layer2',
  layer2: { role: 'Primary', ipam: { lifecycle: 'Persistent' }, subnets: [subnetOf(number)] },
});

function addRouting(cluster: BgpBench, number: number, createdMs = NOW_MS + number): BgpBench {
  const name = `n${number}`;
  const routing = givenRouting(name, { subnets: [subnetOf(number)], createdMs });
  return cluster.namespace(`app-${name}`, name).routing(routing);
}

async function withRoutings(total: number): Promise<BgpBench> {
  const cluster = await BgpBench.ready('a');
  for (let number = 1; number <= total; number++) addRouting(cluster, number);
  await cluster.rest();
  return cluster;
}

const phaseOf = (cluster: BgpBench, number: number): string =>
  cluster.routingState(`n${number}`).phase;

describe('the 50th routing', () => {
  it('waits for its network until another one is deleted', async () => {
    const cluster = await withRoutings(51);
    assert.equal(advertised(cluster).length, 49);
    assert.deepEqual([phaseOf(cluster, 49), phaseOf(cluster, 50)], ['Ready', 'Degraded']);
    assert.match(cluster.message('CUDNCreated', 'n50'), /at most 49 networks .*spec\.networkRef/);
    cluster.deleteRouting('n1');
    for (
      let hasChanged = true;
      hasChanged;
      hasChanged = cluster.decide() > 0 || (await cluster.react())
    )
      assert.ok(advertised(cluster).length <= 49);
    assert.deepEqual([phaseOf(cluster, 50), phaseOf(cluster, 51)], ['Ready', 'Degraded']);
  });

  it('works with a networkRef, as its message says', async () => {
    const cluster = await withRoutings(49);
    putNetwork(cluster, 'tenant', layer2(50));
    await cluster.routing(reference('blue', 'tenant')).rest();
    assert.ok(routesIn(cluster)['worker-a']?.includes(subnetOf(50)));
  });

  it('takes no place from a network that exists, even if it is older', async () => {
    const cluster = await withRoutings(49);
    await addRouting(cluster, 50, 0).rest();
    await cluster.restart(cluster.log.filter(({ stream }) => stream !== 'bgp')).rest();
    assert.deepEqual([advertised(cluster).length, phaseOf(cluster, 50)], [49, 'Degraded']);
  });

  it("is counted with someone else's network that has the label", async () => {
    const cluster = await withRoutings(48);
    putNetwork(cluster, 'tenant', layer2(60), { [ADVERTISED]: 'true' });
    await addRouting(cluster, 49).rest();
    assert.equal(advertised(cluster).length, 49);
  });

  it('keeps a network that an earlier release has created', async () => {
    const cluster = await withRoutings(49);
    putNetwork(cluster, 'cluster-udn-n50', layer2(50), cudnLabels);
    await addRouting(cluster, 50).rest();
    assert.deepEqual([advertised(cluster).length, phaseOf(cluster, 50)], [50, 'Ready']);
  });

  it('is predicted by sluice plan', async () => {
    const verdictAfter = async (total: number) => {
      const { log, nowMs } = (await withRoutings(total)).namespace('app-next', 'next');
      const spec = { network: { name: 'next', subnets: [subnetOf(60)] } };
      const kind = { apiVersion: 'networking.openshift.io/v1alpha1', kind: 'CUDNBgpRouting' };
      return planned(log, nowMs, [{ ...kind, metadata: { name: 'next' }, spec }]);
    };
    assert.deepEqual((await verdictAfter(48)).reasons, []);
    const { reasons, problems } = await verdictAfter(49);
    assert.deepEqual(reasons, ['warning Degraded']);
    assert.match(JSON.stringify(problems), /networkRef/);
  });
});

describe('a routing that was never advertised', () => {
  async function withoutCopies(): Promise<BgpBench> {
    const cluster = await withRoutings(1);
    cluster.ovnStopped = true;
    await addRouting(cluster, 2).rest();
    const created = { type: 'NetworkCreated', status: 'True', reason: 'Created', message: '' };
    const conditions = [{ ...created, observedGeneration: 0, sinceMs: 1 }];
    cluster.put(CUDN, 'cluster-udn-n2', { conditions });
    await cluster.rest();
    return cluster;
  }

  it('is not Ready when its network is created', async () => {
    assert.equal(phaseOf(await withoutCopies(), 2), 'Configuring');
  });

  it('is not Ready when its namespace is deleted', async () => {
    const cluster = await withoutCopies();
    await cluster.namespace('app-n2', 'n2', { deleting: true }).pass(MINUTE);
    assert.equal(phaseOf(cluster, 2), 'Degraded');
  });
});
