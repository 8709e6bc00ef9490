/** From the silence of a node to the last moved status, beside the built-in controller. */
import { setTimeout as sleep } from 'node:timers/promises';
import { EGRESS_ASSIGNABLE } from '../../core/annotations.ts';
import type { Beside } from '../../core/ways.ts';
import { assignable, Site } from '../cluster/beside-site.ts';
import { median, range } from './measure.ts';
import type { Row } from './row.ts';

const ROUNDS = Number(process.env['ROUNDS'] || 10);
const EGRESS_IPS = 12;
/** Longer than the built-in controller's period for retries, and for its Lease. */
const REST_MS = 35_000;
/** The built-in controller probes so often. */
const PERIOD_MS = 5_000;

const workers = range(6).map((index) => `worker-${index + 1}`);

export async function benchBeside(way: Beside): Promise<readonly Row[]> {
  // With pools, the built-in controller would choose only the first two.
  const labelsOf = (index: number): Readonly<Record<string, string>> =>
    way === 'assist' || index < 2 ? assignable : { pool: 'dmz' };
  const site = await Site.open({
    way,
    nodes: Object.fromEntries(workers.map((name, index) => [name, labelsOf(index)])),
    builtInProbes: true,
    values: { 'nats.replicas': 3 },
  });
  try {
    await site.install();
    await site.untilAtRest(3_000);
    for (const index of range(EGRESS_IPS))
      await site.request(
        `e${index}`,
        [`10.0.1.${index + 1}`],
        way === 'pools' ? 'pool=dmz' : undefined,
      );
    await site.untilPlaced();
    return await measure(site, way);
  } finally {
    await site.stop();
  }
}

async function measure(site: Site, way: Beside): Promise<readonly Row[]> {
  const seconds: number[] = [];
  let needless = 0;
  for (const round of range(ROUNDS)) {
    // Time for both controllers to see that all is well; then each phase of their probes occurs.
    await sleep(PERIOD_MS + Math.random() * PERIOD_MS);
    const [node = ''] = workers.toSorted(
      (a, b) => site.addressesOn(b).length - site.addressesOn(a).length,
    );
    const displaced = site.addressesOn(node).length;
    const { length } = site.moves;
    seconds.push(await failOver(site, node));
    await recover(site, way, node);
    needless += site.moves.length - length - displaced;
    const took = `${displaced} addresses left ${node} in ${seconds.at(-1)?.toFixed(2)} s`;
    console.log(`${way}, round ${round + 1} of ${ROUNDS}: ${took}`);
  }
  console.log(`${way}: ${REST_MS / 1000} s at rest`);
  await site.untilAtRest(2 * PERIOD_MS);
  const { length } = site.writes;
  await sleep(REST_MS);
  const what = `beside, ${way}`;
  const moved = `${what}: silence to moved status`;
  return [
    { name: `${moved}, median of ${ROUNDS}`, value: median(seconds), unit: 's', limit: 2 },
    { name: `${moved}, worst`, value: Math.max(...seconds), unit: 's', limit: 3.5 },
    { name: `${what}: needless moves`, value: needless, unit: '', limit: 0 },
    { name: `${what}: writes at rest`, value: site.writes.length - length, unit: '', limit: 0 },
  ];
}

/** In seconds. */
async function failOver(site: Site, node: string): Promise<number> {
  const silentMs = performance.now();
  site.port(node).silence();
  await site.untilPlaced(node);
  return (performance.now() - silentMs) / 1000;
}

async function recover(site: Site, way: Beside, node: string): Promise<void> {
  await site.untilAtRest();
  site.port(node).revive();
  if (way === 'pools') return;
  const labels = (): object => site.nodes.objects.get(node)?.metadata.labels ?? {};
  await site.until(`${node} has its label`, () => EGRESS_ASSIGNABLE in labels(), 60_000);
}
