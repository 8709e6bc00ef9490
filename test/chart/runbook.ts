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

const pages = [
  'operate/troubleshooting.md',
  'operate/alerts.md',
  'install/upgrade.md',
  'install/uninstall.md',
  'install/gitops.md',
  'install/earlier-releases.md',
];

/** The first block of commands that contains a text. */
export function commandsWith(text: string): string {
  const page = pages.map((name) => readFileSync(join(repository, 'docs', name), 'utf8')).join('');
  const blocks = [...page.matchAll(/^```sh\n([\s\S]*?)^```/gm)].map(([, body = '']) => body);
  const found = blocks.find((body) => body.includes(text));
  assert.ok(found, `the manual has no commands with ${text}`);
  return found;
}

export async function shell(
  { plane }: Installed,
  commands: string,
  [program = '', ...flags]: readonly string[] = ['sh', '-e'],
): Promise<Ran> {
  const folders = [...(await findTools(['helm', 'kubectl'])).values()].map((one) => dirname(one));
  const PATH = [...folders, process.env['PATH']].join(delimiter);
  return run(program, [...flags, '-c', commands], { env: { KUBECONFIG: plane.kubeconfig, PATH } });
}

/** `isGuarded` = the way is pools or a takeover, and the hook before the uninstall must agree. */
export async function uninstall(
  system: Installed,
  programs: string,
  isGuarded: boolean = false,
): Promise<void> {
  // No kubelet ends the processes, so they outlive their roles.
  system.plane.expectRefusal(/:sluice-(watcher|publisher) .* is forbidden: User /);
  const helm = shell(system, commandsWith('helm uninstall'));
  if (isGuarded) {
    const { status, err } = await runJob(system, programs, 'hand-back-first');
    assert.equal(status, 0, err);
  }
  await runHook(system, programs, 'uninstall', helm);
}

/** Runs a hook of Helm. Both must succeed. */
export async function runHook(
  system: Installed,
  programs: string,
  name: string,
  helm: Promise<Ran>,
): Promise<void> {
  const succeeds = async (running: Promise<Ran>) => {
    const { status, out, err } = await running;
    assert.equal(status, 0, out + err);
  };
  await Promise.all([runJob(system, programs, name), helm].map(succeeds));
}

/** There is no Job controller here, so this runs the pod of a Job and reports its end. */
export async function runJob(system: Installed, programs: string, name: string): Promise<Ran> {
  const { api } = system.plane;
  const job = `/apis/batch/v1/namespaces/${namespace}/jobs/sluice-${name}`;
  const pod = await eventually('Helm starts the Job', { everyMs: 200 }, async () => {
    const { status, body } = await api.call('GET', job);
    return status === 200 && !body.status.startTime && (body.spec.template.spec as PodSpec);
  });
  const here = { '/sluice/bin/': `${join(programs, 'bin')}/` };
  const hook = await runPod({ ...system.place, here }, name, pod);
  const now = new Date().toISOString();
  const [types, counts] =
    hook.status === 0
      ? [['SuccessCriteriaMet', 'Complete'], { completionTime: now, succeeded: 1 }]
      : [['FailureTarget', 'Failed'], { failed: 1 }];
  // Kubernetes 1.30 accepts only the final condition.
  const isOld = parseInt((await api.get('/version')).minor, 10) <= 30;
  const conditions = types.slice(isOld ? 1 : 0).map((type) => ({ type, status: 'True' }));
  await api.patch(`${job}/status`, { status: { startTime: now, ...counts, conditions } });
  return hook;
}
