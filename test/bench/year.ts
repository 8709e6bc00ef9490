/** Standbys during a year with 180,000 deleted nodes, and a restart after it. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { openLog } from '../../adapters/nats/connect.ts';
import { serviceNames } from '../../core/events/event.ts';
import { KEPT_MS } from '../../core/events/expiry.ts';
import { Lease } from '../../runtime/lease.ts';
import { removeExpired } from '../../runtime/log-upkeep.ts';
import { forever, gone } from '../adapters/nats-words.ts';
import { assignable } from '../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import { ask } from '../../dev/controlplane/nats-by-hand.ts';
import { type Services, startServices } from '../../dev/controlplane/services.ts';
import { eventually, MAX_WAIT_MS } from '../../dev/controlplane/wait.ts';
import { nodeAt, sees } from './cluster.ts';
import { HeapMeter } from './heap.ts';
import { appendTo, plain } from './long-log.ts';
import { costOf, median, range, timed } from './measure.ts';
import type { Row } from './row.ts';

const NAMES = 180_000;
const MONTHS = 12;
const DAY_MS = 24 * 3_600_000;
const YEAR_MS = 365 * DAY_MS;
const NODES = 'sluice.watcher.node.*';
const ROUNDS = 5;
/** How many times the figure of a fresh log, by unit. */
const LIMITS: Readonly<Record<string, number>> = { ms: 2, MB: 1.5 };
/** A standby has up to two months here, and the subjects that are new since it has read the log. */
const MAX_GROWTH_MB: number = 35;

export async function benchYear(): Promise<readonly Row[]> {
  const system = await openSystem({ asAdministrator: true });
  try {
    for (const name of ['worker-1', 'worker-2'])
      await system.node(name, { labels: { [assignable]: '' } });
    await system.egressIP('web', ['10.0.9.1']);
    await system.untilAssigned('web', /worker/);
    const fresh = await restarts(system);
    const standbys = await standByForYear(system);
    const compared = (await restarts(system)).flatMap(({ name, value, unit }, index): Row[] => {
      const times = value / (fresh[index]?.value ?? 0);
      const limit = LIMITS[unit] ?? 1;
      return [
        { name: `after a year: ${name}`, value, unit },
        { name: `after a year: ${name}, fresh log = 1`, value: times, unit: '', limit },
      ];
    });
    const left = await deletedNames(system.plane.natsUrl);
    assert.equal(left, Math.floor((NAMES * KEPT_MS) / YEAR_MS), 'the last 31 days stay');
    const names = { name: 'after a year: deleted names on the log', value: left, unit: '' };
    return [names, ...standbys, ...compared];
  } finally {
    await system.stop();
  }
}

/** The benchmark holds each lease, so it can write as the watcher while all components stand by. */
async function standByForYear({ plane }: System): Promise<readonly Row[]> {
  await using cleanUp = new AsyncDisposableStack();
  const log = await openLog({ servers: [plane.natsUrl], name: 'bench' });
  cleanUp.defer(() => log.close());
  const me = { holder: 'bench', instance: '' };
  const leases = serviceNames.map((name) => new Lease(log.leaseOf(name), me));
  const release = async (): Promise<void> => {
    await Promise.all(leases.map((lease) => lease.release()));
  };
  cleanUp.defer(release);
  await Promise.all(leases.map((lease) => lease.lead(forever)));
  const meter = new HeapMeter();
  const services = await startServices({ plane, kubeconfig: plane.kubeconfig, env: meter.env });
  cleanUp.defer(() => services.stop());
  const heaps = async (): Promise<readonly number[]> => {
    await untilAll(services, 'standby');
    return Promise.all(services.all.map(({ pid }) => meter.megabytesOf(pid)));
  };

  const before = await heaps();
  await passYear(plane.natsUrl);
  const after = await heaps();
  await release();
  const takeOverMs = await timed(() => untilAll(services, 'leader'));
  const growths = services.all.map(({ name }, index): Row => {
    const value = (after[index] ?? NaN) - (before[index] ?? NaN);
    const title = `a year on standby: growth of the heap of ${name}`;
    return { name: title, value, unit: 'MB', limit: MAX_GROWTH_MB };
  });
  return [...growths, { name: 'a year on standby: until all lead', value: takeOverMs, unit: 'ms' }];
}

async function untilAll({ all }: Services, role: 'leader' | 'standby'): Promise<void> {
  await eventually(`each is ${role}`, { withinMs: MAX_WAIT_MS, everyMs: 20 }, async () => {
    const roles = await Promise.all(all.map((service) => service.role()));
    return roles.every((one) => one === role);
  });
}

/**
 * The expiry removes one name at a time, which would take many minutes here. So after each month
 * one purge removes the month before, and the expiry runs for the last two days that are due.
 */
async function passYear(url: string): Promise<void> {
  const log = await openLog({ servers: [url], name: 'bench' });
  const nowMs = Date.now();
  const timeOf = (index: number): number => nowMs - YEAR_MS + Math.round((index * YEAR_MS) / NAMES);
  const old = NAMES - Math.floor((NAMES * (KEPT_MS + 2 * DAY_MS)) / YEAR_MS);
  try {
    const start = await log.endOf('watcher');
    for (let first = 0; first < NAMES; first += NAMES / MONTHS) {
      const events = range(NAMES / MONTHS).flatMap((index) => {
        const atMs = timeOf(first + index);
        const hash = createHash('sha256').update(String(first + index));
        const name = `spot-${hash.digest('hex').slice(0, 16)}`;
        return [plain(sees({ ...nodeAt(index), name })), gone(name)].map((e) => ({ ...e, atMs }));
      });
      await appendTo(log, 'watcher', events);
      const seq = start + 2 * Math.min(old, first) + 1;
      await ask(url, '$JS.API.STREAM.PURGE.SLUICE_WATCHER', { filter: NODES, seq });
    }
    await removeExpired(log, nowMs, forever);
  } finally {
    await log.close();
  }
}

async function deletedNames(url: string): Promise<number> {
  type Info = { state: { subjects: Record<string, number> } };
  const query = { subjects_filter: NODES };
  const { state } = await ask<Info>(url, '$JS.API.STREAM.INFO.SLUICE_WATCHER', query);
  return Object.keys(state.subjects).filter((subject) => subject.includes('.spot-')).length;
}

/** Medians. The components are stopped afterwards. */
async function restarts(system: System): Promise<readonly Row[]> {
  const rounds: (readonly Row[])[] = [];
  for (const _ of range(ROUNDS)) rounds.push(await restart(system));
  await system.services.kill();
  return [...Map.groupBy(rounds.flat(), ({ name }) => name)].map(([name, rows]) => {
    return { name, unit: rows[0]?.unit ?? '', value: median(rows.map(({ value }) => value)) };
  });
}

async function restart({ services }: System): Promise<readonly Row[]> {
  await services.kill();
  const startMs = performance.now();
  await services.restart();
  const readyMs = performance.now() - startMs;
  const costs = services.all.map(({ name, pid }) => ({ name, ...costOf(pid) }));
  for (const service of services.all) assert.equal(await service.role(), 'leader');
  return [
    { name: 'restart until all are ready', value: readyMs, unit: 'ms' },
    { name: 'CPU of all', value: costs.reduce((sum, { cpuMs }) => sum + cpuMs, 0), unit: 'ms' },
    ...costs.map(({ name, peakMb }) => ({ name: `peak of ${name}`, value: peakMb, unit: 'MB' })),
  ];
}
