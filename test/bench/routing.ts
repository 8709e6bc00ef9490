/** What edits, drains and a dead router cost a routed network, by the tables of real routers. */
import assert from 'node:assert/strict';
import { FRR_NAMESPACE } from '../../core/kinds.ts';
import { MAX_POLL_MS } from '../../core/rollout.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { findGround } from '../../dev/labs/bgp/ground.ts';
import type { RigNode } from '../../dev/labs/bgp/rig.ts';
import { onlyRouter, openRoutedSite, patience, type RoutedSite } from '../real/bgp/routed-site.ts';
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
  const measure = async (
    bgp: object,
    rowsOf: (site: RoutedSite) => Promise<Row[]>,
    nodes?: readonly RigNode[],
  ) => {
    const site = await openRoutedSite(ground, {
      pollMs: MAX_POLL_MS,
      bgp,
      ...(nodes && { nodes }),
    });
    try {
      return await rowsOf(site);
    } finally {
      await site.stop();
    }
  };
  // Most sites end with a dead node. They run side by side, because they mostly wait for reports.
  const rows = await Promise.all([
    measure({ livenessDetection: 'bfd' }, async (site) => [
      await drain(site),
      ...(await mistype(site)),
      row('route of a dead router, BFD', await deadRouterMs(site), 1_500),
    ]),
    measure({}, newHoldTime),
    measure({}, switchBfdOn, onlyRouter),
    measure({ livenessDetection: 'bfd' }, async (site) => [
      await rebootAll(site),
      row('a drained router steps in for a dead one', await stepInMs(site), 15_000),
    ]),
    measure({ livenessDetection: 'bfd' }, async (site) => {
      await shortenRouteMapDelay(site);
      return [row('the same with a route-map delay of 1 s', await stepInMs(site), 10_000)];
    }),
  ]);
  return rows.flat();
}

async function drainAndWait(site: RoutedSite, node: string, routes: string) {
  const { status, out, err } = await site.sluice('drain', node, '--wait');
  assert.deepEqual([status, site.routes], [0, routes], out + err);
}

async function drain(site: RoutedSite) {
  await drainAndWait(site, 'worker-1', 'b');
  await site.sluice('drain', 'worker-1', '--undo');
  await site.untilRoutes('ab');
  return row('no route during a drain', site.takeOutageMs(), 0);
}

async function newHoldTime(site: RoutedSite) {
  await site.rollOut({ holdTime: '9s' });
  return [
    row('no route while the hold time changes', site.takeOutageMs(), 0),
    row('route of a dead router, hold time 9 s', await deadRouterMs(site), 10_000),
  ];
}

async function switchBfdOn(site: RoutedSite): Promise<Row[]> {
  await site.rollOut({ livenessDetection: 'bfd' });
  const isUp = async (): Promise<boolean> => (await site.ofSessions('bfdState')).includes('Up');
  await eventually('BFD is up', patience, isUp);
  await site.untilRoutes('a');
  return [row('no route while an only router switches BFD on', site.takeOutageMs(), 15_000)];
}

/** As in the manual, without any pause. */
async function rebootAll(site: RoutedSite) {
  for (const [node, routes] of Object.entries({ 'worker-1': 'b', 'worker-2': 'a' })) {
    await drainAndWait(site, node, routes);
    await site.rig.reboot(node);
    await site.sluice('drain', node, '--undo');
  }
  await site.untilRoutes('ab');
  await site.untilSettled();
  return row('no route while all routers reboot in turn', site.takeOutageMs(), 0);
}

function shortenRouteMapDelay({ system }: RoutedSite) {
  return system.api.apply({
    apiVersion: 'frrk8s.metallb.io/v1beta1',
    kind: 'FRRConfiguration',
    metadata: { name: 'route-map-delay', namespace: FRR_NAMESPACE },
    spec: { raw: { rawConfig: 'bgp route-map delay-timer 1' } },
  });
}

async function stepInMs(site: RoutedSite) {
  await site.startProbes();
  await drainAndWait(site, 'worker-2', 'a');
  await site.cutFirstNode();
  return await site.untilRoutes('b');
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
