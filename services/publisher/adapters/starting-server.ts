/**
 * Until a starting API server has read the roles and policies, it forbids every request. The
 * publisher must not take that for a missing right: it would pause its writes for a confirmation.
 */
import { isApiReady } from '../../../adapters/kubernetes/readiness.ts';
import type { Cluster } from '../../../core/ports.ts';

/** How RBAC refuses, and an admission plugin that has not read its objects yet. */
const MAY_BE_STARTING = /is forbidden: User |not yet ready to handle request/;

/** A request counts as forbidden only if it still is after the server has said that it is ready. */
export function allowingForStarts<C extends Pick<Cluster, 'request'>>(cluster: C): C {
  const request: Cluster['request'] = async (sent, signal) => {
    const answer = await cluster.request(sent, signal);
    if (answer.status !== 403 || !MAY_BE_STARTING.test(answer.message)) return answer;
    if (await isApiReady(cluster, signal)) return cluster.request(sent, signal);
    return { ...answer, status: 503, message: `the API server is not ready: ${answer.message}` };
  };
  return { ...cluster, request };
}
