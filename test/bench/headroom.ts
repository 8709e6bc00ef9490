/** Assist: what a joining node costs the assigner, which then computes its whole headroom twice. */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { openClock } from '../../adapters/clock.ts';
import { EGRESS_IPCONFIG, HOST_CIDRS } from '../../core/annotations.ts';
import type { Fact, Node } from '../../core/events/fact.ts';
import { runService } from '../../runtime/service-run.ts';
import { initialStats, type RuntimeStats } from '../../runtime/stats.ts';
import { withHeadroom } from '../../services/assigner/headroom/metrics.ts';
import { assigner } from '../../services/assigner/service.ts';
import { configObserved } from '../facts.ts';
import { resting } from './assigner.ts';
import { egressIPAt, nodeAt, nodeName, sees } from './cluster.ts';
import { median, range, timed } from './measure.ts';
import { MemoryLog } from './memory-log.ts';
import type { Row } from './row.ts';

const NODES: number = 500;
const EGRESSIPS: number = 1_000;
const JOINS: number = 9;

export const benchHeadroom = async (): Promise<readonly Row[]> => [
  ...(await measure(false)),
  ...(await measure(true)),
];

function nodeOf(index: number, isCloud: boolean): Node {
  const node = nodeAt(index);
  if (!isCloud) return node;
  const ifaddr = { ipv4: `10.${16 * (index % 4)}.0.0/12` };
  const config = JSON.stringify([{ interface: 'eni', ifaddr, capacity: { ip: 14 } }]);
  return { ...node, annotations: { ...node.annotations, [EGRESS_IPCONFIG]: config } };
}

/** Each address is on a node of its network and pool, four on each node. */
function opening(isCloud: boolean): readonly Fact[] {
  const platform = isCloud ? 'AWS' : 'None';
  const placed = range(EGRESSIPS).flatMap((index): readonly Fact[] => {
    const egressIP = egressIPAt(index);
    const items = egressIP.addresses.map((address, at) => ({
      egressIP: address,
      node: nodeName((index + 20 * at) % NODES),
    }));
    const configs = items.map(({ egressIP: address, node }) =>
      configObserved(address, { owner: egressIP.name, node, statusNode: node, assigned: 'True' }),
    );
    return [
      { kind: 'EgressIPObserved', egressIP: { ...egressIP, items } },
      ...(isCloud ? configs : []),
    ];
  });
  return [
    { kind: 'PlatformObserved', platform, infrastructureName: '', beside: 'assist' },
    ...range(NODES).map((index) => sees(nodeOf(index, isCloud))),
    ...placed,
    { kind: 'Synced', kinds: ['nodes', 'egressips', 'cloudprivateipconfigs'], probing: 'off' },
  ];
}

/** The loop of `runtime/refresh.ts`. It adds the time of each step. */
async function refresh(stats: RuntimeStats, steps: number[] = []): Promise<void> {
  for (let more = true; more; await nextTurn()) {
    const startMs = performance.now();
    more = stats.refreshMetrics();
    steps.push(performance.now() - startMs);
  }
}

const lossesIn = (stats: RuntimeStats): number =>
  [...stats.metrics()]
    .filter(({ name, labels }) => name.startsWith('headroom_un') && labels?.['lost'] === 'node')
    .reduce((sum, { value }) => sum + value, 0);

async function measure(isCloud: boolean): Promise<readonly Row[]> {
  const [log, stats, stop] = [new MemoryLog(), initialStats(), new AbortController()];
  const service = resting(withHeadroom(assigner({ excluded: undefined })), () => log.rests());
  const run = runService(service, { log, clock: openClock() }, stats, stop.signal);
  await sleep(50);
  await log.feed(opening(isCloud));
  await refresh(stats);
  const [joins, steps, atRest, meanwhile]: [number[], number[], number[], number[]] = [
    [],
    [],
    [],
    [],
  ];
  let noticed = 0;
  for (const round of range(JOINS)) {
    const joined = { ...nodeOf(NODES + round, isCloud), labels: {} };
    const { [HOST_CIDRS]: _, ...annotations } = joined.annotations;
    const victim = nodeOf(7 * round, isCloud);
    const fail = (): Promise<number> => timed(() => log.feed([sees({ ...victim, ready: false })]));

    await log.feed([sees({ ...joined, annotations })]);
    const beginMs = await timed(() => refresh(stats, steps));
    const blocked = lossesIn(stats);
    await log.feed([sees(joined)]);
    joins.push(beginMs + (await timed(() => refresh(stats, steps))));
    if (blocked > 0 && lossesIn(stats) === 0) noticed++;

    atRest.push(await fail());
    await log.feed([sees(victim)]);
    // A node fails just when the assigner has begun to compute everything.
    await log.feed([sees({ ...joined, annotations }), sees(joined)]);
    const computing = refresh(stats);
    await nextTurn();
    meanwhile.push(await fail());
    await log.feed([sees(victim)]);
    await computing;
    await refresh(stats);
  }
  stop.abort();
  await run.catch(() => undefined);
  const rows: readonly Row[] = [
    { name: 'joins that the headroom followed', value: noticed, unit: `of ${JOINS}`, least: JOINS },
    { name: 'both computations of a join', value: median(joins), unit: 'ms', limit: 2_000 },
    { name: 'their longest step', value: Math.max(...steps), unit: 'ms', limit: 50 },
    { name: 'deciding on a failed node at rest', value: median(atRest), unit: 'ms' },
    { name: 'the same during a computation', value: median(meanwhile), unit: 'ms', limit: 30 },
  ];
  return rows.map((row) => ({ ...row, name: `${isCloud ? 'cloud' : 'bare metal'}: ${row.name}` }));
}
