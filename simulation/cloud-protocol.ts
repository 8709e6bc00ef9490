/** Decides what the cloud controller does next with an object (rule C2). */
import { CLOUD_FINALIZER } from '../core/cloud-private-ip.ts';
import { type JsonObject, listOf, property, textOf } from '../core/json.ts';
import type { KubeObject } from '../core/ports.ts';
import type { CallKind } from './cloud.ts';

export interface CloudStatus {
  readonly node: string;
  readonly assigned: 'True' | 'False' | 'Unknown';
  readonly message: string;
}

export type CloudStep =
  /** Nothing to do. */
  | { readonly kind: 'None' }
  /** Add the finalizer, so that a deletion waits for the cloud. */
  | { readonly kind: 'AddFinalizer' }
  /** Only write this status. */
  | { readonly kind: 'Write'; readonly status: CloudStatus }
  /** Write `pending`, call the cloud, then write `done` or the failure. */
  | {
      readonly kind: 'Call';
      readonly call: CallKind;
      readonly node: string;
      readonly pending: CloudStatus;
      /** Undefined: the address is released, and the object can be deleted. */
      readonly done: CloudStatus | undefined;
      /** The node in the status after a failure. */
      readonly failedOn: string;
    };

const done: CloudStep = { kind: 'None' };

const call = (
  kind: CallKind,
  node: string,
  at: string,
  words: string,
  done: CloudStatus | undefined,
): CloudStep => {
  const pending: CloudStatus = { node: at, assigned: 'Unknown', message: words };
  return { kind: 'Call', call: kind, node, pending, done, failedOn: at };
};

const success = (node: string, message: string): CloudStatus => ({
  node,
  assigned: 'True',
  message,
});

/** `moves`: see CloudBehavior. `exists` = whether there is a Node of that name. */
export function nextStep(
  object: KubeObject,
  canMove: boolean,
  exists: (node: string) => boolean,
): CloudStep {
  const observed = statusOf(object);
  const desired = textOf(property(object['spec'], 'node'));
  const hasFinalizer = finalizersOf(object).includes(CLOUD_FINALIZER);
  if (property(object.metadata, 'deletionTimestamp') !== undefined)
    return stepToDelete(observed, hasFinalizer);
  if (!hasFinalizer) return { kind: 'AddFinalizer' };
  if (observed.node === desired && observed.assigned === 'True') return done;
  if (!exists(desired)) return reportMissing(observed, desired);
  if (observed.node === '' || observed.node === desired)
    return call(
      'assign',
      desired,
      desired,
      'Adding IP address',
      success(desired, 'IP address added'),
    );
  if (canMove)
    return call(
      'move',
      desired,
      observed.node,
      'Moving IP address',
      success(desired, 'IP address moved'),
    );
  const released = success('', 'IP address successfully deleted');
  return call('release', observed.node, observed.node, 'Deleting IP address', released);
}

function stepToDelete({ node }: ObservedStatus, hasFinalizer: boolean): CloudStep {
  // Without a node the real controller finds nothing to do, and its finalizer stays.
  if (!hasFinalizer || node === '') return done;
  return call('release', node, node, 'Deleting IP address', undefined);
}

/** A missing node is a lasting failure; the address stays where it is. */
function reportMissing(observed: ObservedStatus, desired: string): CloudStep {
  const message = `Node "${desired}" does not exist`;
  if (observed.assigned === 'False' && observed.message === message) return done;
  const node = observed.node === '' ? desired : observed.node;
  return { kind: 'Write', status: { node, assigned: 'False', message } };
}

interface ObservedStatus {
  readonly node: string;
  readonly assigned: string;
  readonly message: string;
}

function statusOf(object: KubeObject): ObservedStatus {
  const { status } = object;
  const [condition] = listOf(property(status, 'conditions'));
  return {
    node: textOf(property(status, 'node')),
    assigned: textOf(property(condition, 'status')),
    message: textOf(property(condition, 'message')),
  };
}

/** Whether the object has this status already. */
export function hasStatus(object: KubeObject, status: CloudStatus): boolean {
  const { node, assigned, message } = statusOf(object);
  return node === status.node && assigned === status.assigned && message === status.message;
}

export function finalizersOf(object: KubeObject): readonly string[] {
  return listOf(property(object.metadata, 'finalizers')).map(textOf);
}

const reasons = {
  True: 'CloudResponseSuccess',
  False: 'CloudResponseError',
  Unknown: 'CloudResponsePending',
} as const;

/** The status in the form of the API, whose times are whole seconds. */
export function statusObject({ node, assigned, message }: CloudStatus, atMs: number): JsonObject {
  const lastTransitionTime = new Date(atMs).toISOString().replace(/\.\d+Z$/, 'Z');
  const reason = reasons[assigned];
  const condition = { type: 'Assigned', status: assigned, reason, message, lastTransitionTime };
  return { node, conditions: [condition] };
}
