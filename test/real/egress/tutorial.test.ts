/**
 * The commands of docs/tutorial.md print what the page shows, in assist and with real packets. No
 * kubelet runs: the test reports the pod as Ready, and `kubectl exec` enters the pod of the lab.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { openSystem, type System } from '../../../dev/cluster/system.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { sluiceProgram } from '../../../dev/controlplane/services.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { ClusterManager } from '../../../dev/emulators/built-in-controller.ts';
import { NetworkOperator } from '../../../dev/emulators/network-operator.ts';
import { type Lab, startLab } from '../../../dev/labs/egress/lab.ts';
import { missingCommands } from '../../../dev/labs/namespaces.ts';
import { steps } from '../../hooks.ts';
import { lacks } from '../../lacks.ts';
import { describeRealEgress } from './describe.ts';
import { playJobs } from './jobs.ts';

const page = readFileSync(join(repository, 'docs/tutorial.md'), 'utf8');
const blocks = (language: string): string[] =>
  [...page.matchAll(/^```(\w+)\n([\s\S]*?)^```/gm)].flatMap(([, kind, text = '']) =>
    kind === language ? [text] : [],
  );

/** The first block starts the server. Each other one has a block with its output. */
const [serverCommand = '', ...commands] = blocks('sh');
const outputs = blocks('text');

const POD = '/api/v1/namespaces/tutorial/pods/blue';
const EXEC = 'kubectl -n tutorial exec blue --';
const FAILED = 'failed with status';

/** Without times, durations, counts and the widths of columns. */
const timeless = (text: string): string =>
  text
    .replace(/(\d+\/\w+\/\d+ )?\d\d:\d\d:\d\d(\.\d+)?/g, 'TIME')
    .replace(/\b(\d+(\.\d+)? ?(ms|s|m))+\b/g, 'DURATION')
    .replace(/seen (\d+) times in \1 /, 'seen N times in N ')
    .replace(/ +/g, ' ')
    .trim();

/** A line `…` of the page stands for any lines, except that of a failure. */
function fits(printed: string, shown: string): boolean {
  const lines = timeless(shown)
    .split('\n')
    .map((line) => (line === '…' ? '(.*\\n)*' : `${line.replace(/[^\w\s]/g, '\\$&')}\\n`));
  const isSame = new RegExp(`^${lines.join('')}$`).test(`${timeless(printed)}\n`);
  return isSame && !printed.includes(FAILED);
}

describeRealEgress('the tutorial', function (ground) {
  this.timeout(180_000);
  steps();
  let system: System;
  let lab: Lab;
  let builtIn: ClusterManager;
  let server: ChildProcess | undefined;
  let stopJobs = (): void => {};
  let env: NodeJS.ProcessEnv;

  before(async function () {
    const missing = missingCommands(['curl', 'python3']);
    if (missing) lacks(this, missing);
    system = await openSystem({
      probes: 'grpc',
      // On a busy machine, a late answer must not look like the death of a node.
      env: { SLUICE_TAKE_OVER: 'assist', SLUICE_PROBE_TIMEOUT: '3' },
      enter: (...service) => lab.enter(...service),
      before: async (cluster) => {
        await new NetworkOperator(cluster.api).reconcile();
        lab = await startLab(ground(), cluster);
        builtIn = new ClusterManager(cluster.plane.builtInKubeconfig, { probing: 'off' });
        await builtIn.restart();
      },
    });
    const { kubeconfig, natsUrl, folder } = system.plane;
    const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const PATH = `${dirname(kubectl)}:${process.env['PATH']}`;
    env = { PATH, KUBECONFIG: kubeconfig, NATS_URL: natsUrl, HOME: folder, TMPDIR: folder };
    stopJobs = await playJobs(system, lab);
    await startServer();
  });

  after(async () => {
    if (server?.pid !== undefined && server.exitCode === null) {
      process.kill(-server.pid);
      await once(server, 'close');
    }
    stopJobs();
    await builtIn?.stop();
    await lab?.stop();
    await system?.stop();
  });

  async function startServer(): Promise<void> {
    const [file, ...words] = lab.within('outside', ['sh', '-c', serverCommand]);
    server = spawn(file, words, { env, detached: true, stdio: 'ignore' });
    const request = lab.within('outside', ['curl', '-s', '127.0.0.1:8080']).join(' ');
    await eventually('the server answers', { withinMs: 60_000 }, async () => {
      return (await run(request)) === '127.0.0.1\n';
    });
  }

  /** What the commands print, and their status if they fail. */
  function run(block: string): Promise<string> {
    const script = [
      `sluice() { '${process.execPath}' '${sluiceProgram}' "$@"; }`,
      'exec 2>&1',
      block.replace(EXEC, lab.within('blue', []).join(' ')),
    ];
    return new Promise((resolve) => {
      execFile('sh', ['-ec', script.join('\n')], { env }, (error, out) =>
        resolve(error === null ? out : `${out}${FAILED} ${error.code}`),
      );
    });
  }

  /** What the scheduler and the kubelet report. */
  async function startPod(): Promise<void> {
    const { api } = system;
    await eventually('the pod exists', { withinMs: 60_000 }, async () => {
      return (await api.call('GET', POD)).status === 200;
    });
    const binding = { metadata: { name: 'blue' }, target: { name: 'control' } };
    assert.equal((await api.call('POST', `${POD}/binding`, binding)).status, 201);
    const conditions = [{ type: 'Ready', status: 'True' }];
    await api.patch(`${POD}/status`, { status: { phase: 'Running', conditions } });
  }

  async function outputOf(block: string): Promise<string> {
    const [out] = await Promise.all([run(block), block.includes(' run blue') && startPod()]);
    return out;
  }

  it('shows the output of each block of commands', () => {
    assert.ok(commands.length > 5);
    assert.equal(outputs.length, commands.length);
  });

  for (const [index, block] of commands.entries())
    it(`block ${index + 1}: ${block.split('\n')[0]}`, async () => {
      const shown = outputs[index] ?? '';
      let printed = await outputOf(block);
      // A person types more slowly than a change spreads, so what only reads may be repeated.
      if (block.startsWith(EXEC) || /^sluice (status|why) /.test(block)) {
        const waiting = { withinMs: 30_000, everyMs: 500, detail: () => `:\n${printed}` };
        await eventually('it prints what the page shows', waiting, async () => {
          if (!fits(printed, shown)) printed = await outputOf(block);
          return fits(printed, shown);
        });
      }
      assert.ok(fits(printed, shown), `it printed:\n${printed}`);
    });
});
