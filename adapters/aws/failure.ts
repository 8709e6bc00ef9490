/** What an error of the SDK means, and which part of its text may be shown. */
import type { Failure, FailureClass } from '../../core/cloud-port.ts';
import { property, textOf } from '../../core/json.ts';

/** Codes of EC2 and STS; those like `Invalid….NotFound` are recognised by their form. */
const troubles: Readonly<Record<string, FailureClass>> = {
  UnauthorizedOperation: 'permission',
  AuthFailure: 'identity',
  InvalidClientTokenId: 'identity',
  ExpiredToken: 'identity',
  ExpiredTokenException: 'identity',
  RequestExpired: 'identity',
  SignatureDoesNotMatch: 'identity',
  InvalidIdentityToken: 'identity',
  InvalidIdentityTokenException: 'identity',
  IDPRejectedClaim: 'identity',
  IDPRejectedClaimException: 'identity',
  AccessDenied: 'identity',
  AccessDeniedException: 'identity',
  UnrecognizedClientException: 'identity',
  TokenProviderError: 'identity',
  Blocked: 'identity',
  IDPCommunicationError: 'network',
  IDPCommunicationErrorException: 'network',
  RequestLimitExceeded: 'throttled',
  Throttling: 'throttled',
  ThrottlingException: 'throttled',
  ThrottledException: 'throttled',
  EC2ThrottledException: 'throttled',
  TooManyRequestsException: 'throttled',
  SlowDown: 'throttled',
  OptInRequired: 'configuration',
  UnsupportedOperation: 'configuration',
  RegionDisabledException: 'configuration',
  RegionDisabled: 'configuration',
  InvalidAction: 'configuration',
  InvalidEnvironment: 'configuration',
  UnexpectedReply: 'network',
  IncorrectState: 'state',
  TimeoutError: 'network',
  AbortError: 'network',
};

/** Errors of sockets and DNS; an unknown name may be a region that does not exist. */
const network = /^(E(CONN\w+|PIPE|HOST\w+|NET\w+|TIMEDOUT|AI_AGAIN|PROTO)|ENOTFOUND|UND_ERR\w*)$/;

/** The class of an error, by its code and the status of the answer. */
function failureClassOf(code: string, status: number): FailureClass {
  const known = Object.hasOwn(troubles, code) ? troubles[code] : undefined;
  if (known !== undefined) return known;
  if (network.test(code)) return 'network';
  if (code.endsWith('.NotFound') || code === 'InvalidID') return 'gone';
  if (/AlreadyExists|Duplicate/.test(code)) return 'exists';
  if (code.endsWith('LimitExceeded')) return 'quota';
  if (status >= 500) return 'server';
  // An answer that is incomplete, or not what the parser expects.
  return status === 0 || status === 200 ? 'network' : 'refused';
}

/** The failure behind an error of the SDK. `action` is the name of the call without the service. */
export function failureOf(error: unknown, action: string, environment: boolean): Failure {
  const code = codeOf(error);
  const status = Number(property(error, '$metadata', 'httpStatusCode') ?? 0);
  const message = textOf((error as { message?: unknown } | null)?.message);
  const service = action === 'GetCallerIdentity' ? 'sts' : 'ec2';
  const call = `${service}:${action}`;
  if (code === 'CredentialsProviderError')
    return {
      failureClass: environment ? 'identity' : 'environment',
      action: call,
      code,
      message: redact(message),
    };
  const trouble = failureClassOf(code, status);
  const scope = trouble === 'permission' ? / on resource: (\S+)/.exec(message)?.[1] : undefined;
  return {
    failureClass: trouble,
    action: trouble === 'permission' ? (missing(message) ?? call) : call,
    ...(scope !== undefined && { scope: redact(scope) }),
    code,
    message: redact(message),
  };
}

function codeOf(error: unknown): string {
  const of = error as { Code?: unknown; code?: unknown; name?: unknown } | null;
  return textOf(of?.Code) || textOf(of?.code) || textOf(of?.name) || 'Unknown';
}

/** The action in EC2's message is not always that of the call (rule A10). */
const missing = (message: string): string | undefined =>
  /perform: ([a-z0-9-]+:[A-Za-z]+)/.exec(message)?.[1];

const encoded = /\s*Encoded authorization failure message:\s*\S+/g;
const uuid = /\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/gi;

/**
 * Account ids, encoded messages and request ids must not get into a status, event or log (rule
 * A10).
 */
export const redact = (text: string): string =>
  text
    .replaceAll(encoded, '')
    .replace(/\s*Deserialization error: .*/, '')
    .replaceAll(/\/\/[^\s/]*@/g, '//…@')
    .replaceAll(/\s*\(?Request ?ID:? ?[\w-]+\)?/gi, '')
    .replaceAll(uuid, '…')
    .replaceAll(/(:assumed-role\/[^\s/]+)\/\S+/g, '$1')
    .replaceAll(/\b\d{12}\b/g, '…')
    .replaceAll(/\b(AKIA|ASIA)[A-Z0-9]{12,}\b/g, '…')
    .trim();
