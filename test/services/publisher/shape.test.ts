/** The publisher follows a CRD whose status subresource appears or disappears. */
import assert from 'node:assert/strict';
import { item, openScene } from './scene.ts';

describe('the publisher', () => {
  for (const before of [false, true])
    it(`writes the status after the CRD ${before ? 'lost' : 'got'} its subresource`, async () => {
      const scene = await openScene(['web']);
      scene.model.statusSubresource = before;
      await scene.restart();
      await scene.assign('web', [item('10.0.0.1', 'n1')]);
      scene.model.statusSubresource = !before;
      await scene.assign('web', [item('10.0.0.1', 'n2')]);
      await scene.pass(1_000);
      assert.deepEqual(scene.items(), [item('10.0.0.1', 'n2')]);
    });

  it('writes the status even if an admission policy refuses the mark', async () => {
    const scene = await openScene(['web']);
    await scene.assign('web', [item('10.0.0.1', 'n1')], [], ({ body }) =>
      JSON.stringify(body ?? '').includes('egressip-mark') ? 422 : 0,
    );
    assert.deepEqual(scene.items(), [item('10.0.0.1', 'n1')]);
    assert.equal(scene.model.mark('web'), '');
    assert.equal(scene.summaries('could not write').length, 1);
  });
});
