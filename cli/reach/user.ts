/** The user of the pod. The image names its user, and the kubelet needs a number. */
import { property, textOf } from '../../core/json.ts';
import { NAMESPACES } from '../../core/kinds.ts';
import { type Reader, refused } from './subject.ts';

const NOBODY: number = 65_534;
const UID_RANGE: string = 'openshift.io/sa.scc.uid-range';

/**
 * On OpenShift, it is the first user of the namespace's range, which `restricted-v2` accepts.
 * OpenShift itself chooses none in `default`, or under an SCC that allows any user. Undefined = the
 * caller may not read the range, or the namespace has none.
 */
export async function userIn(
  { cluster, signal }: Reader,
  namespace: string,
): Promise<number | undefined> {
  const security = await cluster.get('/apis/security.openshift.io/v1', signal);
  if (security.status === 0) throw refused('tell the platform', security);
  if (security.status === 404) return NOBODY;
  const answer = await cluster.get(`${NAMESPACES}/${namespace}`, signal);
  if (answer.status === 0) throw refused(`read namespace ${namespace}`, answer);
  const range = textOf(property(answer.body, 'metadata', 'annotations', UID_RANGE));
  const [, first] = /^(\d{1,10})[/-]/.exec(range) ?? [];
  // A range may begin with root, as which the pod must not run.
  return first === undefined ? undefined : Math.max(1, Number(first));
}
