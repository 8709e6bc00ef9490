/** How long the installed `sluice` takes, from start to exit, on a log with full histories. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { openLog } from '../../adapters/nats/connect.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import { startNatsServer } from '../adapters/nats-server.ts';
import { bundle } from '../chart/installed.ts';
import { allRun, finish } from '../cli/process.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { nodeAt, sees } from './cluster.ts';
import { appendTo, plain, writeLongLog } from './long-log.ts';
import { median, range } from './measure.ts';
import type { Row } from './row.ts';

const NODES = 5_000;
const ROUNDS = 5;
const LIMIT_MS = 3_000;

/** The median time of a command, whose output must match. */
type Time = (command: string, expected: RegExp, rounds?: number) => Promise<number>;

const complete = /N\+1 ok[^]*000 addresses without a problem/;
const others: readonly (readonly [command: string, expected: RegExp])[] = [
  ['status egress-00007 -o json', /"since"/],
  ['why egress-00007', /10\.56\.0\.14/],
  ['nodes', /node/],
  ['plan --lose node-00007', /node-00007/],
  ['status -o json', /"since"/],
];

export async function benchStatus(): Promise<readonly Row[]> {
  const programs = await bundle(temporaryFolder());
  try {
    const tenthMs = await onLog(programs, NODES / 10, (time) => time('status', complete));
    return await onLog(programs, NODES, (time, log) => rowsOf(time, log, tenthMs));
  } finally {
    removeFolder(programs);
  }
}

async function rowsOf(time: Time, log: NatsLog, tenthMs: number): Promise<readonly Row[]> {
  const name = (command: string): string => `${NODES} nodes: sluice ${command}`;
  const ms = await time('status', complete);
  const rows: Row[] = [
    { name: name('status'), value: ms, unit: 'ms', limit: LIMIT_MS },
    { name: name('status, a tenth of the size = 1'), value: ms / tenthMs, unit: '', limit: 12 },
  ];
  for (const [command, expected] of others)
    rows.push({ name: name(command), value: await time(command, expected, 1), unit: 'ms' });
  const failed = range(10).map((index) => plain(sees(nodeAt(index, false))));
  await appendTo(log, 'watcher', failed);
  const value = await time('status', /node-\d+ +\d\w+ +NodeDown/);
  return [...rows, { name: name('status, ten nodes down'), value, unit: 'ms', limit: LIMIT_MS }];
}

async function onLog<Result>(
  programs: string,
  nodes: number,
  measure: (time: Time, log: NatsLog) => Promise<Result>,
): Promise<Result> {
  const server = await startNatsServer('8GB');
  const log = await openLog({ servers: [server.url], name: 'bench' });
  const time: Time = async (command, expected, rounds = ROUNDS) => {
    const args = [join(programs, 'bin', 'sluice.mjs'), ...command.split(' ')];
    const times: number[] = [];
    for (const _ of range(rounds)) {
      const startMs = performance.now();
      const ran = await finish(spawn(process.execPath, args, { env: { NATS_URL: server.url } }));
      times.push(performance.now() - startMs);
      assert.ok(expected.test(ran.out), `sluice ${command}: ${ran.err}${ran.out.slice(0, 2_000)}`);
    }
    return median(times);
  };
  try {
    await writeLongLog(log, nodes);
    await allRun(log);
    return await measure(time, log);
  } finally {
    await log.close();
    await server.stop();
  }
}
