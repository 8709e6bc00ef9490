/** The cloud in a vector: what its controller would do is said there, step by step. */
import { CLOUD_OWNER } from '../../core/annotations.ts';
import { CLOUD_FINALIZER } from '../../core/cloud-private-ip.ts';
import { listOf, property } from '../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, INFRASTRUCTURES } from '../../core/kinds.ts';
import { finalizersOf } from '../../simulation/cloud-protocol.ts';
import type { Simulation } from '../../simulation/simulation.ts';
import type { Expectation, Vector } from './format.ts';

/** The cluster says where it runs, and has the objects of before start-up. */
export function openCloud({ cluster }: Simulation, vector: Vector): void {
  if (!vector.cloud) return;
  for (const collection of [CLOUD_PRIVATE_IP_CONFIGS, INFRASTRUCTURES])
    cluster.setServed(collection, true);
  const type = vector.config?.platform ?? '';
  cluster.set(INFRASTRUCTURES, 'cluster', { status: { platformStatus: { type } } });
  for (const { name, annotations, spec, status } of vector.cloudPrivateIPConfigs ?? []) {
    const metadata = { annotations, finalizers: [CLOUD_FINALIZER] };
    cluster.set(CLOUD_PRIVATE_IP_CONFIGS, name, { metadata, spec, ...(status ? { status } : {}) });
  }
}

/** The cloud controller holds on to every new object, so that its deletion can be seen. */
export function holdNew({ cluster }: Simulation): void {
  for (const object of cluster.list(CLOUD_PRIVATE_IP_CONFIGS)) {
    if (finalizersOf(object).includes(CLOUD_FINALIZER)) continue;
    const metadata = { ...object.metadata, finalizers: [CLOUD_FINALIZER] };
    cluster.set(CLOUD_PRIVATE_IP_CONFIGS, object.metadata.name, { ...object, metadata });
  }
}

export function tellStatus({ cluster }: Simulation, name: string, status: object): void {
  const object = cluster.get(CLOUD_PRIVATE_IP_CONFIGS, name);
  if (object === undefined) throw new Error(`there is no CloudPrivateIPConfig ${name}`);
  cluster.set(CLOUD_PRIVATE_IP_CONFIGS, name, { ...object, status });
}

/**
 * The cloud has released the address: the finalizer is removed, even if somebody else deleted the
 * object.
 */
export function letGo({ cluster }: Simulation, name: string): void {
  const object = cluster.get(CLOUD_PRIVATE_IP_CONFIGS, name);
  if (object === undefined) throw new Error(`there is no CloudPrivateIPConfig ${name}`);
  const metadata = { ...object.metadata, finalizers: [] };
  cluster.set(CLOUD_PRIVATE_IP_CONFIGS, name, { ...object, metadata });
  const path = `${CLOUD_PRIVATE_IP_CONFIGS}/${name}`;
  if (cluster.get(CLOUD_PRIVATE_IP_CONFIGS, name) === undefined) return;
  cluster.action({ method: 'DELETE', path, contentType: '', body: undefined });
}

/** Each difference between the expected and the existing CloudPrivateIPConfigs. */
export function compareCloud(expect: Expectation, { cluster }: Simulation): readonly string[] {
  const wrong = (expect.cloudPrivateIPConfigs ?? []).flatMap((want) => {
    const object = cluster.get(CLOUD_PRIVATE_IP_CONFIGS, want.name);
    if (object === undefined) return [`there is no CloudPrivateIPConfig ${want.name}`];
    const got = {
      specNode: property(object['spec'], 'node'),
      owner: property(property(object.metadata, 'annotations'), CLOUD_OWNER),
      deleting: isDeleting(object.metadata),
    };
    const keys = ['specNode', 'owner', 'deleting'] as const;
    return keys
      .filter((key) => want[key] !== undefined && want[key] !== got[key])
      .map((key) => `${want.name}: expected ${key} ${want[key]}, got ${String(got[key])}`);
  });
  const unwanted = listOf(expect.noCloudPrivateIPConfigs).filter((name) => {
    const object = cluster.get(CLOUD_PRIVATE_IP_CONFIGS, String(name));
    return object !== undefined && !isDeleting(object.metadata);
  });
  return [...wrong, ...unwanted.map((name) => `there is a CloudPrivateIPConfig ${String(name)}`)];
}

const isDeleting = (metadata: object): boolean =>
  property(metadata, 'deletionTimestamp') !== undefined;
