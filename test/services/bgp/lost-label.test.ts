/** OVN-Kubernetes deletes the copies of an object that loses its label, so it gives no cover. */
import assert from 'node:assert/strict';
import { ADVERTISED } from '../../../core/annotations.ts';
import type { BgpBench } from './bench.ts';
import { updateOvnk } from './ovnk.ts';
import { APPLIED, configIn, MINUTE, nextHops, routed, zonesWith } from './routed.ts';

const ZONE_B = 'cudn-bgp-us-east-1b';

function removeLabel(cluster: BgpBench) {
  const { [ADVERTISED]: _, ...labels } = cluster.object('FRRConfiguration', ZONE_B)?.labels ?? {};
  cluster.put('FRRConfiguration', ZONE_B, { labels });
}

const beginEdit = (cluster: BgpBench) =>
  cluster.config({ ...configIn(cluster), connectTime: '5s', generation: 2 }).decide();

/** A neighbor needs seconds to learn the routes of a new copy, so the other router must stay. */
async function assertOtherRouterStays(cluster: BgpBench) {
  updateOvnk(cluster);
  assert.equal(nextHops(cluster), 'a');
  await cluster.react();
  assert.match(nextHops(cluster), /a/);
  await cluster.rest();
  await cluster.pass(20 * MINUTE);
  assert.equal(cluster.condition(APPLIED), 'True Applied');
  assert.deepEqual([zonesWith(cluster, '"5s"'), nextHops(cluster)], ['ab', 'ab']);
}

describe('a router whose FRRConfiguration has lost its label', () => {
  it('gives no cover, although its copy still exists', async () => {
    const cluster = await routed('ab');
    removeLabel(cluster);
    beginEdit(cluster);
    await assertOtherRouterStays(cluster);
  });
});
