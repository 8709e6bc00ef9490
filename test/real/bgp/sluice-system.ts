/** All services with real frr-k8s and FRR, and a double of OVN-Kubernetes. */
import { networkOperator } from '../../../dev/cluster/bgp-objects.ts';
import { BgpSystem } from '../../../dev/cluster/bgp-system.ts';
import type { ApiObject } from '../../../dev/controlplane/api.ts';
import { startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import {
  FRR_NAMESPACE,
  frrConfiguration,
  frrConfigurations,
  within,
} from '../../../dev/emulators/frrk8s/objects.ts';
import { openOvnk } from '../../../dev/emulators/ovnk/ovnk.ts';
import type { Ground } from '../../../dev/labs/bgp/ground.ts';
import {
  localAsn,
  remoteAsn,
  type Rig,
  type RigOptions,
  startRig,
  twoZones,
} from '../../../dev/labs/bgp/rig.ts';
import { startWebhook, type Webhook } from '../../../dev/labs/bgp/webhook.ts';

export interface SluiceOnFrr {
  /** The services and the watched collections. */
  readonly system: BgpSystem;
  readonly rig: Rig;
  /** The real webhook of frr-k8s. */
  readonly webhook: Webhook;
  stop(): Promise<void>;
}

/** The neighbors of each zone of the rig. */
export const neighborsOf = {
  'zone-a': ['10.0.1.47', '10.0.1.118'],
  'zone-b': ['10.0.2.47', '10.0.2.118'],
} as const;

type Zone = keyof typeof neighborsOf;
type Zones = Readonly<Partial<Record<Zone, readonly string[]>>>;

/** A CUDNBgpConfig for these zones and neighbors; `bgp` overrides its other settings. */
export function configOf(zones: Zones = neighborsOf, bgp: object = {}): ApiObject {
  const availabilityZones = Object.entries(zones).map(([zone, neighbors]) => ({
    nodeSelector: { 'topology.kubernetes.io/zone': zone },
    neighbors: neighbors.map((address) => ({ address, remoteASN: remoteAsn })),
  }));
  return {
    apiVersion: 'networking.openshift.io/v1alpha1',
    kind: 'CUDNBgpConfig',
    metadata: { name: 'cluster' },
    spec: {
      bgp: {
        localASN: localAsn,
        livenessDetection: 'bgp-keepalive',
        connectTime: '1s',
        availabilityZones,
        ...bgp,
      },
      routerNodeSelector: { bgp_router: 'true' },
    },
  };
}

/** A cluster without OpenShift's kinds; it has only the first zone. */
interface WithoutOpenShift {
  readonly frrNamespace: string;
  readonly clusterCidrs: string;
}

/** Starts all of it, in about 10 s; resolves when every service has caught up. */
export async function openSluiceOnFrr(
  ground: Ground,
  upstream?: WithoutOpenShift,
  { checkout, ...options }: RigOptions & { readonly checkout?: string } = {},
): Promise<SluiceOnFrr> {
  const namespace = upstream?.frrNamespace ?? FRR_NAMESPACE;
  const openShift = upstream ? [] : (['infrastructures', 'networks'] as const);
  const platform = ['clusteruserdefinednetworks', 'routeadvertisements', ...openShift] as const;
  const plane = await startControlPlane({ platform });
  const system = new BgpSystem(plane, namespace);
  const started: { stop(): Promise<void> }[] = [];
  const stop = async (): Promise<void> => {
    // The services first: they would repair what the others remove.
    await system.services?.stop();
    for (const part of started.toReversed()) await part.stop();
    await system.stop();
  };
  try {
    const nodes = upstream ? twoZones.slice(0, 1) : twoZones;
    const rig = await startRig(ground, { plane, nodes, namespace, ...options });
    started.push(rig);
    if (!upstream) await plane.api.apply(networkOperator);
    const webhook = await startWebhook(ground, plane, namespace);
    started.push(webhook);
    await knowsNodes(system, namespace);
    const served = [...system.watched].filter(([plural]) => !upstream || plural !== 'networks');
    await Promise.all(served.map(([, one]) => one.start()));
    system.ovnk = openOvnk(plane);
    const env = upstream && {
      SLUICE_FRR_NAMESPACE: namespace,
      SLUICE_CLUSTER_CIDRS: upstream.clusterCidrs,
    };
    await system.startServices({ ...(env && { env }), ...(checkout && { checkout }) });
    return { system, rig, webhook, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** The webhook accepts everything until its cache contains the nodes. */
async function knowsNodes({ api }: BgpSystem, namespace: string): Promise<void> {
  const routers = [{ asn: localAsn, neighbors: [{ address: '10.0.1.47' }] }];
  const faulty = frrConfiguration('faulty', { bgp: { routers } }, { namespace });
  await eventually('the webhook knows the nodes', { everyMs: 50 }, async () => {
    const path = `${within(namespace, frrConfigurations)}?dryRun=All`;
    return (await api.call('POST', path, faulty)).status === 403;
  });
}
