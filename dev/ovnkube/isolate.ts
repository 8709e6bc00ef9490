/**
 * Runs a script of Node: `node dev/ovnkube/isolate.ts test/run.ts contract`. With OVNKUBE, it runs
 * in a network namespace that has only loopback, because the real program probes nodes.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, constants, statSync } from 'node:fs';
import { findTools } from '../controlplane/tools.ts';
import { missingCommands, systemPath } from '../labs/namespaces.ts';
import { OVNKUBE } from './program.ts';

const script = [process.execPath, ...process.argv.slice(2)];
const [command = '', ...args] = OVNKUBE === '' ? script : await isolated(script);
const env = { ...process.env, PATH: systemPath, OVNKUBE };
const child = spawn(command, args, { stdio: 'inherit', env });
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
const [code] = await once(child, 'exit');
process.exitCode = code ?? 1;

async function isolated(inner: readonly string[]): Promise<readonly string[]> {
  const problem = programProblem() || missingCommands(['unshare', 'ip', 'mount']);
  if (problem !== '') {
    console.error(`cannot run the real cluster manager: ${problem}`);
    process.exit(2);
  }
  // A build needs the network.
  await findTools(['kube-apiserver', 'etcd', 'nats-server', 'helm', 'kubectl', 'statuscleaner']);
  const user = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];
  return ['unshare', ...user, '--net', 'sh', '-ec', 'ip link set lo up; exec "$@"', 'sh', ...inner];
}

function programProblem(): string {
  try {
    accessSync(OVNKUBE, constants.X_OK);
    return statSync(OVNKUBE).isFile() ? '' : `OVNKUBE=${OVNKUBE} is a folder; name the program`;
  } catch {
    return `OVNKUBE=${OVNKUBE} is not an executable file`;
  }
}
