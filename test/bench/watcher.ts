/** What the watcher's process costs while it probes a large cluster in which nothing changes. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeObject, nodes } from '../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import { bodyOf } from '../../dev/controlplane/http.ts';
import { HealthAgent, switchOff } from '../../dev/emulators/health-agent.ts';
import { costOf, each, range } from './measure.ts';
import { startAgents } from './probes.ts';
import type { Row } from './row.ts';

const NODES = 5_000;
/** Until every host was probed once. */
const WARM_UP_MS = 20_000;
const MEASURE_MS = 30_000;

/** With more silent nodes, the prober no longer repeats its questions. */
const SILENT_NODES: number = 45;

export async function benchWatcher(): Promise<readonly Row[]> {
  const { child, port } = await startAgents();
  const networks = range(NODES).map((index) => `127.${64 + (index >> 8)}.${index & 255}`);
  try {
    const { millicores, memoryMb } = await measure(networks, port);
    const name = `watcher that probes ${NODES} nodes`;
    return [
      { name: `${name}: CPU`, value: millicores / 10, unit: '%' },
      { name: `${name}: memory`, value: memoryMb, unit: 'MB' },
    ];
  } finally {
    child.stdin?.end();
  }
}

/** The silent nodes stay Ready, so both of their paths are asked all the time. */
export async function benchSilentNodes(): Promise<readonly Row[]> {
  const off = await switchOff('127.64.0.2');
  const agent = Object.assign(new HealthAgent({ host: '127.64.1.2' }), { port: off.port });
  try {
    await agent.start();
    const networks = range(100).map((index) => (index < SILENT_NODES ? '127.64.0' : '127.64.1'));
    const { millicores, unreachable } = await measure(networks, off.port);
    assert.equal(unreachable, SILENT_NODES);
    const name = `watcher with ${SILENT_NODES} of ${networks.length} nodes silent: CPU`;
    return [{ name, value: millicores, unit: 'millicores', limit: 50 }];
  } finally {
    await agent.stop();
    off.close();
  }
}

interface Cost {
  readonly millicores: number;
  readonly memoryMb: number;
  readonly unreachable: number;
}

/** Each node has one of these networks, such as `127.64.0`. */
async function measure(networks: readonly string[], port: number): Promise<Cost> {
  const system = await openSystem({
    natsServers: 3,
    asAdministrator: true,
    probes: 'grpc',
    probePort: port,
    env: { SLUICE_PROBE_HOST_PORT: String(port) },
    before: (empty) => populate(empty, networks),
  });
  try {
    const watcher = system.services.service('watcher');
    await sleep(WARM_UP_MS);
    const before = costOf(watcher.pid);
    await sleep(MEASURE_MS);
    const { cpuMs, memoryMb } = costOf(watcher.pid);
    const metrics = await bodyOf(`${watcher.healthUrl}/metrics`);
    const unreachable = Number(/^sluice_unreachable_nodes\S* (\d+)/m.exec(metrics)?.[1]);
    return { millicores: (1_000 * (cpuMs - before.cpuMs)) / MEASURE_MS, memoryMb, unreachable };
  } finally {
    await system.stop();
  }
}

/** Both paths to each node end at the same address on loopback. */
async function populate(system: System, networks: readonly string[]): Promise<void> {
  const labels = { pool: 'a' };
  await each([...networks.entries()], async ([index, network]) => {
    const annotations = {
      'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4: `${network}.2/8` }),
      'k8s.ovn.org/host-cidrs': JSON.stringify([`${network}.2/8`]),
      'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`${network}.0/24`] }),
    };
    await system.post(nodes, nodeObject(`worker-${index}`, 1, { labels, annotations }));
  });
  await system.egressIP('web', ['10.0.7.1'], labels);
}
