/** A silent node makes the watcher probe all others, which takes time among thousands. */
import assert from 'node:assert/strict';
import { usualProbes } from './bench.ts';
import { Timeline } from './probes-timeline.ts';

const NODES = 3_000;
const outage = { from: 12_000, to: Infinity };

/** The probes cost what they do in a watcher that gets half a core. */
function slowProber(settings = usualProbes): Timeline {
  const timeline = new Timeline(NODES, settings, 50).run(outage.from);
  timeline.costMs = 0.3;
  timeline.probes = 0;
  return timeline;
}

describe('a sweep over thousands of nodes', () => {
  it('doubts no node whose probe only waits in the watcher', () => {
    const timeline = slowProber().fail(['worker-7'], outage);
    timeline.run(outage.from + 9_000);
    assert.deepEqual(timeline.lost, ['worker-7']);
    const suspected = timeline.watched.written.filter(
      ([, fact]) => fact.kind === 'ReachabilityObserved' && fact.suspect,
    );
    assert.equal(suspected.length, 0);
    const extra = timeline.probes - 9 * 500;
    assert.ok(extra < 1.1 * NODES, `${extra} probes beyond the usual 500 each second`);
  });

  for (const graceMs of [usualProbes.graceMs, 1_000])
    it(`loses no node if the prober is isolated, with a grace time of ${graceMs} ms`, () => {
      const timeline = slowProber({ ...usualProbes, graceMs });
      timeline.fail(timeline.names(0.1 * NODES, NODES), outage).run(outage.from + 6_000);
      assert.deepEqual([timeline.isolated, timeline.lost.length], [true, 0]);
    });
});

describe('a watcher that loses all its routes', () => {
  for (const nodes of [1, 2, 3, 10])
    it(`loses none of ${nodes} nodes`, () => {
      const timeline = new Timeline(nodes).run(outage.from);
      timeline.cutOff({ from: outage.from, to: outage.from + 14_000 }).run(outage.from + 30_000);
      assert.deepEqual(timeline.lost, []);
    });
});
