/** Whether the API server can serve Sluice (ADR 17). */
import type { Cluster, KubeRequest } from '../../core/ports.ts';

/**
 * A server that stops gracefully fails the check `shutdown`, so that balancers avoid it, and serves
 * its clients for up to minutes. All other checks count, such as that of etcd.
 */
export const READINESS_PATH = '/readyz?exclude=shutdown';

const readiness: KubeRequest = {
  method: 'GET',
  path: READINESS_PATH,
  contentType: '',
  body: undefined,
};

export async function isApiReady(
  cluster: Pick<Cluster, 'request'>,
  signal: AbortSignal,
): Promise<boolean> {
  const { status } = await cluster.request(readiness, signal);
  return status === 200;
}
