/** The metrics page. */
import assert from 'node:assert/strict';
import type { Metric } from '../../core/service.ts';
import { metricsOf } from '../../runtime/metrics.ts';
import { initialStats } from '../../runtime/stats.ts';

describe('the metrics page', () => {
  it('waits for costly metrics, but not for long, and leaves the event loop free', async () => {
    let [steps, reads, rounds] = [0, 0, 0];
    const counting = setInterval(() => rounds++, 1);
    const metrics = (): Metric[] => {
      reads++;
      return ['a', 'b'].map((name) => ({ name, help: name, kind: 'gauge', value: steps }));
    };
    const stats = { ...initialStats(), metrics, refreshMetrics: () => ++steps !== 3 };
    const { text } = await metricsOf(stats).page();
    assert.match(text, /^sluice_a 3$/m);
    assert.match(text, /^sluice_b 3$/m);
    assert.equal(reads, 1, 'each page reads the metrics once');
    // Now there is no end of the work.
    await metricsOf(stats).page();
    clearInterval(counting);
    assert.ok(steps > 10 && rounds > 1, `${steps} steps, ${rounds} rounds`);
  });
});
