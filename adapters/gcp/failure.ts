/** The refusals of Compute Engine and of the Network Connectivity Center. */
import type { Failure, FailureClass } from '../../core/cloud-port.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import type { JsonReply } from '../cloud/json-client.ts';

/** Compute names a reason, the other API a status, and an operation a code in capitals. */
function classOf(status: number, code: string, text: string): FailureClass {
  // A policy has the code of a stale fingerprint, and a disabled API that of a permission.
  if (/\bconstraints\/\w/.test(text)) return 'refused';
  if (status === 403 && /has not been used in project|it is disabled/.test(text))
    return 'configuration';
  const word = code.toLowerCase().replaceAll('_', '');
  if (word.endsWith('ratelimitexceeded') || status === 429) return 'throttled';
  if (['quotaexceeded', 'limitexceeded', 'resourceexhausted'].includes(word) || status === 413)
    return 'quota';
  if (['resourcenotready', 'aborted', 'conditionnotmet'].includes(word) || status === 412)
    return 'state';
  if (word === 'alreadyexists') return 'exists';
  if (status === 401) return 'identity';
  if (status === 403)
    return ['forbidden', 'permissiondenied'].includes(word) ? 'permission' : 'refused';
  if (status === 404) return word.endsWith('notfound') ? 'gone' : 'configuration';
  return status >= 500 || status === 408 ? 'server' : 'refused';
}

/** An operation of the Network Connectivity Center has only the number of its status. */
const statuses: ReadonlyMap<unknown, string> = new Map([
  [3, 'INVALID_ARGUMENT'],
  [5, 'NOT_FOUND'],
  [7, 'PERMISSION_DENIED'],
  [8, 'RESOURCE_EXHAUSTED'],
  [9, 'FAILED_PRECONDITION'],
  [10, 'ABORTED'],
  [13, 'INTERNAL'],
  [14, 'UNAVAILABLE'],
]);

export function failureOf(
  { status, body }: Pick<JsonReply, 'status' | 'body'>,
  called: string,
): Failure {
  const { error } = body;
  const [first] = listOf(property(error, 'errors'));
  const code =
    textOf(property(first, 'reason') ?? property(first, 'code') ?? property(error, 'status')) ||
    (statuses.get(property(error, 'code')) ?? `HTTP${status}`);
  const text = textOf(property(error, 'message') ?? property(first, 'message'));
  const failureClass = classOf(status, code, text);
  const named = /'((?:compute|networkconnectivity|iam)\.\w+\.\w+)'/.exec(text)?.[1];
  const scope = /(?:permission for|denied on(?: resource)?) '([^']+)'/.exec(text)?.[1];
  const remedy = failureClass === 'quota' ? ' (raise the quota, or select fewer router nodes)' : '';
  return {
    failureClass,
    action: (failureClass === 'permission' && named) || called,
    ...(failureClass === 'permission' && scope !== undefined && { scope: plain(scope) }),
    code: plain(code),
    message: `${plain(text) || `HTTP status ${status}`}${remedy}`,
  };
}

/** Without project numbers, and the codes that differ with each request. */
export const plain = (text: string): string =>
  text
    .slice(0, 400)
    .replaceAll(/\d{9,}|operation-[\w-]+|\(Code: '[^']*'\)/g, '…')
    .replaceAll(/\s+/g, ' ')
    .trim();
