/** A config without timers or BFD, beside real neighbors that offer FRR's 180 s. */
import assert from 'node:assert/strict';
import { TIMEOUT_MS } from '../../seeds.ts';
import { describeRealBgp } from './describe.ts';
import { openRoutedSite, type RoutedSite, slowPollMs } from './routed-site.ts';

/** This is the hold time, and a second for the neighbor to update its table. */
const MAX_STALE_MS = 31_000;

describeRealBgp('a router that dies under the default settings', function (ground) {
  this.timeout(TIMEOUT_MS * 1.5);
  let site: RoutedSite;
  before(async () => {
    site = await openRoutedSite(ground(), { pollMs: slowPollMs, bgp: {} });
  });
  after(() => site?.stop());

  it('loses its route within 30 s', async () => {
    await site.cutFirstNode();
    const staleMs = await site.untilRoutes('b');
    console.log(`    the route stayed for ${Math.round(staleMs)} ms`);
    assert.ok(staleMs <= MAX_STALE_MS, `${staleMs} ms`);
  });
});
