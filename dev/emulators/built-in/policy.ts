/** What the mutating admission policy for node pools does to a write of the built-in controller. */
import { listOf, property } from '../../../core/json.ts';
import { EGRESSIPS } from '../../../core/kinds.ts';
import { textsOf } from '../../../core/kube-object.ts';
import type { KubeObject, KubeRequest } from '../../../core/ports.ts';

/** The patch of an EgressIP, changed so that the stored status and annotations stay. */
export function keepingStatus(
  request: KubeRequest,
  egressIP: (name: string) => KubeObject | undefined,
): KubeRequest {
  if (request.method !== 'PATCH' || !request.path.startsWith(`${EGRESSIPS}/`)) return request;
  const stored = egressIP(request.path.slice(EGRESSIPS.length + 1));
  const allowed = listOf(request.body).filter((one) => property(one, 'path') !== '/status');
  const kept = Object.entries(textsOf(property(stored, 'metadata', 'annotations'))).map(
    ([key, value]) => ({
      op: 'add',
      path: `/metadata/annotations/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`,
      value,
    }),
  );
  return { ...request, body: [...allowed, ...kept] };
}
