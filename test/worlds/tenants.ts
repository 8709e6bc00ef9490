/** A world without probes, with the tenants `shop` and `bank`. */
import type { Labels } from '../../core/annotations.ts';
import { EGRESSIPS, NAMESPACES, NODES } from '../../core/kinds.ts';
import { node, START_MS } from '../cli/scene.ts';
import { World } from './world.ts';

/** Longer than the watcher waits before it compares selectors. */
const REST_MS = 5_000;

/** worker-1 and worker-2, in 203.0.113.0/24. */
export function addWorkers({ cluster }: World, labels?: Labels): void {
  for (const number of [1, 2]) {
    const { name, annotations } = node(`worker-${number}`, number);
    const metadata = { name, annotations, ...(labels && { labels }) };
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    cluster.set(NODES, name, { metadata, status });
  }
}

export async function tenantsWorld(claims = false): Promise<World> {
  const world = new World({ settings: { probing: 'off', claims }, startMs: START_MS });
  world.cluster.setServed(NAMESPACES, true);
  addWorkers(world);
  world.start();
  for (const tenant of ['shop', 'bank']) await setNamespace(world, tenant, { tenant });
  await setEgressIP(world, 'shop', '203.0.113.100', { tenant: 'shop' });
  await setEgressIP(world, 'bank', '203.0.113.200', { tenant: 'bank' });
  return world;
}

export function setNamespace(world: World, name: string, labels: Labels): Promise<void> {
  world.namespace(name, labels);
  return world.advance(REST_MS);
}

export function setEgressIP(
  world: World,
  name: string,
  address: string,
  namespaces: Labels,
  pods: Labels = {},
): Promise<void> {
  const spec = {
    egressIPs: [address],
    egressNodeSelector: {},
    namespaceSelector: { matchLabels: namespaces },
    podSelector: { matchLabels: pods },
  };
  const known = world.cluster.get(EGRESSIPS, name) ?? { metadata: { name } };
  world.cluster.set(EGRESSIPS, name, { ...known, spec });
  return world.advance(REST_MS);
}

export function remove(world: World, path: string): Promise<void> {
  world.delete(path);
  return world.advance(REST_MS);
}
