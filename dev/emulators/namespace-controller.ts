/** Ends deleted namespaces, as the controller manager does. It removes only pods and claims. */
import { claimsIn, NAMESPACES } from '../../core/kinds.ts';
import { isDeleting } from '../../core/kube-object.ts';
import { Watched } from '../cluster/watched.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { keepPolling } from '../controlplane/wait.ts';

const POLL_MS: number = 200;

/** Runs until `stop`. */
export async function openNamespaceController(
  plane: ControlPlane,
): Promise<{ stop(): Promise<void> }> {
  const { api } = plane;
  const namespaces = await new Watched(plane, NAMESPACES).start();
  const finalize = async (name: string): Promise<void> => {
    const path = `${NAMESPACES}/${name}`;
    for (const collection of [`${path}/pods`, claimsIn(name)]) {
      // No kubelet would confirm the end of a pod.
      await api.call('DELETE', `${collection}?gracePeriodSeconds=0`);
      if ((await api.call('GET', collection)).body?.items?.length > 0) return;
    }
    await api.call('PUT', `${path}/finalize`, { ...(await api.get(path)), spec: {} });
  };
  const stopped = new AbortController();
  const ended = keepPolling(POLL_MS, stopped.signal, async () => {
    // A namespace that cannot end holds up no other.
    for (const [name, { metadata }] of namespaces.objects)
      if (isDeleting(metadata)) await finalize(name).catch(() => {});
  });
  return {
    stop: async () => {
      stopped.abort();
      namespaces.stop();
      await ended;
    },
  };
}
