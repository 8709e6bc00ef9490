/**
 * `make idle`: the memory (RSS) and CPU time of the installed services while nothing changes,
 * measured for SECONDS=30.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { bundle, openInstalled } from '../chart/installed.ts';
import { Cluster } from '../../dev/cluster/cluster.ts';
import { assignable } from '../../dev/cluster/objects.ts';
import { isolateProcess } from '../../dev/controlplane/environment.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { count } from '../e2e/settings.ts';
import { costOf } from './measure.ts';

isolateProcess();
const seconds = count('SECONDS', 30, 1, 86_400);
const MANY = 20;

const programs = temporaryFolder();
await bundle(programs);
const system = await openInstalled();
try {
  const { status, err } = await system.upgrade();
  if (status !== 0) throw new Error(err);
  await system.startNats();
  await system.startComponents(programs);
  await system.ready();
  const cluster = new Cluster(system.plane);
  await cluster.watch();
  for (let index = 1; index <= MANY; index++) {
    await cluster.node(`worker-${index}`, { labels: { [assignable]: '' } });
    await cluster.egressIP(`egress-${index}`, [`10.0.9.${index}`]);
  }
  for (let index = 1; index <= MANY; index++)
    await cluster.untilAssigned(`egress-${index}`, /worker/);
  cluster.unwatch();
  await sleep(5_000);
  console.log(`${MANY} nodes, ${MANY} EgressIPs, ${seconds} s at rest`);
  console.log(row('COMPONENT', 'MEMORY (MB)', 'CPU (m)'));
  for (const line of await measure()) console.log(line);
} finally {
  await system.stop();
  removeFolder(programs);
}

async function measure(): Promise<string[]> {
  const processes = [...system.components, ['nats-server', system.nats] as const];
  const before = processes.map(([, { child }]) => costOf(child.pid));
  await sleep(seconds * 1000);
  return processes.map(([name, { child }], index) => {
    const { memoryMb, cpuMs } = costOf(child.pid);
    const spent = (cpuMs - (before[index]?.cpuMs ?? 0)) / seconds;
    return row(name, memoryMb.toFixed(0), spent.toFixed(1));
  });
}

function row(...cells: string[]): string {
  return cells
    .map((cell) => cell.padEnd(14))
    .join('')
    .trimEnd();
}
