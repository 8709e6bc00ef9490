/** Installs the programs of the cluster into the cache, and says what the machine lacks. */
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { installOnce, toolCache } from '../../../dev/controlplane/cache.ts';
import { CONDA_KUBERNETES, micromambaArgs } from '../../../dev/controlplane/conda.ts';
import { obstacle as imageObstacle } from '../../release/base-image.ts';
import { cgroupObstacle } from './cgroups.ts';
import { output, succeeds } from './shell.ts';

const fromConda: readonly string[] = [
  ...['server', 'node', 'client'].map((part) => `kubernetes-${part}=${CONDA_KUBERNETES}`),
  'kubernetes-helm=3',
  'coredns=1',
];
/** Only unpacked: an installed containerd would become a service of the machine. */
const fromDebian = ['containerd', 'runc', 'containernetworking-plugins', 'busybox-static', 'tini'];

const conda = join(toolCache(), `cluster-${CONDA_KUBERNETES}`);
const debian = join(toolCache(), 'cluster-runtime');
const system = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];

export const cniFolder: string = join(debian, 'usr/lib/cni');
export const programFolders: readonly string[] = [
  join(conda, 'bin'),
  ...system.map((folder) => join(debian, folder)),
  ...system,
];

export const pathOf = (name: string, folders = programFolders): string | undefined =>
  folders.map((folder) => join(folder, name)).find((path) => existsSync(path));

/** Why this machine cannot run the cluster, or undefined. */
export function obstacle(): string | undefined {
  if (process.getuid?.() !== 0) return 'kubelets need root';
  const cgroups = cgroupObstacle();
  if (cgroups !== undefined) return cgroups;
  const folders = [...(process.env['PATH'] ?? '').split(':'), ...system];
  const absent = (...names: string[]): string =>
    names.filter((name) => pathOf(name, folders) === undefined).join(', ');
  const installers = absent('apt-get', 'micromamba');
  if (installers) return `the programs of the cluster cannot be installed without ${installers}`;
  const tools = absent('ip', 'nft', 'curl', 'openssl', 'podman', 'mmdebstrap');
  if (tools) return `this machine lacks ${tools}; \`make e2e\` installs what is missing`;
  const trial = 'ip link add br0 type bridge && ls /proc/sys/net/bridge && nft add table ip a';
  const { status, stderr } = spawnSync('unshare', ['--net', '--cgroup', 'sh', '-c', trial], {
    encoding: 'utf8',
    env: { PATH: system.join(':') },
  });
  if (status === 0) return imageObstacle();
  return `the kernel must offer namespaces, br_netfilter and nftables: ${stderr}`;
}

export async function installPrograms(): Promise<void> {
  const kubernetes = { folder: conda, packages: fromConda };
  await Promise.all([
    installOnce(kubernetes, () => output(['micromamba', ...micromambaArgs(kubernetes)])),
    installOnce({ folder: debian, packages: fromDebian }, unpackDebian),
  ]);
}

async function unpackDebian(): Promise<void> {
  mkdirSync(debian);
  const download = (): Promise<string> =>
    output(['apt-get', 'download', ...fromDebian], { cwd: debian });
  if (!(await succeeds(download()))) await output(['apt-get', 'update']).then(download);
  for (const archive of globSync(join(debian, '*.deb'))) {
    await output(['dpkg-deb', '--extract', archive, debian]);
    rmSync(archive);
  }
}
