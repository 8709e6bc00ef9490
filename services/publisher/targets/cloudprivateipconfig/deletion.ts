/**
 * How a CloudPrivateIPConfig is deleted. The cloud controller removes its finalizer only after it
 * has released the address from `status.node`. Without a node there, it never does (rule C2).
 */
import { CLOUD_FINALIZER } from '../../../../core/cloud-private-ip.ts';
import { listOf, property, textOf } from '../../../../core/json.ts';
import type { KubeRequest } from '../../../../core/ports.ts';
import { deleteRequest, mergePatch } from '../../reconcile/requests.ts';

/**
 * The requests for the object as it was just read; the first fails if it has changed since. An
 * empty `status.node` means that no node has the address, so the finalizer protects nothing: the
 * cloud controller fills the field before it asks the cloud.
 */
export function deletionRequests(
  path: string,
  uid: string,
  current: unknown,
): readonly KubeRequest[] {
  const metadata = property(current, 'metadata');
  const resourceVersion = textOf(property(metadata, 'resourceVersion'));
  const all = listOf(property(metadata, 'finalizers'));
  if (textOf(property(current, 'status', 'node')) !== '' || !all.includes(CLOUD_FINALIZER))
    return [deleteRequest(path, uid, resourceVersion)];
  const finalizers = all.filter((one) => one !== CLOUD_FINALIZER);
  const unblock = mergePatch(path, { metadata: { uid, resourceVersion, finalizers } });
  const isDeleted = property(metadata, 'deletionTimestamp') !== undefined;
  return isDeleted ? [unblock] : [unblock, deleteRequest(path, uid)];
}
