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
  const missing = failureClass === 'permission' || code === DENIED ? missingIn(text) : undefined;
  const action = missing?.action ?? called;
  const scope = missing?.scope && { scope: plain(missing.scope, LONGEST_SCOPES) };
  // The first half of a message on linked resources names the permission that is granted.
  const sentence = plain(text.split(/; however, /).at(-1) ?? '') || `HTTP status ${status}`;
  const remedy =
    code === DENIED
      ? ` (a deny assignment forbids ${action}; see docs/guide/azure.md#aro)`
      : failureClass === 'quota'
        ? ' (select fewer router nodes, or delete other peers)'
        : '';
  return { failureClass, action, ...scope, code: plain(code), message: sentence + remedy };
}

/** An interface may link to a subnet, several pools and a security group. */
const LONGEST_SCOPES = 1_000;

/** The last actions that the message names are the missing ones. Commas separate several. */
function missingIn(text: string): { readonly action: string; readonly scope: string } | undefined {
  const named =
    /perform action(?:\(s\))? '([\w./, ]{1,500})'(?:[^']{0,40}scope(?:\(s\))? '([^']+)')?/g;
  const [, action, scope = ''] = [...text.matchAll(named)].at(-1) ?? [];
  const listed = (some: string): string => some.split(/, */).join(' and ');
  return action === undefined ? undefined : { action: listed(action), scope: listed(scope) };
}

/** Without IDs, which are secret or differ with each request. */
export const plain = (text: string, most = 400): string =>
  text
    .slice(0, most)
    .replaceAll(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi, '…')
    .replaceAll(/\s+/g, ' ')
    .trim();
