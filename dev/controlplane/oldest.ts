/** Installs the oldest versions that docs/install/install.md supports. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Installation, installOnce, toolCache } from './cache.ts';
import { micromambaArgs } from './conda.ts';

export type OldestTool = 'kube-apiserver' | 'helm' | 'nats-server' | 'node';

export const oldestVersions: Readonly<Record<OldestTool, string>> = {
  'kube-apiserver': '1.30.3',
  helm: '3.17.1',
  'nats-server': '2.12.3',
  node: '26.1.0',
};

const MAX_INSTALL_MS: number = 900_000;

async function call(command: string, args: string[], env: NodeJS.ProcessEnv = {}): Promise<void> {
  const options = { env: { ...process.env, ...env }, timeout: MAX_INSTALL_MS };
  await promisify(execFile)(command, args, options);
}

/** Returns the path of each tool. It needs micromamba, and Go for nats-server. */
export async function installOldest(): Promise<Readonly<Record<OldestTool, string>>> {
  const conda: Installation = {
    folder: join(toolCache(), 'oldest-conda'),
    packages: [
      `kubernetes-server=${oldestVersions['kube-apiserver']}`,
      `kubernetes-helm=${oldestVersions.helm}`,
      `nodejs=${oldestVersions.node}`,
    ],
  };
  const [, natsServer] = await Promise.all([
    installOnce(conda, () => call('micromamba', micromambaArgs(conda))),
    installOldestNats(),
  ]);
  return {
    'kube-apiserver': join(conda.folder, 'bin', 'kube-apiserver'),
    helm: join(conda.folder, 'bin', 'helm'),
    node: join(conda.folder, 'bin', 'node'),
    'nats-server': natsServer,
  };
}

/** Returns the path of the program. It needs Go. */
export async function installOldestNats(): Promise<string> {
  const version = oldestVersions['nats-server'];
  const nats: Installation = {
    folder: join(toolCache(), 'oldest-nats'),
    packages: [`nats-server=${version}`],
  };
  const module = `github.com/nats-io/nats-server/v2@v${version}`;
  const build = ['install', '-gcflags=all=-dwarf=false', '-trimpath', module];
  await installOnce(nats, () => call('go', build, { GOBIN: nats.folder, CGO_ENABLED: '0' }));
  return join(nats.folder, 'nats-server');
}
