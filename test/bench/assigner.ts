/** The assigner at scale: 10,000 EgressIPs with 20,000 addresses on 5,000 nodes. */
import { execFileSync } from 'node:child_process';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { openClock } from '../../adapters/clock.ts';
import type { Fact } from '../../core/events/fact.ts';
import type { Service } from '../../core/service.ts';
import { runService } from '../../runtime/service-run.ts';
import { initialStats } from '../../runtime/stats.ts';
import { assigner } from '../../services/assigner/service.ts';
import { egressIPAt, nodeAt, sees, synced, ZONES } from './cluster.ts';
import { median, timed } from './measure.ts';
import { MemoryLog } from './memory-log.ts';
import type { Row } from './row.ts';

const NODES = 5_000;
const EGRESSIPS = 10_000;
/** Each node is lost once. Of fewer, the first slow ones would decide the 99th percentile. */
const EVENTS = NODES;
const RUNS = 5;

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

if (import.meta.main) console.log(JSON.stringify(await measureOnce()));

/**
 * Medians of fresh processes. One run lasts a second, so that a single pause of the machine would
 * decide it, and this process also holds the modules of all other parts.
 */
export async function benchAssigner(): Promise<readonly Row[]> {
  const args = [...process.execArgv, import.meta.filename];
  const runs = range(RUNS).map((): readonly Row[] =>
    JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 120_000 })),
  );
  return (runs[0] ?? []).map((row, index) => {
    const values = runs.map((rows) => rows[index]?.value ?? Infinity);
    console.error(`${row.name}: ${values.map((value) => value.toFixed(1)).join(', ')}`);
    return { ...row, value: row.least === undefined ? median(values) : Math.min(...values) };
  });
}

/** Runs the real service and runtime; only the log is in memory. */
async function measureOnce(): Promise<readonly Row[]> {
  const log = new MemoryLog();
  const stop = new AbortController();
  const service = resting(assigner({ excluded: undefined }), () => log.rests());
  const run = runService(service, { log, clock: openClock() }, initialStats(), stop.signal);
  const facts = opening();
  const half = range(NODES).filter((index) => index % ZONES === 0 && index % 2 === 0);
  const lost = half.map((index) => sees(nodeAt(index, false)));
  await new Promise((done) => setTimeout(done, 50));
  const blocks = monitorEventLoopDelay({ resolution: 1 });
  blocks.enable();

  const cold = await timed(() => log.feed(facts));
  const placed = placedIn(log);
  log.summary.length = 0;
  const times: number[] = [];
  for (const index of range(EVENTS)) {
    const node = nodeAt((index * 13) % NODES, false);
    times.push(await timed(() => log.feed([sees(node)])));
    await log.feed([sees({ ...node, ready: true })]);
  }
  log.summary.length = 0;
  const zone = await timed(() => log.feed(lost));
  const moved = log.summary.length;
  blocks.disable();
  stop.abort();
  await run.catch(() => undefined);
  times.sort((a, b) => a - b);
  return [
    { name: 'addresses placed', value: placed, unit: 'of 20000', least: 20_000 },
    { name: 'cold placement', value: cold, unit: 'ms', limit: 1_000 },
    { name: 'one node lost, p50', value: times[EVENTS >> 1] ?? 0, unit: 'ms' },
    {
      name: 'one node lost, p99',
      value: times[Math.floor(EVENTS * 0.99)] ?? 0,
      unit: 'ms',
      limit: 5,
    },
    {
      name: `half a zone lost (${half.length} nodes, ${moved} decisions)`,
      value: zone,
      unit: 'ms',
      limit: 250,
    },
    { name: 'longest block of the event loop', value: blocks.max / 1e6, unit: 'ms', limit: 30 },
    { name: 'peak memory', value: process.resourceUsage().maxRSS / 1024, unit: 'MB', limit: 300 },
  ];
}

/** The service; `onIdle` is called each time when it has nothing left to decide. */
export function resting<W, I, A>(service: Service<W, I, A>, onIdle: () => void): Service<W, I, A> {
  const notReadyReason = (state: W): string => {
    onIdle();
    return service.notReadyReason(state);
  };
  return { ...service, notReadyReason };
}

function opening(): Fact[] {
  return [
    ...range(NODES).map((index) => sees(nodeAt(index))),
    ...range(EGRESSIPS).map(
      (index): Fact => ({ kind: 'EgressIPObserved', egressIP: egressIPAt(index) }),
    ),
    synced,
  ];
}

function placedIn(log: MemoryLog): number {
  const decisions = log.summary
    .map(({ event }) => event)
    .filter((event) => event.kind === 'EgressIPDecided');
  return decisions.reduce((sum, { placements }) => sum + placements.length, 0);
}
