/** The routers of the part about BGP: real FRR if it is installed, otherwise simulated. */
import { networkOperator } from '../cluster/bgp-objects.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { openFrr } from '../emulators/frrk8s/daemon.ts';
import { openWebhook } from '../emulators/frrk8s/webhook.ts';
import { routerAnnotations } from '../emulators/ovnk/objects.ts';
import { openOvnk } from '../emulators/ovnk/ovnk.ts';
import type { Ground } from '../labs/bgp/ground.ts';
import { startRig, twoZones } from '../labs/bgp/rig.ts';
import { startWebhook } from '../labs/bgp/webhook.ts';

export interface Routers {
  /** A description for people. */
  readonly what: string;
  setReady(ready: boolean): Promise<void>;
  /** `show bgp summary` of an upstream router; '' if they are simulated. */
  summary(): Promise<string>;
  /** Whether each upstream router has a route to this prefix; true if they are simulated. */
  areRouting(prefix: string): Promise<boolean>;
  stop(): Promise<void>;
}

/**
 * Two nodes with two upstream routers each; frr-k8s is not ready yet. `ground` is FRR, or the
 * reason why it cannot be used.
 */
export async function openRouters(plane: ControlPlane, ground: Ground | string): Promise<Routers> {
  await plane.api.apply(networkOperator);
  const ovnk = openOvnk(plane);
  const routers =
    typeof ground === 'string' ? await played(plane, ground) : await real(plane, ground);
  const stop = async (): Promise<void> => {
    await ovnk.stop();
    await routers.stop();
    for (const { name } of twoZones) await plane.api.delete(`/api/v1/nodes/${name}`);
  };
  return { ...routers, stop };
}

async function real(plane: ControlPlane, ground: Ground): Promise<Routers> {
  const rig = await startRig(ground, { plane, pollMs: 2_000 });
  const setReady = async (ready: boolean): Promise<void> => {
    await Promise.all(rig.nodes.map((node) => node.setPodReady(ready)));
  };
  await setReady(false);
  const webhook = await startWebhook(ground, plane);
  const [upstream] = rig.upstreams;
  return {
    what: 'frr-k8s and FRR, two nodes and four upstream routers, in namespaces of this machine',
    setReady,
    summary: async () => {
      return `${upstream?.name}# show bgp summary\n${(await upstream?.summary())?.trim()}`;
    },
    areRouting: async (prefix) => {
      const routes = await Promise.all(rig.upstreams.map((one) => one.routes()));
      return routes.every((own) => own.includes(prefix));
    },
    stop: async () => {
      await webhook.stop();
      await rig.stop();
    },
  };
}

async function played(plane: ControlPlane, why: string): Promise<Routers> {
  const { api } = plane;
  const frr = await openFrr(plane, { reloadMs: 500, pollMs: 200 });
  const webhook = await openWebhook(api);
  for (const { name, labels, address } of twoZones) {
    const own = { ...labels, 'kubernetes.io/hostname': name };
    const metadata = { name, labels: own, annotations: routerAnnotations(address) };
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    await api.apply({ apiVersion: 'v1', kind: 'Node', metadata });
    await api.patch(`/api/v1/nodes/${name}/status`, { status });
    await frr.pod(name, 'NotReady');
  }
  return {
    what: `simulated frr-k8s and FRR (${why})`,
    setReady: async (ready) => {
      for (const { name } of twoZones) await frr.pod(name, ready ? 'Ready' : 'NotReady');
    },
    summary: async () => '',
    areRouting: async () => true,
    stop: async () => {
      await frr.stop();
      await webhook.stop();
    },
  };
}
