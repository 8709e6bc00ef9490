/** What the watcher's process costs while it probes a large cluster in which nothing changes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeObject, nodes } from '../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import { costOf, each, range } from './measure.ts';
import { startAgents } from './probes.ts';
import type { Row } from './row.ts';

const NODES = 5_000;
/** Until every host was probed once. */
const WARM_UP_MS = 20_000;
const MEASURE_MS = 30_000;

export async function benchWatcher(): Promise<readonly Row[]> {
  const { child, port } = await startAgents();
  const env = { SLUICE_PROBE_HOST_PORT: String(port) };
  const system = await openSystem({
    natsServers: 3,
    asAdministrator: true,
    probes: 'grpc',
    probePort: port,
    env,
    before: populate,
  });
  try {
    const { pid } = system.services.service('watcher');
    await sleep(WARM_UP_MS);
    const before = costOf(pid);
    await sleep(MEASURE_MS);
    const { cpuMs, memoryMb } = costOf(pid);
    const name = `watcher that probes ${NODES} nodes`;
    return [
      { name: `${name}: CPU`, value: (100 * (cpuMs - before.cpuMs)) / MEASURE_MS, unit: '%' },
      { name: `${name}: memory`, value: memoryMb, unit: 'MB' },
    ];
  } finally {
    await system.stop();
    child.stdin?.end();
  }
}

/** Both paths to each node end on loopback. */
async function populate(system: System): Promise<void> {
  const labels = { pool: 'a' };
  await each(range(NODES), async (index) => {
    const network = `127.${64 + (index >> 8)}.${index & 255}`;
    const annotations = {
      'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4: `${network}.1/8` }),
      'k8s.ovn.org/host-cidrs': JSON.stringify([`${network}.1/8`]),
      'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`${network}.0/24`] }),
    };
    await system.post(nodes, nodeObject(`worker-${index}`, 1, { labels, annotations }));
  });
  await system.egressIP('web', ['10.0.7.1'], labels);
}
