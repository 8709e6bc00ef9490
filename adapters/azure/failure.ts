/** The refusals of Azure Resource Manager, by status and code. */
import type { Failure, FailureClass } from '../../core/cloud-port.ts';
import { property, textOf } from '../../core/json.ts';
import type { JsonReply } from '../cloud/json-client.ts';

/** Another write is under way. The last one comes with status 429, but is no throttling. */
const locks: ReadonlySet<string> = new Set([
  'ConflictError',
  'AnotherOperationInProgress',
  'HubBgpConnectionParentHubMustHaveProvisionedRoutingState',
  'RetryableErrorDueToAnotherOperation',
]);

const absences: ReadonlySet<string> = new Set([
  'ResourceNotFound',
  'ResourceGroupNotFound',
  'ParentResourceNotFound',
  'NotFound',
]);

const DENIED = 'DenyAssignmentAuthorizationFailed';

function classOf(status: number, code: string): FailureClass {
  if (locks.has(code) || status === 412) return 'state';
  // The code of one peer too many is not documented.
  if (/Quota|Limit(Reached|Exceeded)|Max\w+Exceeded/.test(code) && status !== 429) return 'quota';
  if (status === 401) return 'identity';
  if (status === 403)
    return code.endsWith('AuthorizationFailed') && code !== DENIED ? 'permission' : 'refused';
  if (status === 404) return absences.has(code) ? 'gone' : 'configuration';
  if (status === 429) return 'throttled';
  return status >= 500 || status === 408 ? 'server' : 'refused';
}

export function failureOf(
  { status, body }: Pick<JsonReply, 'status' | 'body'>,
  called: string,
): Failure {
  const code = textOf(property(body, 'error', 'code')) || `HTTP${status}`;
  const text = textOf(property(body, 'error', 'message'));
  const failureClass = classOf(status, code);
  // For a linked resource, the missing permission is the last one that the message names.
  const named = [...text.matchAll(/perform action(?:\(s\))? '([\w./]+)'/g)].at(-1)?.[1];
  const action = (failureClass === 'permission' && named) || called;
  const message =
    code === DENIED
      ? `a deny assignment forbids ${action}: turn on IP forwarding through the platform`
      : failureClass === 'quota'
        ? `${plain(text)} (select fewer router nodes, or delete other peers)`
        : plain(text) || `HTTP status ${status}`;
  return { failureClass, action, code: plain(code), message };
}

/** Without IDs, which are secret or differ with each request. */
export const plain = (text: string): string =>
  text
    .slice(0, 400)
    .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi, '…')
    .replaceAll(/\s+/g, ' ')
    .trim();
