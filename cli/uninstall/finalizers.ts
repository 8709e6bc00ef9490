/** Removes Sluice's finalizers from BGP objects, and changes nothing else (ADR 53). */
import { KubeFailure, type OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { isOurFinalizer } from '../../core/events/apis.ts';
import { listOf, property } from '../../core/json.ts';
import {
  BGP_ROUTINGS,
  CLOUD_CONFIGURATIONS,
  CONFIGS,
  FIELD_MANAGER,
  ROUTINGS,
} from '../../core/kinds.ts';
import type { Collection, KubeObject, KubeRequest } from '../../core/ports.ts';
import { findConnector } from '../shared/connector.ts';

/** Tries once, and returns a line for each object with a finalizer. Throws KubeFailure. */
export async function removeFinalizers(
  cluster: OpenCluster,
  signal: AbortSignal,
): Promise<readonly string[]> {
  // The finalizers of bgp-cloud-connector have the same names.
  const owned: readonly Collection[] =
    (await findConnector(cluster, signal)) === undefined
      ? [ROUTINGS, BGP_ROUTINGS, CONFIGS, CLOUD_CONFIGURATIONS]
      : [ROUTINGS, CONFIGS];
  const lines: string[] = [];
  for (const collection of owned)
    for (const object of await listed(cluster, collection, signal)) {
      const all = listOf(property(object, 'metadata', 'finalizers')).map(String);
      const finalizer = all.find(isOurFinalizer);
      if (finalizer === undefined) continue;
      const others = all.filter((one) => !isOurFinalizer(one));
      const { status, message } = await cluster.request(
        patchOf(collection, object, others),
        signal,
      );
      const what = `the finalizer ${finalizer} of ${object.metadata.name}`;
      lines.push(status === 200 ? `removed ${what}` : `cannot remove ${what}: ${message}`);
    }
  return lines;
}

/** With the version, so that a finalizer that somebody adds meanwhile is not lost. */
function patchOf(
  collection: Collection,
  { metadata: { name, resourceVersion } }: KubeObject,
  finalizers: readonly unknown[],
): KubeRequest {
  return {
    method: 'PATCH',
    path: `${collection}/${name}?${FIELD_MANAGER}`,
    contentType: 'application/merge-patch+json',
    body: { metadata: { resourceVersion, finalizers } },
  };
}

/** Without its CRD, a kind has no objects. */
export async function listed(
  cluster: OpenCluster,
  collection: Collection,
  signal: AbortSignal,
): Promise<readonly KubeObject[]> {
  try {
    return await cluster.list(collection, signal);
  } catch (error) {
    if (error instanceof KubeFailure && error.answer.status === 404) return [];
    throw error;
  }
}
