/** Finds and removes what this run or an earlier one has left in the cluster. */
import { kinds, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { recordOf, restoreNode } from './changes.ts';
import { type Cluster, isOwn, nameOf } from './cluster.ts';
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
  of: readonly (typeof ownKinds)[number][] = ownKinds,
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

/** Removes what this run or an earlier one has left. Returns why steps have failed. */
export async function cleanUp(cluster: Cluster, power: Egress['power']): Promise<string[]> {
  const failures: string[] = [];
  const attempt = (step: Promise<unknown>): Promise<unknown> =>
    step.catch((error: Error) => failures.push(error.message));
  const restoreNodes = async (): Promise<void> => {
    let nodes: readonly KubeObject[] = [];
    await cluster.until('an API server that answers', async () => {
      nodes = await cluster.list(NODES);
      return '';
    });
    const restore = async (node: KubeObject): Promise<void> => {
      if (recordOf(node)?.isStopped) await attempt(ensureRunning(cluster, power, nameOf(node)));
      await restoreNode(cluster, nameOf(node));
    };
    await Promise.all(nodes.filter(recordOf).map((node) => attempt(restore(node))));
  };
  // The pods of a namespace cannot end while their node is stopped, so neither step waits.
  await Promise.all([attempt(deleteOwn(cluster)), attempt(restoreNodes())]);
  return failures;
}
