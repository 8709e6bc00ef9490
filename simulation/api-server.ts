/** Serves one request as kube-apiserver does: preconditions, patches, validation. */
import { isObject, type JsonObject, property, textOf } from '../core/json.ts';
import { CLAIMS, isDryRun, NAMESPACES } from '../core/kinds.ts';
import type { Collection, KubeAnswer, KubeObject, KubeRequest } from '../core/ports.ts';
import { admit, problemOf, withDefaults } from './admission.ts';
import { hasStatusPath } from './kinds.ts';
import { jsonPatch, mergePatch, PatchError } from './patch.ts';
import type { Store } from './store.ts';

/** The names that the API server accepts. */
export const nameForm = /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/;

/** The answer of an admission webhook; undefined = allowed. */
export type Review = (
  collection: Collection,
  object: JsonObject,
  before: KubeObject | undefined,
) => KubeAnswer | undefined;

const allowed: Review = () => undefined;

/** `statusSubresource`: whether EgressIP has one. */
export function serve(
  store: Store,
  statusSubresource: boolean,
  request: KubeRequest,
  review: Review = allowed,
): KubeAnswer {
  const place = placeOf(request.path);
  if (place === undefined) return failure(404, 'the server could not find the requested resource');
  const { collection } = place;
  const split = hasStatusPath(collection, statusSubresource);
  if (place.subresource !== '' && !(split && place.subresource === 'status'))
    return failure(404, 'the server could not find the requested resource');
  if (request.method === 'POST') return create(store, place, split, request.body, review);
  if (request.method === 'GET' && place.name === '') return listing(objectsIn(store, place));
  const object = store.get(place.collection, keyIn(place, place.name));
  if (object === undefined) return failure(404, `${kindOf(place)} "${place.name}" not found`);
  if (request.method === 'GET') return success(200, object);
  if (request.method === 'DELETE') return remove(store, place, object, request.body);
  return patch(store, place, split, object, request, review);
}

const kindOf = ({ collection }: Place): string => collection.split('/').at(-1) ?? '';

const keyIn = ({ namespace }: Place, name: string): string =>
  namespace === undefined ? name : `${namespace}/${name}`;

const objectsIn = (
  store: Store,
  { collection, namespace }: Pick<Place, 'collection' | 'namespace'>,
): readonly KubeObject[] =>
  store
    .list(collection)
    .filter(({ metadata }) => !namespace || property(metadata, 'namespace') === namespace);

function create(
  store: Store,
  place: Place,
  split: boolean,
  body: unknown,
  review: Review,
): KubeAnswer {
  if (place.name !== '') return failure(405, 'the server does not allow this method here');
  if (!isObject(body)) return failure(400, 'the request body is not an object');
  const name = nameFor(store, place.collection, body);
  if (!nameForm.test(name)) return failure(422, `metadata.name: Invalid value: "${name}"`);
  if (place.namespace !== undefined && store.get(NAMESPACES, place.namespace) === undefined)
    return failure(404, `namespaces "${place.namespace}" not found`);
  if (store.get(place.collection, keyIn(place, name)) !== undefined)
    return failure(409, `${kindOf(place)} "${name}" already exists`, 'AlreadyExists');
  const object = withDefaults(place.collection, split ? admit({}, body, 'object') : body);
  const problem = problemOf(place.collection, object);
  if (problem !== undefined)
    return failure(422, `${kindOf(place)} "${name}" is invalid: ${problem}`);
  const named = { ...object, metadata: { ...(property(object, 'metadata') as object), name } };
  const denied = review(place.collection, named, undefined);
  if (denied !== undefined) return denied;
  return success(201, store.create(place.collection, keyIn(place, name), object));
}

function nameFor(store: Store, collection: Collection, body: JsonObject): string {
  const metadata = property(body, 'metadata');
  const name = textOf(property(metadata, 'name'));
  const prefix = textOf(property(metadata, 'generateName'));
  return name === '' && prefix !== '' ? `${prefix}${store.list(collection).length}` : name;
}

function remove(store: Store, place: Place, object: KubeObject, body: unknown): KubeAnswer {
  const conflict = conflictOf(object, property(body, 'preconditions'));
  if (conflict !== undefined) return conflict;
  // As the namespace controller does.
  if (place.collection === NAMESPACES)
    for (const claim of objectsIn(store, { collection: CLAIMS, namespace: place.name }))
      store.delete(CLAIMS, claim);
  return success(200, store.delete(place.collection, object));
}

