/** The same failures in a node pool with the real cluster manager: alone, and then with assist. */
import { setTimeout as sleep } from 'node:timers/promises';
import { AVOID } from '../../core/annotations.ts';
import { AVOID_LINE } from '../../core/avoid.ts';
import { tested } from '../../dev/ovnkube/choice.ts';
import { OVNKUBE } from '../../dev/ovnkube/program.ts';
import { Site } from '../servers/cluster/beside-site.ts';
import { addressAt, type Failovers, failInTurn, PERIOD_MS, workers } from './beside.ts';
import { median, range } from './measure.ts';
import type { Row } from './row.ts';

interface Work {
  readonly egressIPs: number;
  readonly rounds: number;
  /** Assist must be at least this many times as fast. */
  readonly minGain: number;
}

const pool = { matchLabels: { pool: 'dmz' }, matchExpressions: [AVOID_LINE] } as const;

export const benchPlatformFew = (): Promise<readonly Row[]> =>
  compare({ egressIPs: 10, rounds: 5, minGain: 4 });

export const benchPlatformMany = (): Promise<readonly Row[]> =>
  compare({ egressIPs: 500, rounds: 5, minGain: 2.5 });

async function compare(work: Work): Promise<readonly Row[]> {
  if (OVNKUBE === '' || !tested.obeysSelectors) {
    console.log('skipped: OVNKUBE must name the program ovnkube of OVN-Kubernetes 1.5 or later');
    return [];
  }
  const site = await Site.open({
    way: 'assist',
    nodes: Object.fromEntries(workers.map((name) => [name, pool.matchLabels])),
    builtInProbes: true,
    values: { 'nats.replicas': 3 },
    allReplicas: true,
  });
  try {
    await fill(site, work.egressIPs);
    const measure = (title: string): Promise<Failovers> =>
      failInTurn(site, title, workers, work.rounds, (node) => revive(site, node));
    const alone = await measure('alone');
    await site.install();
    await site.untilAtRest(3_000);
    return rowsOf(work, alone, await measure('with assist'));
  } finally {
    await site.stop();
  }
}

/** Five nodes have a fifth of the addresses each, and the sixth is empty. */
async function fill(site: Site, egressIPs: number): Promise<void> {
  const spare = workers.at(-1) ?? '';
  await site.setReady(spare, false);
  await site.untilAtRest();
  for (const index of range(egressIPs)) await site.requestIn(pool, `e${index}`, [addressAt(index)]);
  await site.untilPlaced();
  await site.setReady(spare, true);
  await site.untilAtRest(PERIOD_MS);
}

async function revive(site: Site, node: string): Promise<void> {
  await site.untilAtRest();
  site.port(node).revive();
  const labels = (): object => site.nodes.objects.get(node)?.metadata.labels ?? {};
  await site.until(`${node} is in its pool`, () => !(AVOID in labels()), 60_000);
  // Alone, the controller takes one more round of probes to learn that the node is back.
  await sleep(PERIOD_MS / 2);
}

function rowsOf(work: Work, alone: Failovers, assisted: Failovers): readonly Row[] {
  const { egressIPs, rounds, minGain } = work;
  const what = `real cluster manager, ${egressIPs} EgressIPs`;
  const [aloneS, assistedS] = [median(alone.seconds), median(assisted.seconds)];
  const moved = `last moved status, median of ${rounds}`;
  const fewest = Math.min(alone.fewest, assisted.fewest);
  return [
    { name: `${what}: addresses that move`, value: fewest, unit: '', least: egressIPs / 5 },
    { name: `${what}, alone: ${moved}`, value: aloneS, unit: 's' },
    { name: `${what}, with assist: ${moved}`, value: assistedS, unit: 's' },
    { name: `${what}: gain by assist`, value: aloneS / assistedS, unit: 'times', least: minGain },
    { name: `${what}, with assist: needless moves`, value: assisted.needless, unit: '', limit: 0 },
  ];
}
