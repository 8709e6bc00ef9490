/** The CPU time of each command and each route of the map, at the usual size and ten times it. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { answers } from '../../cli/ui/answers.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { bundle } from '../chart/installed.ts';
import { finish } from '../cli/process.ts';
import type { Row } from './row.ts';
import { addressAt, nodeName, sizeTimes } from './width-cluster.ts';
import { openWidthSite, type WidthSite } from './width-site.ts';

const FACTOR = 10;
const MAX_GROWTH = 12;
const MAP_RUNS = 3;

const USAGE =
  'data:text/javascript,process.on("exit",()=>console.error(JSON.stringify(process.cpuUsage())))';

const [ADDRESS, NODE] = [addressAt(2, 7), `node/${nodeName(1)}`];

/** A command line, and what its output must have. */
type Command = readonly [name: string, line: string, expected: RegExp];

/** These work on the log and on a dump. */
const questions = ({ files }: WidthSite): readonly Command[] => [
  ['status', 'status', /^ADDRESSES/m],
  ['status -o json', 'status -o json', /"egress-7"/],
  ['nodes', 'nodes', /node/],
  ['ranges', 'ranges', /dmz/],
  ['why EGRESSIP', 'why egress-7', /of egress-7 is on/],
  ['why ADDRESS', `why ${ADDRESS}`, /of egress-7 is on/],
  ['why node', `why ${NODE}`, /node-1/],
  ['why namespace', 'why namespace/team-7', /egress-7/],
  ['why routing', 'why bgprouting/net-1', /net-1/],
  ['plan --lose', `plan --lose ${NODE}`, /move/],
  ['plan -f', `plan -f ${files.manifests}`, /Nothing/],
];

function commandsOf(site: WidthSite): readonly Command[] {
  const { plane, files, size } = site;
  const [bundled, shipped] = [join(plane.folder, 'bundle.tgz'), join(plane.folder, 'tail.txt')];
  const cluster = `--kubeconfig ${plane.kubeconfig}`;
  const ofLog: readonly Command[] = [
    ...questions(site),
    ['history', 'history', /stopped answering/],
    ['history ADDRESS', `history ${ADDRESS}`, /egress-7/],
    ['diff', 'diff', /difference/],
    ['verify', 'verify', /decisions/],
    ['support-bundle', `support-bundle --file ${bundled} ${cluster}`, /bundle/],
    ['tail', 'tail --since 1h --no-follow -o json', /egress-7/],
  ];
  const ofDump: readonly Command[] = [
    ...questions(site),
    ['why pod', 'why pod/team-7/web-7', /egress-7/],
  ];
  const from = (source: string, options: string, commands: readonly Command[]) =>
    commands.map(
      ([name, line, found]): Command => [`${name}, ${source}`, `${line} ${options}`, found],
    );
  return [
    ...from('log', `--server ${plane.natsUrl}`, ofLog),
    ...from('files', `--from ${files.dump}`, ofDump),
    ['history ADDRESS, files', `history ${ADDRESS} --from ${shipped}`, /egress-7/],
    ['convert, files', `convert -f ${files.routings}`, /net-1/],
    ['rehearse a failure, files', `rehearse ${files.failure}`, /recorded Moved/],
    ['rehearse all manifests, files', `rehearse ${files.repository}`, /egress-7/],
    ['check, API server', `check ${cluster}`, /Kubernetes version/],
    ['drain, API server', `drain ${nodeName(size.nodes - 1)} ${cluster}`, /is drained/],
  ];
}

const routes = (atMs: number): Readonly<Record<string, string>> => ({
  map: '/api/map',
  'map?at': `/api/map?at=${atMs}`,
  timeline: '/api/timeline',
  band: '/api/band',
  headroom: '/api/headroom',
  advice: `/api/advice?about=${NODE}`,
  namespaces: '/api/namespaces?text=team-7',
  search: '/api/search?text=team-7',
  why: `/api/why?target=${NODE}`,
  history: '/api/history?object=egressip/egress-7',
  plan: `/api/plan?lose=${NODE}`,
});

