/** Only a router that loads its configuration proves an edit to the others. */
import assert from 'node:assert/strict';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, zones3 } from './givens.ts';
import { allSessions } from './ovnk.ts';
import { APPLIED, edit, MINUTE } from './routed.ts';

const NEW_ASN = 65_010;

/** One peer group, whose routers are worker-0, worker-1 and so on. */
async function oneGroup(routers: number): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('');
  for (let index = 0; index < routers; index++) {
    const node = `worker-${index}`;
    cluster.addNode(node, 'a').label(node, 'kubernetes.io/hostname', node);
  }
  cluster.config(givenConfig({ zones: zones3.slice(0, 1) }));
  await cluster.namespace('app', 'prod').routing(givenRouting()).rest();
  await cluster.pass(5 * MINUTE);
  return cluster;
}

const changed = (cluster: BgpBench): ReadonlySet<string> =>
  new Set(allSessions(cluster).flatMap((one) => (one.localAsn === NEW_ASN ? one.node : [])));

describe('a router that loads nothing after its turn', () => {
  it('no longer lets the rollout pass a second router that loads nothing', async () => {
    const cluster = await oneGroup(4);
    await edit(cluster, { localASN: NEW_ASN });
    for (const node of ['worker-1', 'worker-2', 'worker-3']) cluster.mistypedNodes.add(node);
    for (let second = 0; /worker-1 is Queued/.test(cluster.message(APPLIED)); second++) {
      assert.ok(second < 600, 'the first turn ends');
      await cluster.pass(1_000);
    }
    cluster.mistypedNodes.add('worker-0');
    await cluster.rest();
    await cluster.pass(60 * MINUTE);
    cluster.mistypedNodes.delete('worker-3');
    await cluster.rest();
    assert.deepEqual([...changed(cluster)], ['worker-0']);
    cluster.mistypedNodes.clear();
    await cluster.rest();
    await cluster.pass(60 * MINUTE);
    assert.equal(changed(cluster).size, 4);
  });
});
