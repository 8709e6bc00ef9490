/** Finds and removes what this run or an earlier one has left in the cluster. */
import { listOf, property, textOf } from '../../../core/json.ts';
import { EGRESSIPS, kinds, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { recordOf, restoreNode } from './changes.ts';
import { cloudPathOf, type Cluster, isOwn, nameOf } from './cluster.ts';
import { ensureRunning } from './power.ts';
import type { Egress } from './profile.ts';

/** All that the suite makes, in the order in which it can go. */
export const ownKinds = [
  ...(['EgressIP', 'Namespace', 'CUDNBgpRouting', 'BGPRouting'] as const),
  ...(['CUDNBgpConfig', 'BGPCloudConfiguration'] as const),
];

/** `EgressIP web`, for each object of the suite. */
export async function ownObjects(
  cluster: Cluster,
  of: readonly (typeof ownKinds)[number][] = ownKinds,
): Promise<ReadonlyMap<string, string>> {
  const titles = new Map<string, string>();
  for (const kind of of) {
    const { collection } = kinds[kind];
    for (const object of (await cluster.list(collection)).filter(isOwn))
      titles.set(`${collection}/${nameOf(object)}`, `${kind} ${nameOf(object)}`);
  }
  return titles;
}

export function deleteOwn(
  cluster: Cluster,
  of: readonly (typeof ownKinds)[number][],
): Promise<void> {
  const deleted = new Set<string>();
  const look = async (): Promise<string> => {
    const left = await ownObjects(cluster, of);
    for (const path of new Set(left.keys()).difference(deleted)) {
      await cluster.delete(path);
      deleted.add(path);
    }
    return [...left.values()].join(', ');
  };
  return cluster.until('no object of the suite', look, 'long');
}

/**
 * Also waits until a cloud has released the addresses. If a label changes earlier, an address
 * moves during its deletion, which the cloud's controller may never finish.
 */
export function deleteEgressIPs(cluster: Cluster): Promise<void> {
  const addresses = new Set<string>();
  const look = async (): Promise<string> => {
    const left: string[] = [];
    for (const egressIP of (await cluster.list(EGRESSIPS)).filter(isOwn)) {
      for (const address of listOf(property(egressIP.spec, 'egressIPs')))
        addresses.add(textOf(address));
      await cluster.delete(`${EGRESSIPS}/${nameOf(egressIP)}`);
      left.push(`EgressIP ${nameOf(egressIP)}`);
    }
    for (const address of addresses) {
      const request = await cluster.get(cloudPathOf(address));
      if (request !== undefined) left.push(`CloudPrivateIPConfig ${nameOf(request)}`);
    }
    return left.join(', ');
  };
  return cluster.until('no egress IP of the suite', look, 'long');
}

/** Removes what this run or an earlier one has left. Returns why steps have failed. */
export async function cleanUp(cluster: Cluster, power: Egress['power']): Promise<string[]> {
  const failures: string[] = [];
  const attempt = (step: Promise<unknown>): Promise<unknown> =>
    step.catch((error: Error) => failures.push(error.message));
  const released = attempt(deleteEgressIPs(cluster));
  const restoreNodes = async (): Promise<void> => {
    let nodes: readonly KubeObject[] = [];
    await cluster.until('an API server that answers', async () => {
      nodes = await cluster.list(NODES);
      return '';
    });
    const restore = async (node: KubeObject): Promise<void> => {
      if (recordOf(node)?.isStopped) await attempt(ensureRunning(cluster, power, nameOf(node)));
      await released;
      await restoreNode(cluster, nameOf(node));
    };
    await Promise.all(nodes.filter(recordOf).map((node) => attempt(restore(node))));
  };
  const otherKinds = ownKinds.filter((kind) => kind !== 'EgressIP');
  // The pods of a namespace cannot end while their node is stopped, so these steps run together.
  await Promise.all([released, attempt(deleteOwn(cluster, otherKinds)), attempt(restoreNodes())]);
  return failures;
}
