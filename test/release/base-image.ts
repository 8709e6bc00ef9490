/** The base image of the Dockerfile; without a registry, one like it from Debian's packages. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { podman } from './containers.ts';

const [, official = '', release = ''] =
  /^ARG NODE_IMAGE=(node:[\d.]+-(\w+)-slim)$/m.exec(
    readFileSync(join(repository, 'Dockerfile'), 'utf8'),
  ) ?? [];

/** Why no image can be built here, or undefined. */
export function obstacle(): string | undefined {
  if (process.getuid?.() !== 0) return 'podman needs root here';
  const canRun =
    'crun --version || [ -w /sys/fs/cgroup/pids ] || [ -w /sys/fs/cgroup/cgroup.procs ]';
  if (spawnSync('sh', ['-c', canRun]).status !== 0)
    return 'podman needs crun, or runc and writable cgroups';
  const { error, status, stderr } = spawnSync(podman, ['info'], { encoding: 'utf8' });
  return error || status !== 0 ? `podman does not work here: ${error ?? stderr}` : undefined;
}

/** Returns the name of the base image. */
export function baseImage(): string {
  const exists = (image: string): boolean =>
    spawnSync(podman, ['image', 'exists', image]).status === 0;
  const full = `docker.io/library/${official}`;
  const pull = ['pull', '--quiet', full];
  if (exists(full) || spawnSync(podman, pull, { timeout: 60_000 }).status === 0) return full;
  const own = `localhost/sluice-test-${official}`;
  if (!exists(own)) makeBaseImage(own);
  return own;
}

/**
 * A list with the base image, and one for the other architecture in which nothing can run: its
 * `node` is only the header of a program.
 */
export function baseImageOfBoth(): string {
  const [other, machine] = process.arch === 'x64' ? ['arm64', 183] : ['amd64', 62];
  const [list, image] = ['localhost/sluice-test-bases', `localhost/sluice-test-base-${other}`];
  const folder = temporaryFolder();
  const call = (...args: string[]): unknown => execFileSync(podman, args, { stdio: 'pipe' });
  try {
    mkdirSync(join(folder, 'usr/local/bin'), { recursive: true });
    writeFileSync(join(folder, 'usr/local/bin/node'), Buffer.alloc(20).fill(machine, 18, 19));
    writeFileSync(join(folder, 'usr/local/bin/npm'), '');
    writeFileSync(join(folder, 'Dockerfile'), 'FROM scratch\nCOPY usr /usr\n');
    call('build', `--platform=linux/${other}`, '--tag', image, folder);
    spawnSync(podman, ['manifest', 'rm', list]);
    call('manifest', 'create', list);
    for (const one of [baseImage(), image])
      call('manifest', 'add', list, `containers-storage:${one}`);
    return list;
  } finally {
    removeFolder(folder);
  }
}

/** Debian with Node and npm, and the certificates of this machine, which the registry may need. */
function makeBaseImage(name: string): void {
  const folder = temporaryFolder();
  const archive = join(folder, 'base.tar');
  const node = realpathSync(join(repository, 'node_modules', '.bin', 'node'));
  const command = execFileSync('sh', ['-c', 'command -v npm'], { encoding: 'utf8' }).trim();
  const npm = join(realpathSync(command), '..', '..');
  const hooks = [
    'mkdir -p "$1/usr/local/bin" "$1/usr/local/lib/node_modules" "$1/etc/ssl/certs" "$1/tmp"',
    `cp "${node}" "$1/usr/local/bin/"`,
    `cp -a "${npm}" "$1/usr/local/lib/node_modules/npm"`,
    'ln -s ../lib/node_modules/npm/bin/npm-cli.js "$1/usr/local/bin/npm"',
    'cp -L /etc/ssl/certs/ca-certificates.crt "$1/etc/ssl/certs/"',
  ];
  const packages =
    'base-files,dash,bash,coreutils,sed,grep,findutils,tar,gzip,libc-bin,libstdc++6,libatomic1';
  // Packages are extracted without running their scripts: nothing here needs them.
  const options = [
    ...['--variant=extract', '--mode=root', `--include=${packages}`],
    '--hook-dir=/usr/share/mmdebstrap/hooks/merged-usr',
    ...['doc', 'man', 'locale'].map((path) => `--dpkgopt=path-exclude=/usr/share/${path}/*`),
    ...hooks.map((hook) => `--extract-hook=${hook}`),
  ];
  try {
    execFileSync('mmdebstrap', [...options, release, archive], { stdio: 'pipe' });
    const certificates = 'ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt';
    execFileSync(podman, ['import', '--change', certificates, archive, name], { stdio: 'pipe' });
  } finally {
    removeFolder(folder);
  }
}
