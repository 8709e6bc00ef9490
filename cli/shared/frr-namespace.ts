/** Where an installation expects frr-k8s. */
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { FRR_NAMESPACE } from '../../core/kinds.ts';
import { environment } from '../../runtime/config/schema.ts';
import { OF_SLUICE } from './release.ts';

/** From the settings of the release in that namespace; the default if they cannot be read. */
export async function frrNamespaceOf(
  cluster: Pick<OpenCluster, 'get'>,
  namespace: string,
  signal: AbortSignal,
): Promise<string> {
  const path = `/api/v1/namespaces/${namespace}/configmaps?${OF_SLUICE}`;
  const { name, schema } = environment.frrNamespace;
  const given = listOf(property((await cluster.get(path, signal)).body, 'items'))
    .map((one) => textOf(property(one, 'data', name)))
    .find((value) => schema.safeParse(value).success);
  return given ?? FRR_NAMESPACE;
}
