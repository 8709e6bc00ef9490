/** frr-k8s as it is installed: the webhook, and a Ready pod on each node that exists or joins. */
import { setTimeout as sleep } from 'node:timers/promises';
import { NODES } from '../../../core/kinds.ts';
import { Watched } from '../../cluster/watched.ts';
import type { ControlPlane } from '../../controlplane/controlplane.ts';
import { openFrr } from './daemon.ts';
import { openWebhook } from './webhook.ts';

const POLL_MS = 200;

/** Runs until `stop`. Every neighbor accepts its session. */
export async function openFrrDaemonSet(plane: ControlPlane): Promise<{ stop(): Promise<void> }> {
  const frr = await openFrr(plane);
  const webhook = await openWebhook(plane.api);
  const nodes = await new Watched(plane, NODES).start();
  const withPod = new Set<string>();
  const update = async (): Promise<void> => {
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
  const run = async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted) {
      // The API server may be down: the next pass tries again.
      await update().catch(() => {});
      await sleep(POLL_MS, undefined, { signal }).catch(() => {});
    }
  };
  const ended = run(stopped.signal);
  return {
    stop: async () => {
      stopped.abort();
      nodes.stop();
      await ended;
      await frr.stop();
      await webhook.down();
    },
  };
}
