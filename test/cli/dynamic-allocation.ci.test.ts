/** With dynamic allocation, a router has a network's route only while it has a pod of it. */
import assert from 'node:assert/strict';
import type { BgpBench } from '../services/bgp/bench.ts';
import { MINUTE, routed } from '../services/bgp/routed.ts';
import { ask } from './direct/ask.ts';
import { drained } from './router-answers.ts';
import { logOf } from './stage.ts';

const [CUDN, PROD] = ['ClusterUserDefinedNetwork', 'cluster-udn-prod'] as const;
const CURE = /run a DaemonSet of the network on the routers/;

/** The stand-in has no pods, so it is stopped, and the copies of these routers go by hand. */
async function withoutPodsOn(routers: readonly string[], isDynamic = true, given?: BgpBench) {
  const cluster = given ?? (await routed('ab'));
  cluster.ovnStopped = true;
  const { conditions } = cluster.object(CUDN, PROD) ?? assert.fail();
  const selected = { ...(conditions[0] ?? assert.fail()), type: 'NodesSelected' };
  if (isDynamic) cluster.put(CUDN, PROD, { conditions: [...conditions, selected] });
  for (const { name, advertised, annotations } of [...cluster.objects.values()])
    if (advertised && routers.some((node) => JSON.stringify(annotations).includes(node)))
      cluster.remove('FRRConfiguration', name);
  await cluster.rest();
  await cluster.pass(2 * MINUTE);
  return cluster;
}

const onLog = ({ log, nowMs }: BgpBench, line: string) =>
  ask(line.split(' '), { log: logOf(log), nowMs });

describe('a router without a pod of a network that is allocated dynamically', () => {
  it('is named by status and by why, with the cure', async () => {
    const cluster = await withoutPodsOn(['worker-b']);
    for (const line of ['status', 'why cudnbgprouting/prod']) {
      const { code, out } = await onLog(cluster, line);
      assert.equal(code, 0, out);
      assert.match(out, /network cluster-udn-prod has no pod on worker-b, and so no route/);
      assert.match(out, new RegExp(CURE, 'i'));
    }
  });

  it('is named by the drain that waits for it', async () => {
    const { isSafe, failure } = await drained(await withoutPodsOn(['worker-b']), ['worker-a']);
    assert.equal(isSafe, false);
    assert.match(failure, /worker-a keeps its BGP routes.* has no pod on worker-b/);
    assert.match(failure, CURE);
    assert.doesNotMatch(failure, /does-not-come-back/);
  });

  it('is not blamed by a drain that waits for another router', async () => {
    const cluster = await routed('abc');
    await cluster.addNode('worker-a2', 'a').rest();
    await cluster.pass(5 * MINUTE);
    await withoutPodsOn(['worker-c'], true, cluster);
    await cluster.pod('worker-a2', false).rest();
    const { failure } = await drained(cluster, ['worker-a']);
    assert.match(failure, /has them from worker-a2 \(docs.*does-not-come-back\)/);
  });

  it('is named for an address that has no route', async () => {
    const cluster = await withoutPodsOn(['worker-a', 'worker-b']);
    const { code, out } = await onLog(cluster, 'why 10.100.0.9');
    assert.equal(code, 1);
    assert.match(out, /no node advertises 10\.100\.0\.9.* has no pod on worker-a, worker-b/);
    assert.match(out, CURE);
    assert.doesNotMatch(out, /make a node a router/);
  });

  it('is not blamed where each router has a pod, or without dynamic allocation', async () => {
    for (const cluster of [await withoutPodsOn([]), await withoutPodsOn(['worker-b'], false)])
      assert.doesNotMatch((await onLog(cluster, 'status')).out, /has no pod|DaemonSet/);
  });
});
