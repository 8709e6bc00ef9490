/** The requests of the publisher. Each write names Sluice as the manager of the fields. */
import { RETRY } from '../../../core/annotations.ts';
import { DRY_RUN, FIELD_MANAGER } from '../../../core/kinds.ts';
import type { KubeRequest } from '../../../core/ports.ts';

export const objectPath = (collection: string, name: string): string =>
  `${collection}/${encodeURIComponent(name)}`;

export const getRequest = (path: string): KubeRequest => ({
  method: 'GET',
  path,
  contentType: 'application/json',
  body: undefined,
});

export const createRequest = (collection: string, body: object): KubeRequest => ({
  method: 'POST',
  path: `${collection}?${FIELD_MANAGER}`,
  contentType: 'application/json',
  body,
});

/** Changes what `body` names and nothing else. */
export const mergePatch = (path: string, body: object): KubeRequest => ({
  method: 'PATCH',
  path: `${path}?${FIELD_MANAGER}`,
  contentType: 'application/merge-patch+json',
  body,
});

/** The server judges it like the write itself, and stores nothing. */
export const dryRunOf = (request: KubeRequest): KubeRequest => ({
  ...request,
  path: `${request.path}&${DRY_RUN}`,
});

/** This write makes the built-in controller handle an EgressIP again, in assist and in pools. */
export const reminderRequest = (path: string, uid: string, value: string): KubeRequest =>
  mergePatch(path, { metadata: { uid, annotations: { [RETRY]: value } } });

export type Operation = Readonly<Record<string, unknown>>;

export const jsonPatch = (path: string, operations: readonly Operation[]): KubeRequest => ({
  method: 'PATCH',
  path: `${path}?${FIELD_MANAGER}`,
  contentType: 'application/json-patch+json',
  body: operations,
});

/** The uid is a precondition: an object that replaced this one is left alone. So is a version. */
export const deleteRequest = (path: string, uid: string, resourceVersion = ''): KubeRequest => ({
  method: 'DELETE',
  path,
  contentType: 'application/json',
  body: {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    preconditions: { uid, ...(resourceVersion !== '' && { resourceVersion }) },
  },
});
