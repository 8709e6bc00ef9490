/** Whether nodes have refused pods their EgressIP. */
import { type Finding, unread, warning } from '../../analysis/check.ts';
import { REFUSED_PODS, refusedPodProblems } from '../../analysis/problems.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { FIRST_REQUESTS, requestsIn } from '../shared/refused-pods.ts';
import type { Get } from '../shared/release-settings.ts';
import { listAll } from './list.ts';

/** Events expire, so their absence is never `ok`. */
export async function refusedPodFindings(get: Get, nowMs: number): Promise<readonly Finding[]> {
  const answer = await get(FIRST_REQUESTS);
  if (answer.status !== 200 && answer.status !== 404) return [unread(REFUSED_PODS, answer)];
  const requests = requestsIn(answer);
  if (requests.length === 0) return [];
  const { items, failure } = await listAll(get, EGRESSIPS, ({ metadata }) => metadata.name);
  if (failure !== undefined) return [unread(REFUSED_PODS, failure)];
  const problems = refusedPodProblems({ requests, existing: new Set(items) }, nowMs);
  return problems.map(({ cause, remedy = '' }) => warning(REFUSED_PODS, cause, String(remedy)));
}
