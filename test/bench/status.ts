/** How long the installed `sluice` takes, from start to exit, at the designed size. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { Fact } from '../../core/events/fact.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { bundle } from '../chart/installed.ts';
import { finish } from '../cli/process.ts';
import { nodeAt, sees, tenantAt } from './cluster.ts';
import { appendTo, plain } from './long-log.ts';
import { median, range } from './measure.ts';
import type { Row } from './row.ts';
import { onSite, type Shape, type Site } from './status-site.ts';

const NODES = 5_000;
const ROUNDS = 3;
const MOVES = 5_000;
/** How many times its time at a tenth of the size a command may take. */
const GROWTH = 12;

interface Command {
  readonly line: string;
  readonly expected: RegExp;
  readonly limit: number;
}

const status = {
  line: 'status',
  expected: /N\+1 ok[^]*000 addresses without a problem/,
  limit: 4_000,
};
const commandsWith = (historyLimit: number): readonly Command[] => [
  status,
  { line: 'nodes', expected: /00 nodes without a problem/, limit: 4_000 },
  { line: 'why egress-00007', expected: /10\.56\.0\.14 of egress-00007 is on/, limit: 4_000 },
  { line: 'status -o json', expected: /"fine": true[^]*"since"/, limit: 7_000 },
  {
    line: 'history 10.56.0.14',
    expected: /← watcher .*node\/[^]*now +egress-00007/,
    limit: historyLimit,
  },
];

/** The median time of a command. */
async function timeOf(programs: string, env: NodeJS.ProcessEnv, command: Command): Promise<number> {
  const { line, expected } = command;
  const args = [join(programs, 'bin', 'sluice.mjs'), ...line.split(' ')];
  const times: number[] = [];
  for (const _ of range(ROUNDS)) {
    const startMs = performance.now();
    const ran = await finish(spawn(process.execPath, args, { env }));
    times.push(performance.now() - startMs);
    assert.ok(expected.test(ran.out), `sluice ${line}: ${ran.err}${ran.out.slice(0, 2_000)}`);
  }
  return median(times);
}

/** Each command at the designed size and at a tenth of it. */
async function bench(
  shape: Omit<Shape, 'nodes'>,
  way: keyof Site['envs'],
  commands: readonly Command[],
): Promise<readonly Row[]> {
  const programs = await bundle(temporaryFolder());
  const rowOf = async ({ envs }: Site, command: Command, note = ''): Promise<Row> => {
    const name = `${shape.rounds} events each, ${way}: ${command.line}${note}`;
    return {
      name,
      value: await timeOf(programs, envs[way], command),
      unit: 'ms',
      limit: command.limit,
    };
  };
  const each = async (site: Site): Promise<Row[]> => {
    const rows: Row[] = [];
    for (const command of commands) rows.push(await rowOf(site, command));
    return rows;
  };
  try {
    const tenth = await onSite(programs, { ...shape, nodes: NODES / 10 }, each);
    return await onSite(programs, { ...shape, nodes: NODES }, async (site) => {
      const rows = await each(site);
      const growth = rows.map(({ name, value }, index): Row => {
        const times = value / (tenth[index]?.value ?? 0);
        return { name: `${name}, a tenth = 1`, value: times, unit: '', limit: GROWTH };
      });
      await site.move(MOVES);
      const moved = { ...status, expected: /RECENT .* failed: at least \d+ addresses moved/ };
      const afterMoves = await rowOf(site, moved, `, after ${MOVES} moves`);
      await site.stopAssigner();
      const failed = range(10).map((index) => plain(sees(nodeAt(index, false))));
      await appendTo(site.watcher, 'watcher', failed);
      const down = { ...status, expected: /node-\d+ +\d\w+ +NodeDown/, limit: 7_000 };
      const whileDown = await rowOf(site, down, ', ten nodes and the assigner down');
      return [...rows, ...growth, afterMoves, whileDown];
    });
  } finally {
    removeFolder(programs);
  }
}

/** As after `helm install`: three servers, and a kubeconfig that forwards a port to one. */
export const benchStatus = (): Promise<readonly Row[]> =>
  bench({ servers: 3, rounds: 3 }, 'kubeconfig', commandsWith(5_000));

/** Every object has all events that a stream keeps. Three servers would take long to store them. */
export const benchLongLog = (): Promise<readonly Row[]> =>
  bench({ servers: 1, rounds: 64 }, 'login', commandsWith(12_000));

const allowList = {
  line: 'allow-list',
  expected: /^10\.56\.0\.14,egress-00007,,true,namespace-7,/m,
  limit: 2 * status.limit,
};

/** Each EgressIP selects a namespace of its own. */
export async function benchAllowList(): Promise<readonly Row[]> {
  const programs = await bundle(temporaryFolder());
  const namespaces = range(2 * NODES).map((index): Fact => {
    const name = `namespace-${index}`;
    const [labels, byKey] = [{ tenant: tenantAt(index) }, { tenant: 'kubectl-label' }];
    const namespace = { name, uid: name, labels, labellers: { byKey } };
    return { kind: 'NamespaceLabelsObserved', namespace };
  });
  const listed: Fact = { kind: 'NamespaceListObserved', listed: true, tooComplex: false };
  try {
    return await onSite(programs, { servers: 1, rounds: 1, nodes: NODES }, async (site) => {
      await site.see([...namespaces, listed]);
      const statusMs = await timeOf(programs, site.envs.kubeconfig, status);
      const listMs = await timeOf(programs, site.envs.kubeconfig, allowList);
      return [
        { name: 'allow-list', value: listMs, unit: 'ms', limit: allowList.limit },
        { name: 'allow-list, status = 1', value: listMs / statusMs, unit: '', limit: 2 },
      ];
    });
  } finally {
    removeFolder(programs);
  }
}
