/** How fast the addresses of a large node move, compared with what the API server can write. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import type { Child } from '../../dev/controlplane/child.ts';
import { type Services, startServices } from '../../dev/controlplane/services.ts';
import { count } from '../e2e/settings.ts';
import { costOf, each, range } from './measure.ts';
import type { Row } from './row.ts';

const ADDRESSES = 5_000;
/** The API server alone varies by a tenth from one round to the next. */
const ROUNDS = count('ROUNDS', 9, 1, 99);

const names = range(ADDRESSES).map((index) => `egress-${String(index).padStart(5, '0')}`);
const pool = { pool: 'a' };

interface Move {
  readonly firstMs: number;
  readonly lastMs: number;
  /** Of all replicas of the five services, and of NATS. */
  readonly cpuMs: number;
  /** During the same move. CPU seconds vary with the machine more than their ratio does. */
  readonly apiServerCpuMs: number;
  /** Measured right after each move, because the speed of a shared machine drifts. */
  readonly apiServerMs: number;
}

/** `prepare` adds what else the cluster has. */
export async function benchLargeMove(
  nodes: number,
  prepare?: (system: System) => Promise<void>,
): Promise<readonly Row[]> {
  const system = await openSystem({ natsServers: 3, asAdministrator: true });
  let standbys: Services | undefined;
  try {
    standbys = await startStandbys(system);
    await prepare?.(system);
    for (const index of range(nodes)) await system.node(`worker-${index}`);
    await system.label('worker-0', pool);
    await each(names, async (name, index) => {
      const address = `10.0.${10 + (index >> 8)}.${index & 255}`;
      await system.post(egressIPs, egressIPObject(name, [address], pool));
    });
    const moves: Move[] = [];
    for (const round of range(ROUNDS)) {
      await gather(system, nodes);
      const lost = await loseNode(system, standbys);
      const move = { ...lost, apiServerMs: await timePatches(system, standbys) };
      moves.push(move);
      if (round + 1 < ROUNDS) await restart(system, standbys);
      const times = [move.firstMs, move.lastMs, move.apiServerMs].map(Math.round).join(', ');
      progress(`round ${round + 1} of ${ROUNDS}: first, last, API server: ${times} ms`);
    }
    const median = (of: (move: Move) => number): number =>
      moves.map(of).toSorted((a, b) => a - b)[ROUNDS >> 1] ?? Infinity;
    const name = `${ADDRESSES} addresses leave 1 of ${nodes} nodes`;
    const times = ({ lastMs, apiServerMs }: Move): number => lastMs / apiServerMs;
    const cpuShare = ({ cpuMs, apiServerCpuMs }: Move): number => cpuMs / apiServerCpuMs;
    return [
      { name: `${name}: first status`, value: median((m) => m.firstMs), unit: 'ms', limit: 300 },
      { name: `${name}: last status`, value: median((m) => m.lastMs), unit: 'ms' },
      { name: `${name}: last, API server = 1`, value: median(times), unit: '', limit: 2 },
      { name: `${name}: best round`, value: Math.min(...moves.map(times)), unit: '' },
      { name: `${name}: worst round`, value: Math.max(...moves.map(times)), unit: '' },
      { name: `${name}: CPU with NATS`, value: median((m) => m.cpuMs), unit: 'ms' },
      { name: `${name}: CPU, API server = 1`, value: median(cpuShare), unit: '', limit: 0.9 },
    ];
  } finally {
    await standbys?.stop();
    await system.stop();
  }
}

/** The chart runs two replicas of each component. */
async function startStandbys({ plane }: System): Promise<Services> {
  const { kubeconfig } = plane;
  const folder = join(plane.folder, 'standbys');
  return startServices({ plane, kubeconfig, folder, env: { SLUICE_LOG_REPLICAS: '3' } });
}

async function restart(system: System, standbys: Services): Promise<void> {
  await system.services.restart();
  await standbys.restart();
}

type Cpu = Pick<Move, 'cpuMs' | 'apiServerCpuMs'>;

/** Returns a function that prints the CPU time of each process since now. */
function meterCpu({ services, plane }: System, standbys: Services): (of: string) => Cpu {
  const running = (all: readonly Child[]): readonly Child[] => all.filter(({ pid }) => pid !== 0);
  const groups = [
    ...running(services.all).map(({ name, pid }) => ({ name, pid, isSluice: true })),
    ...running(standbys.all).map(({ name, pid }) => ({ name: `${name} 2`, pid, isSluice: true })),
    ...running(plane.children).map(({ name, pid }) => ({ name, pid, isSluice: /nats/.test(name) })),
    { name: 'bench', pid: process.pid, isSluice: false },
  ].map((one) => ({ ...one, beforeMs: costOf(one.pid).cpuMs }));
  return (of) => {
    const used = groups.map((one) => ({ ...one, ms: costOf(one.pid).cpuMs - one.beforeMs }));
    progress(`CPU ms of ${of}: ${used.map(({ name, ms }) => `${name} ${ms}`).join(', ')}`);
    return {
      cpuMs: used.reduce((sum, { isSluice, ms }) => sum + (isSluice ? ms : 0), 0),
      apiServerCpuMs: used.find(({ name }) => name === 'kube-apiserver')?.ms ?? 0,
    };
  };
}

/** Moves all addresses to worker-0, then offers the other nodes. */
async function gather(system: System, nodes: number): Promise<void> {
  await system.label('worker-0', pool);
  const others = range(nodes).slice(1);
  await each(others, (index) => system.label(`worker-${index}`, { pool: null }));
  const isGathered = (): boolean => names.every((name) => hostOf(system, name) === 'worker-0');
  await system.until('all addresses are on worker-0', isGathered, 120_000);
  await each(others, (index) => system.label(`worker-${index}`, pool));
  progress('all addresses are on one node; their Kubernetes Events follow');
  await system.untilIdle(3_000);
  progress(`at rest after ${system.events.history.length} Kubernetes Events`);
}

function progress(text: string): void {
  console.error(`${Math.round(process.uptime())} s: ${text}`);
}

async function loseNode(system: System, standbys: Services): Promise<Omit<Move, 'apiServerMs'>> {
  await standbys.ready(60_000);
  const { history } = system.egressIPs;
  const before = history.length;
  const cpuMs = meterCpu(system, standbys);
  const startedMs = performance.now();
  let firstMs = 0;
  const unsubscribe = system.egressIPs.onChange(() => {
    if (history.length > before) firstMs ||= performance.now() - startedMs;
  });
  await system.label('worker-0', { pool: null });
  // Each address moves once, so that counting is enough.
  const isOver = (): boolean => history.length >= before + ADDRESSES;
  await system.until('all addresses have moved', isOver, 120_000);
  const lastMs = performance.now() - startedMs;
  unsubscribe();
  return { firstMs, lastMs, ...cpuMs('the move') };
}

/** How long the API server needs for as many small patches, with nothing else to do. */
async function timePatches(system: System, standbys: Services): Promise<number> {
  await standbys.stop();
  await system.services.stop();
  await sleep(1_000);
  const cpuMs = meterCpu(system, standbys);
  const startedMs = performance.now();
  await each(names, async (name) => {
    const annotations = { 'example.com/limit': String(startedMs) };
    await system.api.patch(`${egressIPs}/${name}`, { metadata: { annotations } });
  });
  const tookMs = performance.now() - startedMs;
  cpuMs('the patches');
  return tookMs;
}

const hostOf = (system: System, name: string): string =>
  system.egressIPs.objects.get(name)?.status?.items?.[0]?.node ?? '';
