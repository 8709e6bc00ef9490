/** A property test of the prober, on seeded histories. */
import assert from 'node:assert/strict';
import { seeds } from '../../seeds.ts';
import { FAULTS_MS, History } from './probes-histories.ts';

const CALM_MS = 20_000;

function assertNoFalseDeath({ timeline }: History): void {
  const hasFailed = (node: string) =>
    timeline.outages.get(node)?.some(({ path, from }) => path !== 'host' && from <= timeline.nowMs);
  for (const node of timeline.lost) assert.ok(hasFailed(node), `${node} has never failed`);
}

/** Without a host that is known to answer, a death takes the grace time. */
function limitMsOf({ settings, timeline }: History): number {
  const outages = [...timeline.outages.values()].flat();
  if (settings.hostPort === 0 || outages.some(({ path }) => path === 'host')) return 13_000;
  return settings.platform === 'AWS' ? 7_500 : 2_500;
}

describe('the prober, through random faults', () => {
  for (let seed = 1; seed <= seeds(600); seed++)
    it(`kills no healthy node, recovers, and then finds a death in time: seed ${seed}`, () => {
      const history = new History(seed);
      const { timeline, members, draw } = history;
      const check = () => assertNoFalseDeath(history);
      history.run(FAULTS_MS + CALM_MS, check);
      const { lost, suspects, isolated, watched } = timeline;
      assert.deepEqual([lost, suspects, isolated, watched.notReadyReason], [[], [], false, '']);
      const egressNodes = members.filter(({ isOnlyRouter }) => !isOnlyRouter);
      if (egressNodes.length < 2) return;
      const { name } = draw.one(egressNodes);
      const diedMs = timeline.nowMs + draw.between(0, 1_000);
      history.fail([name], { from: diedMs, to: Infinity });
      history.run(diedMs + limitMsOf(history), check);
      assert.deepEqual(timeline.lost, [name]);
    });
});
