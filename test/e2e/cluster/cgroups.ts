/** The cgroups of a cluster. They are below those of the caller, whose limits still apply. */
import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { eventually } from '../../../dev/controlplane/wait.ts';

const needed = ['cpu', 'cpuacct', 'cpuset', 'memory', 'devices', 'freezer', 'pids'];

interface Hierarchy {
  /** As `mount` takes them: `cpu,cpuacct`, `name=systemd`. */
  readonly controllers: string;
  /** The cgroup of this process. */
  readonly folder: string;
}

export function hierarchies(): Hierarchy[] {
  const lines = fs.readFileSync('/proc/self/cgroup', 'utf8').matchAll(/^\d+:([^:\n]+):(.*)$/gm);
  return [...lines].map(([, controllers = '', path = '']) => ({
    controllers,
    folder: join('/sys/fs/cgroup', controllers.replace('name=', ''), path),
  }));
}

export function cgroupObstacle(): string | undefined {
  const present = hierarchies().flatMap(({ controllers }) => controllers.split(','));
  const missing = needed.filter((name) => !present.includes(name));
  if (missing.length > 0) return `the nodes need cgroup v1, which lacks ${missing.join(', ')} here`;
  try {
    for (const { folder } of hierarchies()) fs.accessSync(folder, fs.constants.W_OK);
    return undefined;
  } catch (error) {
    return `cgroups cannot be created: ${String(error)}`;
  }
}

/** One cgroup: its folder in each hierarchy. */
export type Cgroup = readonly string[];

export const below = (parent: Cgroup, name: string): Cgroup =>
  parent.map((folder) => join(folder, name));

export function createCgroup(cgroup: Cgroup, cpuShares = 1024): Cgroup {
  for (const folder of cgroup) {
    fs.mkdirSync(folder);
    // A new cpuset is empty, and accepts no process.
    for (const file of fs.globSync(join(folder, 'cpuset.{cpus,mems}')))
      fs.writeFileSync(file, fs.readFileSync(join(dirname(folder), basename(file))));
    const weight = join(folder, 'cpu.shares');
    if (fs.existsSync(weight)) fs.writeFileSync(weight, String(cpuShares));
  }
  return cgroup;
}

/** The words before a command that runs in the cgroup. */
export function joining(cgroup: Cgroup): string[] {
  const script = 'until [ "$1" = -- ]; do echo 0 >"$1/cgroup.procs"; shift; done; shift; exec "$@"';
  return ['sh', '-ec', script, 'sh', ...cgroup, '--'];
}

/** Removes a cgroup with its children, as soon as their processes have ended. */
export async function removeCgroup(cgroup: Cgroup): Promise<void> {
  // runc freezes a container while it changes its limits, and a frozen process cannot die.
  for (const file of fs.globSync(below(cgroup, '**/freezer.state')))
    fs.writeFileSync(file, 'THAWED');
  await eventually(`${cgroup[0]} is empty`, { everyMs: 250 }, () => {
    try {
      cgroup.filter((folder) => fs.existsSync(folder)).forEach(removeTree);
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EBUSY') return false;
      throw error;
    }
  });
}

function removeTree(folder: string): void {
  for (const entry of fs.readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) removeTree(join(folder, entry.name));
  fs.rmdirSync(folder);
}
