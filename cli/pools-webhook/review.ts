/** Answers an AdmissionReview of the API server with the rules of core/pools-admission.ts. */
import { isObject, type JsonObject, property, same, textOf } from '../../core/json.ts';
import {
  creationDenial,
  keptUpdate,
  WEBHOOK_EXPIRES,
  withPlaceholders,
} from '../../core/pools-admission.ts';

export interface Answer {
  readonly status: number;
  readonly body: JsonObject;
}

const API_VERSION: string = 'admission.k8s.io/v1';
const KIND: string = 'AdmissionReview';
const MAX_UID: number = 128;

/** The rules change no other field. */
const FIELDS: readonly (readonly string[])[] = [
  ['status'],
  ['metadata', 'annotations'],
  ['metadata', 'managedFields'],
];

/** The API server passes the message of a Status on to its client. */
export const failure = (code: number, message: string): Answer => ({
  status: code,
  body: { apiVersion: 'v1', kind: 'Status', status: 'Failure', code, message },
});

/** `expiresMs` is the end of the certificate, for which a probe asks. */
export function answerTo(review: unknown, expiresMs: number): Answer {
  if (property(review, 'apiVersion') !== API_VERSION || property(review, 'kind') !== KIND)
    return failure(400, `the body must be an ${KIND} of ${API_VERSION}`);
  const request = property(review, 'request');
  const uid = textOf(property(request, 'uid'));
  if (uid === '' || uid.length > MAX_UID)
    return failure(400, `request.uid must be a text of 1 to ${MAX_UID} characters`);
  const response = { uid, ...verdictOn(request, expiresMs) };
  return { status: 200, body: { apiVersion: API_VERSION, kind: KIND, response } };
}

const hasMetadata = (value: unknown): value is JsonObject => isObject(property(value, 'metadata'));

/** The configuration selects the users, so each update is one of the built-in controller. */
function verdictOn(request: unknown, expiresMs: number): JsonObject {
  const sent = property(request, 'object');
  if (!hasMetadata(sent)) return denied('request.object must be an object with metadata');
  const kind = property(request, 'kind', 'kind');
  const operation = property(request, 'operation');
  if (kind === 'EgressIP' && operation === 'CREATE') {
    const denial = creationDenial(sent);
    return denial === undefined ? allowed(sent, withPlaceholders(sent)) : denied(denial);
  }
  if (kind === 'EgressIP' && operation === 'UPDATE') {
    const old = property(request, 'oldObject');
    if (!hasMetadata(old)) return denied('request.oldObject must be an object with metadata');
    return allowed(sent, keptUpdate(sent, old));
  }
  if (kind === 'ConfigMap' && property(request, 'dryRun') === true)
    return allowed(sent, withExpiry(sent, expiresMs));
  return denied('only CREATE and UPDATE of an EgressIP, or a dry run of a ConfigMap, is served');
}

function withExpiry(sent: JsonObject, expiresMs: number): JsonObject {
  const others = property(sent, 'metadata', 'annotations');
  const expires = new Date(expiresMs).toISOString();
  const annotations = { ...(isObject(others) && others), [WEBHOOK_EXPIRES]: expires };
  return { ...sent, metadata: { ...(sent['metadata'] as JsonObject), annotations } };
}

const denied = (message: string): JsonObject => ({
  allowed: false,
  status: { code: 400, reason: 'BadRequest', message },
});

function allowed(sent: JsonObject, stored: JsonObject): JsonObject {
  const operations = FIELDS.flatMap((field): JsonObject[] => {
    const value = property(stored, ...field);
    if (same(value, property(sent, ...field))) return [];
    const path = `/${field.join('/')}`;
    return [value === undefined ? { op: 'remove', path } : { op: 'add', path, value }];
  });
  if (operations.length === 0) return { allowed: true };
  const patch = Buffer.from(JSON.stringify(operations)).toString('base64');
  return { allowed: true, patchType: 'JSONPatch', patch };
}
