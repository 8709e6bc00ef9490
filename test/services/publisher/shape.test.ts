/** The publisher follows a CRD whose status subresource appears or disappears. */
import assert from 'node:assert/strict';
import { item, openBench } from './egress-bench.ts';

describe('the publisher', () => {
  for (const before of [false, true])
    it(`writes the status after the CRD ${before ? 'lost' : 'got'} its subresource`, async () => {
      const bench = await openBench(['web']);
      bench.model.statusSubresource = before;
      await bench.restart();
      await bench.assign('web', [item('10.0.0.1', 'n1')]);
      bench.model.statusSubresource = !before;
      await bench.assign('web', [item('10.0.0.1', 'n2')]);
      await bench.pass(1_000);
      assert.deepEqual(bench.items(), [item('10.0.0.1', 'n2')]);
    });

  it('writes the status even if an admission policy refuses the mark', async () => {
    const bench = await openBench(['web']);
    await bench.assign('web', [item('10.0.0.1', 'n1')], [], ({ body }) =>
      JSON.stringify(body ?? '').includes('egressip-mark') ? 422 : 0,
    );
    assert.deepEqual(bench.items(), [item('10.0.0.1', 'n1')]);
    assert.equal(bench.model.mark('web'), '');
    assert.equal(bench.summaries('could not write').length, 1);
  });
});
