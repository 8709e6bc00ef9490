/** The cluster and the user of one context. */
import { listOf, property } from '../../../core/json.ts';
import type { ClusterOptions } from '../options.ts';
import { mergeFiles, pemOf } from './files.ts';
import { identityOf } from './identity.ts';
import { proxyOf } from './proxy.ts';

/** The cluster of a context, and its namespace, if it names one. */
export interface Kubeconfig extends ClusterOptions {
  readonly context: string;
  readonly namespace: string;
}

export async function loadContext(files: readonly string[], context?: string): Promise<Kubeconfig> {
  const { clusters, users, contexts, current } = mergeFiles(files);
  const name = context ?? current;
  const chosen = contexts.get(name)?.loaded;
  if (chosen === undefined && name !== '')
    throw new Error(
      `the kubeconfig has no context ${name}; it has ${[...contexts.keys()].join(', ') || 'none'}`,
    );
  const entry = chosen && clusters.get(chosen.cluster);
  if (chosen === undefined || entry === undefined) throw new Error('the kubeconfig has no cluster');
  const { loaded: cluster, given, folder } = entry;
  const readCa = (): string | undefined =>
    pemOf(folder, 'certificate-authority', cluster.caData, cluster.caFile);
  const [ca, insecure] = [readCa(), cluster.skipTLSVerify];
  if (ca !== undefined && insecure)
    throw new Error('certificate-authority and insecure-skip-tls-verify are both given');
  const server = cluster.server.includes('://') ? cluster.server : `https://${cluster.server}`;
  if (!/^https?:$/.test(URL.parse(server)?.protocol ?? ''))
    throw new Error(`the server ${cluster.server} is not a URL`);
  const proxy = proxyOf(server, cluster.proxyUrl, process.env);
  const extension = listOf(given['extensions']).find(
    (one) => property(one, 'name') === 'client.authentication.k8s.io/exec',
  );
  // `Cluster` of client.authentication.k8s.io.
  const forPlugin = {
    server,
    'tls-server-name': cluster.tlsServerName,
    'insecure-skip-tls-verify': insecure || undefined,
    'certificate-authority-data': ca && Buffer.from(ca).toString('base64'),
    'proxy-url': proxy,
    config: property(extension, 'extension'),
  };
  const user = users.get(chosen.user);
  return {
    context: name,
    namespace: chosen.namespace ?? '',
    server,
    ca,
    readCa,
    serverName: cluster.tlsServerName || undefined,
    insecure,
    proxy,
    ...(user && (await identityOf(user, forPlugin))),
  };
}
