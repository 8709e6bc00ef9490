/** FRR goes on while ovnkube-node is away, so its router stays in service. */
import assert from 'node:assert/strict';
import type { Outage } from '../../simulator/probe-port.ts';
import { withRouters } from '../watcher/router-timeline.ts';
import type { BgpBench } from './bench.ts';
import { APPLIED, changeNode, edit, MINUTE, nextHops, routed } from './routed.ts';

const RESTART: Outage = { from: 3_000, to: 43_000, path: 'agent' };
const CLOSED_PORT: Outage = { from: 3_000, to: Infinity, path: 'agent', refused: true };

/** The names in the watcher's timeline of two routers of each kind. */
const kinds = {
  'without egress IPs': ['router-0', 'router-1'],
  'that is an egress node': ['worker-0', 'worker-1'],
};

/**
 * Gives bgp what a real prober reports in the first 45 s, as reports on worker-a and worker-b.
 * Calls `eachSecond` meanwhile.
 */
async function play(
  cluster: BgpBench,
  failing: readonly string[],
  outage: Outage,
  eachSecond: (second: number) => unknown = () => {},
): Promise<void> {
  const timeline = withRouters({ egressNodes: 5 }).fail(failing, outage);
  for (let second = 3; second <= 45; second++) {
    for (const [, fact] of timeline.run(second * 1_000).watched.written.splice(0)) {
      if (fact.kind !== 'ReachabilityObserved' || !failing.includes(fact.name)) continue;
      cluster.observe({ ...fact, name: `worker-${'ab'[failing.indexOf(fact.name)]}` });
    }
    await cluster.rest();
    await cluster.pass(1_000);
    await eachSecond(second);
  }
}

/** The grace of a new router has ended. */
async function settled(letters: string): Promise<BgpBench> {
  const cluster = await routed(letters);
  await cluster.pass(20 * MINUTE);
  return cluster;
}

function assertReady(cluster: BgpBench): void {
  assert.deepEqual([cluster.configState().phase, cluster.routingState().phase], ['Ready', 'Ready']);
}

for (const [kind, names] of Object.entries(kinds))
  describe(`a router ${kind}`, () => {
    const first = names.slice(0, 1);

    it('stays Ready as the only one while its ovnkube-node restarts', async () => {
      const cluster = await settled('a');
      await play(cluster, first, RESTART, () => assertReady(cluster));
    });

    it('stays Ready when the health port closes on both routers', async () => {
      const cluster = await settled('ab');
      await play(cluster, names, CLOSED_PORT, () => assertReady(cluster));
    });

    it('stops no rollout while its ovnkube-node restarts', async () => {
      const rollOut = async (failing: readonly string[]): Promise<readonly string[]> => {
        const cluster = await settled('ab');
        const course: string[] = [];
        await play(cluster, failing, RESTART, async (second) => {
          if (second === 5) await edit(cluster, { localASN: 65_077 });
          course.push(`${nextHops(cluster)} ${cluster.message(APPLIED)}`);
        });
        return course;
      };
      assert.deepEqual(await rollOut(first), await rollOut([]));
    });

    it('replaces its drained partner right after such a restart', async () => {
      const cluster = await settled('ab');
      await play(cluster, first, RESTART);
      await changeNode(cluster, 'worker-b', { drainReason: 'annotation' }).rest();
      await cluster.pass(15_000);
      assert.equal(nextHops(cluster), 'a');
    });

    it('replaces no drained partner once it has died', async () => {
      const cluster = await settled('ab');
      cluster.silentReporters.add('worker-a');
      await play(cluster, first, { from: 40_000, to: Infinity });
      await changeNode(cluster, 'worker-b', { drainReason: 'annotation' }).rest();
      await cluster.pass(15_000);
      assert.match(nextHops(cluster), /b/);
    });
  });
