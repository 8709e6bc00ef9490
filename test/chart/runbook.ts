/** Runs the commands of the manual against an installed chart. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { type Ran, run } from '../../dev/controlplane/helm.ts';
import { type Installed, namespace } from './installed.ts';
import { type PodSpec, runPod } from './pods.ts';

const pages = ['operate/troubleshooting.md', 'operate/alerts.md', 'install/upgrade.md'];

/** The first block of commands that contains a text. */
export function commandsWith(text: string): string {
  const page = pages.map((name) => readFileSync(join(repository, 'docs', name), 'utf8')).join('');
  const blocks = [...page.matchAll(/^```sh\n([\s\S]*?)^```/gm)].map(([, body = '']) => body);
  const found = blocks.find((body) => body.includes(text));
  assert.ok(found, `the manual has no commands with ${text}`);
  return found;
}

export async function shell({ plane }: Installed, commands: string): Promise<Ran> {
  const folders = [...(await findTools(['helm', 'kubectl'])).values()].map((one) => dirname(one));
  const PATH = [...folders, process.env['PATH']].join(delimiter);
  return run('sh', ['-e', '-c', commands], { env: { KUBECONFIG: plane.kubeconfig, PATH } });
}

export function uninstall(system: Installed, programs: string): Promise<void> {
  // No kubelet ends the processes, so they outlive their roles.
  system.plane.expectRefusal(/:sluice-(watcher|publisher) .* is forbidden: User /);
  return runHook(system, programs, 'uninstall', shell(system, commandsWith('helm uninstall')));
}

/** There is no Job controller here, so this runs the hook of Helm and reports its end. */
export async function runHook(
  system: Installed,
  programs: string,
  name: string,
  helm: Promise<Ran>,
): Promise<void> {
  const { api } = system.plane;
  const job = `/apis/batch/v1/namespaces/${namespace}/jobs/sluice-${name}`;
  const pod = await eventually(
    'Helm starts the Job',
    { withinMs: 60_000, everyMs: 200 },
    async () => {
      const { status, body } = await api.call('GET', job);
      return status === 200 && (body.spec.template.spec as PodSpec);
    },
  );
  const here = { '/sluice/bin/': `${join(programs, 'bin')}/` };
  const hook = await runPod({ ...system.place, here }, name, pod);
  const now = new Date().toISOString();
  const conditions = ['SuccessCriteriaMet', 'Complete'].map((type) => ({ type, status: 'True' }));
  await api.patch(`${job}/status`, {
    status: { startTime: now, completionTime: now, succeeded: 1, conditions },
  });
  for (const { status, out, err } of [hook, await helm]) assert.equal(status, 0, out + err);
}