/** Compares the uid and the version that the writer expects. */
function conflictOf(object: KubeObject, preconditions: unknown): KubeAnswer | undefined {
  const { uid, resourceVersion } = object.metadata;
  const expected = property(preconditions, 'uid') ?? uid;
  if (expected !== uid)
    return failure(
      409,
      `Precondition failed: UID in precondition: ${textOf(expected)}, UID in object meta: ${uid}`,
    );
  if ((property(preconditions, 'resourceVersion') ?? resourceVersion) === resourceVersion)
    return undefined;
  return failure(
    409,
    'the object has been modified; please apply your changes to the latest version',
  );
}

function patch(
  store: Store,
  place: Place,
  split: boolean,
  object: KubeObject,
  request: KubeRequest,
  review: Review,
): KubeAnswer {
  const patched = apply(object, request);
  if (!isObject(patched)) return patched === undefined ? unsupported(request) : refused(patched);
  const conflict = conflictOf(object, property(patched, 'metadata'));
  if (conflict !== undefined) return conflict;
  const writes = place.subresource === 'status' ? 'status' : split ? 'object' : 'all';
  const next = withDefaults(place.collection, admit(object, patched, writes));
  const problem = problemOf(place.collection, next);
  if (problem !== undefined)
    return failure(422, `${kindOf(place)} "${place.name}" is invalid: ${problem}`);
  const denied = writes === 'status' ? undefined : review(place.collection, next, object);
  if (denied !== undefined) return denied;
  if (isDryRun(request)) return success(200, next as KubeObject);
  return success(200, store.update(place.collection, object, next));
}

/** The patched object; undefined for an unknown content type; a text if the patch is invalid. */
function apply(object: KubeObject, { contentType, body }: KubeRequest): unknown {
  try {
    switch (contentType) {
      case 'application/merge-patch+json':
        return mergePatch(object, body);
      case 'application/json-patch+json':
        return jsonPatch(object, body);
      default:
        return undefined;
    }
  } catch (error) {
    if (error instanceof PatchError) return error.message;
    throw error;
  }
}

const unsupported = ({ contentType }: KubeRequest): KubeAnswer =>
  failure(415, `the body of the request was in an unknown format: ${contentType}`);

const refused = (why: unknown): KubeAnswer =>
  failure(422, `the server rejected our request due to an error in our request: ${textOf(why)}`);

export const success = (status: number, object: KubeObject): KubeAnswer => ({
  status,
  body: object,
  message: '',
  retryAfterMs: 0,
});

const listing = (items: readonly KubeObject[]): KubeAnswer => ({
  status: 200,
  body: { items },
  message: '',
  retryAfterMs: 0,
});

const reasons: Readonly<Record<number, string>> = {
  400: 'BadRequest',
  404: 'NotFound',
  405: 'MethodNotAllowed',
  409: 'Conflict',
  415: 'UnsupportedMediaType',
  422: 'Invalid',
  429: 'TooManyRequests',
  500: 'InternalError',
};

export function failure(status: number, message: string, reason = reasons[status]): KubeAnswer {
  const body = { kind: 'Status', status: 'Failure', reason, message, code: status };
  return { status, body, message, retryAfterMs: 0 };
}

export const noAnswer = (message: string): KubeAnswer => ({
  status: 0,
  body: undefined,
  message,
  retryAfterMs: 0,
});

export interface Place {
  readonly collection: Collection;
  readonly name: string;
  readonly subresource: string;
  /** Only of claims, whose `collection` is that of all namespaces. */
  readonly namespace?: string;
}

const form =
  /^(\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/[^/]+)?\/[^/]+)(?:\/([^/]+))?(?:\/([^/]+))?$/;

/**
 * Parses `/api/v1/nodes/worker-1/status?fieldManager=x`; undefined where it is not a valid path.
 */
export function placeOf(path: string): Place | undefined {
  const [, collection, name = '', subresource = ''] = form.exec(path.split('?')[0] ?? '') ?? [];
  const namespace = /\/namespaces\/([^/]+)\/egressipclaims$/.exec(collection ?? '')?.[1];
  if (namespace !== undefined) return { collection: CLAIMS, name, subresource, namespace };
  return collection === undefined ? undefined : { collection, name, subresource };
}
