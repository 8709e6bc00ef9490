/** Authentication, permissions and throttling of calls. */
import type { Account, Bucket, EmulatedCloud, Key } from './model.ts';
import { expired, filters, list, type Params, Refusal, text } from './request.ts';

/** From the Authorization header of a signed call. */
export interface Signed {
  readonly keyId: string;
  readonly region: string;
  readonly service: string;
}

const scope = /Credential=([^/,\s]+)\/\d{8}\/([^/]+)\/([^/]+)\/aws4_request/;

export function signedBy(authorization: string): Signed | undefined {
  const [, keyId, region, service] = scope.exec(authorization) ?? [];
  if (keyId === undefined || region === undefined || service === undefined) return undefined;
  return { keyId, region, service };
}

/** The key of a call. Throws Refusal when it is unknown or expired. */
export function authenticate(
  cloud: EmulatedCloud,
  service: string,
  keyId: string,
  sessionToken: string,
  nowMs: number,
): Key {
  const key = cloud.keys.get(keyId);
  if (key === undefined || key.sessionToken !== sessionToken) throw notValid(service);
  if (key.expiresMs <= nowMs) throw expired(service);
  return key;
}

const notValid = (service: string): Refusal =>
  service === 'sts'
    ? new Refusal(
        'InvalidClientTokenId',
        'The security token included in the request is invalid.',
        403,
      )
    : new Refusal(
        'AuthFailure',
        'AWS was not able to validate the provided access credentials',
        401,
      );

/**
 * The permissions that a call needs. For each peer EC2 edits the security group of the endpoint's
 * interface (rule A10).
 */
export function permissionsOf(action: string, tagsGiven: boolean): string[] {
  const own = `ec2:${action}`;
  if (action === 'CreateRouteServerPeer') {
    const group = 'ec2:AuthorizeSecurityGroupIngress';
    return tagsGiven ? [own, group, 'ec2:CreateTags'] : [own, group];
  }
  if (action === 'DeleteRouteServerPeer') return [own, 'ec2:RevokeSecurityGroupIngress'];
  return [own];
}

/** Throws UnauthorizedOperation with EC2's message: it contains the account and an encoded blob. */
export function authorize(account: Account, key: Key, needed: readonly string[]): void {
  const lacking = needed.find((action) => account.denied.has(action));
  if (lacking === undefined) return;
  const blob = Buffer.from(`${account.id} ${key.arn} ${lacking}`.repeat(6)).toString('base64url');
  throw new Refusal(
    'UnauthorizedOperation',
    'You are not authorized to perform this operation. ' +
      `User: ${key.arn} is not authorized to perform: ${lacking} ` +
      `on resource: arn:aws:ec2:*:${account.id}:* ` +
      `because no identity-based policy allows the ${lacking} action. ` +
      `Encoded authorization failure message: ${blob}`,
    403,
  );
}

// Token buckets with EC2's documented numbers, per account and region.

export interface Limit {
  readonly name: string;
  readonly size: number;
  readonly perSecond: number;
}

const reading: Limit = { name: 'non-mutating', size: 100, perSecond: 20 };
const bareReading: Limit = { name: 'unfiltered', size: 50, perSecond: 10 };
const mutating: Limit = { name: 'mutating', size: 50, perSecond: 5 };
const tagging: Limit = { name: 'tagging', size: 100, perSecond: 10 };
const attribute: Limit = { name: 'interface-attribute', size: 100, perSecond: 5 };
const sts: Limit = { name: 'sts', size: 600, perSecond: 600 };

/** Without filters and pages these calls have a smaller bucket. */
const costly = ['DescribeInstances', 'DescribeNetworkInterfaces'];

export const isRead = (action: string): boolean => /^(Describe|Get)/.test(action);

export function limitOf(action: string, service: string, params: Params): Limit {
  if (service === 'sts') return sts;
  if (/^(Create|Delete)Tags$/.test(action)) return tagging;
  if (action === 'ModifyNetworkInterfaceAttribute') return attribute;
  if (!isRead(action)) return mutating;
  return costly.includes(action) && isBare(params) ? bareReading : reading;
}

function isBare(params: Params): boolean {
  if (text(params, 'MaxResults') !== '' || text(params, 'NextToken') !== '') return false;
  const ids = [...list(params, 'InstanceId'), ...list(params, 'NetworkInterfaceId')];
  return ids.length === 0 && filters(params).length === 0;
}

/** Takes a token; false if there is none. */
export function take(
  buckets: Map<string, Bucket>,
  name: string,
  limit: Limit,
  nowMs: number,
): boolean {
  const known = buckets.get(name) ?? { tokens: limit.size, atMs: nowMs };
  const grown = (Math.max(0, nowMs - known.atMs) / 1000) * limit.perSecond;
  const tokens = Math.min(limit.size, known.tokens + grown);
  const enough = tokens >= 1;
  buckets.set(name, { tokens: enough ? tokens - 1 : tokens, atMs: nowMs });
  return enough;
}
