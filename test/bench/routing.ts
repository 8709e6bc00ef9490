/** What edits, drains and a dead router cost a routed network, by the tables of real routers. */
import assert from 'node:assert/strict';
import { MAX_POLL_MS } from '../../core/rollout.ts';
import { findGround } from '../../dev/labs/bgp/ground.ts';
import { openRoutedSite, type RoutedSite } from '../real/bgp/routed-site.ts';
import type { Row } from './row.ts';

const row = (name: string, value: number, limit: number): Row => ({
  name: `BGP: ${name}`,
  value,
  unit: 'ms',
  limit,
});

export async function benchRouting(): Promise<readonly Row[]> {
  const ground = await findGround();
  if (typeof ground === 'string') {
    console.log(`BGP routing: left out, ${ground}`);
    return [];
  }
  const measure = async (bgp: object, rowsOf: (site: RoutedSite) => Promise<Row[]>) => {
    const site = await openRoutedSite(ground, { pollMs: MAX_POLL_MS, bgp });
    try {
      return await rowsOf(site);
    } finally {
      await site.stop();
    }
  };
  const withBfd = await measure({ livenessDetection: 'bfd' }, async (site) => [
    await drain(site),
    ...(await mistype(site)),
    row('route of a dead router, BFD', await deadRouterMs(site), 1_500),
  ]);
  const withHoldTime = await measure({ holdTime: '9s' }, async (site) => [
    row('route of a dead router, hold time 9 s', await deadRouterMs(site), 10_000),
  ]);
  return [...withBfd, ...withHoldTime];
}

async function drain(site: RoutedSite) {
  const { status, err } = await site.sluice('drain', 'worker-1', '--wait');
  assert.deepEqual([status, site.routes], [0, 'b'], err);
  await site.sluice('drain', 'worker-1', '--undo');
  await site.untilRoutes('ab');
  return row('no route during a drain', site.takeOutageMs(), 0);
}

async function mistype(site: RoutedSite) {
  await site.edit({ remoteASN: 64_521 });
  await site.untilCondition('RolloutStopped');
  await site.edit();
  const undoMs = await site.untilRoutes('ab');
  await site.untilSettled();
  return [
    row('no route after a mistyped ASN', site.takeOutageMs(), 0),
    row('an undo restores the zone', undoMs, 15_000),
  ];
}

async function deadRouterMs(site: RoutedSite) {
  assert.equal(site.routes, 'ab');
  await site.cutFirstNode();
  return await site.untilRoutes('b');
}
