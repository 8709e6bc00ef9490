/** The commands of `test/e2e/ctl`. */
import { spawnSync } from 'node:child_process';
import { type Cluster, hub } from './cluster/cluster.ts';
import { loadSluice, workTree } from './cluster/images.ts';
import { existingCluster, saveLogs, startCluster, stopCluster } from './cluster/lifecycle.ts';
import { powerOff, powerOn } from './cluster/power.ts';
import { describeRoles, install, rolesOf, untilHealthy } from './release.ts';
import { count } from './settings.ts';

const usage = `Usage: test/e2e/ctl COMMAND
  up                 starts a cluster; WORKERS=3 CONTROL_PLANES=0 STORAGE=1
  install [COMMIT]   the manual's helm install, of the work tree or a commit
  load [COMMIT]      builds the image again and puts it on the nodes; restarts no pod
  run COMMAND…       runs it as the administrator, with kubectl, helm and sluice
  wait               waits until all pods are ready and all streams are current
  roles              active replicas and leaders of streams, by node
  off NODE, on NODE  cuts and restores its power
  logs               copies the logs of all pods and servers
  down               removes the cluster`;

function cluster(): Cluster {
  const found = existingCluster();
  if (found === undefined) throw new Error('no cluster is up; `test/e2e/ctl up` starts one');
  return found;
}

/** Each returns what to print. */
const commands: Readonly<Record<string, (...args: string[]) => Promise<string | void>>> = {
  async up() {
    const workers = count('WORKERS', 3, 1, 9);
    const controlPlanes = count('CONTROL_PLANES', 0, 0, 9);
    const storage = count('STORAGE', 1, 0, 1) === 1;
    await startCluster({ workers, controlPlanes, storage }, true);
    return await cluster().shell('kubectl get nodes');
  },
  install: async (commit) =>
    install(cluster(), commit ? await loadSluice(cluster(), commit) : workTree),
  async load(commit) {
    const { chart, image } = await loadSluice(cluster(), commit);
    return `${chart} --set image.repository=${image}`;
  },
  async run(...command) {
    if (command.length === 0) throw new Error('name a command, such as `run bash`');
    const [file = '', ...args] = [...cluster().on(hub), ...command];
    process.exitCode = spawnSync(file, args, { stdio: 'inherit', env: cluster().env }).status ?? 1;
  },
  wait: () => untilHealthy(cluster()),
  async roles() {
    const roles = await rolesOf(cluster());
    const lines = cluster().nodes.map(({ name }) => `${name}: ${describeRoles(roles, name)}`);
    return lines.join('\n');
  },
  off: async (node = '') => `cut at ${new Date(await powerOff(cluster(), node)).toISOString()}`,
  on: (node = '') => powerOn(cluster(), node),
  logs: async () => saveLogs(cluster(), 'logs'),
  async down() {
    if (existingCluster() !== undefined) await stopCluster(cluster());
  },
};

const [name = '', ...args] = process.argv.slice(2);
try {
  if (!Object.hasOwn(commands, name)) throw new Error(usage);
  const text = await commands[name]?.(...args);
  if (text) console.log(text.trimEnd());
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
