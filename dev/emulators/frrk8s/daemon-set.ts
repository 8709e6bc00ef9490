/** frr-k8s as it is installed: the webhook, and a Ready pod on each node. A deleted pod returns. */
import { listOf, property, textOf } from '../../../core/json.ts';
import { NODES } from '../../../core/kinds.ts';
import { isDeleting } from '../../../core/kube-object.ts';
import { Watched } from '../../cluster/watched.ts';
import type { ControlPlane } from '../../controlplane/controlplane.ts';
import { keepPolling } from '../../controlplane/wait.ts';
import { openFrr } from './daemon.ts';
import { frrDaemonSet, frrNamespace, frrPods } from './objects.ts';
import type { Session } from './rules.ts';
import { openWebhook } from './webhook.ts';

const POLL_MS = 200;

/** Whether a neighbor accepts the session of a node that has this address. */
export type Accepts = (neighbor: string, address: string) => boolean;

/** Runs until `stop`. */
export async function openFrrDaemonSet(
  plane: ControlPlane,
  accepts: Accepts,
): Promise<{ stop(): Promise<void> }> {
  const nodes = await new Watched(plane, NODES).start();
  const answers = ({ node, peer }: Session): boolean => {
    const all = listOf(property(nodes.objects.get(node), 'status', 'addresses'));
    const own = all.find((one) => property(one, 'type') === 'InternalIP');
    return accepts(peer, textOf(property(own, 'address')));
  };
  await plane.api.apply(frrNamespace);
  const { metadata } = await plane.api.apply(frrDaemonSet);
  const frr = await openFrr(plane, { answers, pollMs: 1_000, daemonSetUid: metadata.uid });
  const webhook = await openWebhook(plane.api);
  const withPod = new Set<string>();
  const pods = await new Watched(plane, frrPods).start();
  const replaced = new Set<string>();
  const update = async (): Promise<void> => {
    for (const pod of [...pods.objects.values()]) {
      if (!isDeleting(pod.metadata) || replaced.has(pod.metadata.uid)) continue;
      const node = textOf(property(pod, 'spec', 'nodeName'));
      await frr.removePod(node);
      replaced.add(pod.metadata.uid);
      withPod.delete(node);
    }
    for (const node of new Set(nodes.objects.keys()).difference(withPod)) {
      await frr.pod(node);
      withPod.add(node);
    }
    for (const node of withPod.difference(nodes.objects)) {
      withPod.delete(node);
      await frr.removePod(node);
    }
  };
  const stopped = new AbortController();
  const ended = keepPolling(POLL_MS, stopped.signal, update);
  return {
    stop: async () => {
      stopped.abort();
      nodes.stop();
      pods.stop();
      await ended;
      await frr.stop();
      await webhook.down();
    },
  };
}
