/** The programs of the image on AWS, with the chart's permissions and the real login. */
import assert from 'node:assert/strict';
import { aws } from './emulated.ts';
import { CloudSite } from './site.ts';

describe('the chart on aws', () => {
  const site = new CloudSite(aws);

  before(() => site.open({ nodes: 1 }));
  after(() => site.stop());

  it('becomes Available with a role, and has two sessions for a node', async () => {
    await site.configure();
    await site.peered([1]);
    assert.deepEqual(site.cloud.addresses(), ['10.0.2.1', '10.0.2.1']);
  });
});
