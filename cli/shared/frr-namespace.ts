/** Where an installation expects frr-k8s. */
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { listOf, property } from '../../core/json.ts';
import { FRR_NAMESPACE } from '../../core/kinds.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { environment } from '../../runtime/config/schema.ts';
import { settingsOf } from './release-settings.ts';
import { OF_SLUICE } from './release.ts';

/** From the settings of the watcher in that namespace; the default if they cannot be read. */
export async function frrNamespaceOf(
  cluster: Pick<OpenCluster, 'get'>,
  namespace: string,
  signal: AbortSignal,
): Promise<string> {
  const get = (path: string): Promise<KubeAnswer> => cluster.get(path, signal);
  const { body } = await get(`/api/v1/namespaces/${namespace}/pods?${OF_SLUICE}`);
  const release = { namespace, name: '', pods: listOf(property(body, 'items')) };
  const { name, schema } = environment.frrNamespace;
  const given = (await settingsOf(get, release, 'watcher')).env[name];
  return given !== undefined && schema.safeParse(given).success ? given : FRR_NAMESPACE;
}
