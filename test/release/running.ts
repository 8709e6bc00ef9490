/** An installed `sluice run` on a real API server. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { run } from '../../dev/controlplane/helm.ts';
import { Cluster } from '../../dev/cluster/cluster.ts';
import { newChild } from '../../dev/controlplane/child.ts';
import { startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { findTools } from '../../dev/controlplane/tools.ts';

/** No probe and no call to AWS leaves this machine. */
export const contained: NodeJS.ProcessEnv = {
  NATS_URL: '',
  SLUICE_PROBES: 'off',
  SLUICE_PROBE_HOST_PORT: '0',
  AWS_ACCESS_KEY_ID: 'test',
  AWS_SECRET_ACCESS_KEY: 'test',
  AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
  AWS_EC2_METADATA_DISABLED: 'true',
};

/**
 * Asserts that the program assigns an EgressIP, and leaves no process when `ending` happens. Its
 * PATH has nats-server and `folders`.
 */
export async function assertAssigns(
  program: string,
  folders: readonly string[],
  ending: 'SIGTERM' | 'NATS dies' = 'SIGTERM',
): Promise<void> {
  const nats = (await findTools(['nats-server'])).get('nats-server') ?? '';
  const plane = await startControlPlane({ nats: false });
  const cluster = new Cluster(plane);
  const PATH = [dirname(nats), ...folders].join(delimiter);
  const output = (): string => sluice.logTail(1_000);
  const sluice = newChild({
    name: 'sluice run',
    command: program,
    args: ['run', '--nats-port=0'],
    env: { ...contained, PATH, KUBECONFIG: plane.kubeconfig, TMPDIR: plane.folder },
    logFile: join(plane.folder, 'run.log'),
    ready: async () => output().includes('sluice: all components are ready'),
    readyWithinMs: 120_000,
  });
  try {
    await Promise.all([cluster.watch(), sluice.start()]);
    await cluster.pool('a', 'worker-1');
    await cluster.egressIP('web', ['10.0.7.1'], { pool: 'a' });
    await cluster.untilAssigned('web', '10.0.7.1 on worker-1');
    const env = { PATH, NATS_URL: /NATS_URL=(\S+)/.exec(output())?.[1] };
    const { out, err } = await run(program, ['status'], { env, cwd: '/' });
    assert.match(out + err, /10\.0\.7\.1 +worker-1/);

    const { pid } = sluice;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ');
    assert.equal(children.length, 6);
    const ended = new Promise<string>((resolve) => sluice.onDeath(resolve));
    if (ending === 'SIGTERM') process.kill(pid, 'SIGTERM');
    else process.kill(Number(children[0]), 'SIGKILL');
    assert.equal(await ended, `exit code ${ending === 'SIGTERM' ? 0 : 1}`, output());
    assert.equal(output().includes('sluice: nats-server ended (SIGKILL)'), ending === 'NATS dies');
    for (const child of children) assert.throws(() => process.kill(Number(child), 0), /ESRCH/);
  } finally {
    cluster.unwatch();
    await sluice.stop();
    await plane.apiserver.kill();
    await plane.stop();
  }
}