const start = (programs: string, line: string) =>
  spawn(process.execPath, [
    '--import',
    USAGE,
    join(programs, 'bin/sluice.mjs'),
    ...line.split(' '),
  ]);

/** In seconds. The output of `tail` is kept, as a shipped log. */
async function cpuOf(programs: string, { plane }: WidthSite, [, line, expected]: Command) {
  rmSync(join(plane.folder, 'bundle.tgz'), { force: true });
  const { code, out, err } = await finish(start(programs, line));
  assert.ok((code ?? 64) < 64 && expected.test(out), `${line}: ${err}${out.slice(0, 2_000)}`);
  if (line.startsWith('tail')) writeFileSync(join(plane.folder, 'tail.txt'), out);
  const { user, system } = JSON.parse(err.trim().split('\n').at(-1) ?? '');
  return (user + system) / 1e6;
}

/** The CPU time of all threads of a process so far, in seconds. */
const cpuSoFar = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`)
    .map((task) => Number.parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8')))
    .reduce((sum, ns) => sum + ns / 1e9, 0);

async function measureMap(programs: string, source: string, options: string) {
  const server = start(programs, `ui --no-browser --no-token --port 0 ${options}`);
  const costs = new Map<string, number>();
  try {
    const [line] = await once(createInterface(server.stdout), 'line');
    const [origin] = /http:\/\/[^/\s]+/.exec(line) ?? assert.fail(line);
    let spent = cpuSoFar(server.pid ?? 0);
    costs.set(`ui, ${source}`, spent);
    for (const [name, path] of Object.entries(routes(Date.now()))) {
      if (source === 'files' && name === 'history') continue;
      const answer = await fetch(origin + path);
      assert.equal(answer.status, 200, `${path}: ${(await answer.text()).slice(0, 500)}`);
      const before = spent;
      spent = cpuSoFar(server.pid ?? 0);
      costs.set(`/api/${name}, ${source}`, spent - before);
    }
    return costs;
  } finally {
    server.kill();
  }
}

/** A collection of garbage can cost more than the answer into which it falls. */
async function leastOfMap(...args: Parameters<typeof measureMap>) {
  const least = new Map<string, number>();
  for (let run = 0; run < MAP_RUNS; run++)
    for (const [name, seconds] of await measureMap(...args))
      least.set(name, Math.min(seconds, least.get(name) ?? Infinity));
  return least;
}

async function measure(programs: string, factor: number): Promise<ReadonlyMap<string, number>> {
  const site = await openWidthSite(sizeTimes(factor));
  try {
    const costs = new Map<string, number>();
    for (const command of commandsOf(site))
      costs.set(command[0], await cpuOf(programs, site, command));
    const ofLog = await leastOfMap(programs, 'log', `--server ${site.plane.natsUrl}`);
    const ofFiles = await leastOfMap(programs, 'files', `--from ${site.files.dump}`);
    return new Map([...costs, ...ofLog, ...ofFiles]);
  } finally {
    await site.close();
  }
}

export async function benchWidth(): Promise<readonly Row[]> {
  const asked = Object.values(routes(0)).map((path) => path.replace(/\?.*/, ''));
  assert.deepEqual(new Set(asked), new Set(Object.keys(answers)), 'a route is not measured');
  const programs = await bundle(temporaryFolder());
  try {
    const [usual, large] = [await measure(programs, 1), await measure(programs, FACTOR)];
    return [...usual].flatMap(([name, seconds]): readonly Row[] => {
      const atLarge = large.get(name) ?? Infinity;
      return [
        { name: `${name}: CPU`, value: seconds, unit: 's' },
        { name: `${name}: CPU at ten times the size`, value: atLarge, unit: 's' },
        { name: `${name}: growth`, value: atLarge / seconds, unit: '', limit: MAX_GROWTH },
      ];
    });
  } finally {
    removeFolder(programs);
  }
}
