/** Finds bgp-cloud-connector without the event log: before an installation, and after it. */
import { KubeFailure, type OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { isAllowed } from '../../core/access-review.ts';
import { candidateOf, connectorReviewOf, SUCCESSORS, withinLimit } from '../../core/connector.ts';

/** Returns `namespace/name` of its Deployment, unless that is scaled to 0. Throws KubeFailure. */
export async function findConnector(
  cluster: Pick<OpenCluster, 'list' | 'request'>,
  signal: AbortSignal,
): Promise<string | undefined> {
  const deployments = await cluster.list(SUCCESSORS, signal);
  const active = deployments
    .map(candidateOf)
    .filter(({ isReady, wantsPods }) => isReady || wantsPods);
  for (const candidate of withinLimit(active)) {
    const answer = await cluster.request(connectorReviewOf(candidate), signal);
    if (answer.status !== 201)
      throw new KubeFailure(`cannot review the rights of ${candidate.title}`, answer);
    if (isAllowed(answer)) return candidate.title;
  }
  return undefined;
}
