/** EC2 answers in many small pages, of which every other one is empty. */
import assert from 'node:assert/strict';
import { topology } from '../../../dev/emulators/aws/region.ts';
import { OWNER, peerCalls, scene } from './cluster.ts';

describe('aws-sync deletes a stale peer', () => {
  for (const [when, emptyFirstPage, pageMs] of [
    ['each list begins with an empty page', true, 0],
    ['a discovery takes longer than its interval', false, 2_500],
  ] as const)
    it(`when ${when}`, async () => {
      const awsOptions = { pageSize: 2, emptyPages: true, emptyFirstPage };
      const s = scene({ awsOptions, size: { nodes: 6 } });
      const { region, aws } = s.bench;
      for (const { id } of topology(region).endpoints)
        for (const address of ['10.9.0.1', '10.9.0.2']) region.peer(id, address);
      await s.bench.run(30_000);
      const tags = { 'managed-by': OWNER };
      const stale = region.peer(s.made.endpoints[0]?.id ?? '', '10.0.1.250', { tags });
      if (pageMs > 0) aws.fault({ action: '*', kind: 'slow', ms: pageMs, times: Infinity });
      await s.bench.run(pageMs > 0 ? 360_000 : 120_000);
      assert.deepEqual(peerCalls(s), [12, 1]);
      assert.ok(region.livePeers().every(({ id }) => id !== stale.id));
    });
});
