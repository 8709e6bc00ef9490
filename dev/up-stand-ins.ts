/** The other controllers of a cluster that `make up` plays, as WAY and PLAY ask. */
import { isCloud } from '../core/cloud-private-ip.ts';
import { networkOperator } from './cluster/bgp-objects.ts';
import type { ControlPlane } from './controlplane/controlplane.ts';
import { ClusterManager } from './emulators/built-in-controller.ts';
import { type Accepts, openFrrDaemonSet } from './emulators/frrk8s/daemon-set.ts';
import { openNamespaceController } from './emulators/namespace-controller.ts';
import { NetworkOperator } from './emulators/network-operator.ts';
import { openOvnk } from './emulators/ovnk/ovnk.ts';
import { hasBuiltIn, type Settings } from './up-settings.ts';

type Started = { stop(): Promise<void> }[];

/** As the real network operator. */
const RECONCILE_MS = 180_000;

/** Adds each to `started` as soon as it must be stopped. */
export async function startStandIns(
  plane: ControlPlane,
  settings: Settings,
  started: Started,
  accepts: Accepts,
): Promise<void> {
  started.push(await openNamespaceController(plane));
  if (hasBuiltIn(settings.way)) await startBuiltIn(plane, settings, started);
  if (settings.play.length > 0) await plane.api.apply(networkOperator);
  if (settings.play.includes('frr-k8s')) started.push(await openFrrDaemonSet(plane, accepts));
  if (settings.play.includes('ovn-kubernetes')) started.push(openOvnk(plane));
}

/** The built-in EgressIP controller, and the operator that owns its CRD. */
export async function startBuiltIn(
  { api, builtInKubeconfig }: ControlPlane,
  { probes, probePort, platformType }: Pick<Settings, 'probes' | 'probePort' | 'platformType'>,
  started: Started,
): Promise<void> {
  const operator = new NetworkOperator(api);
  await operator.reconcile();
  operator.keepReconciling(RECONCILE_MS);
  started.push(operator);
  const probing = probes === 'off' ? probes : { mode: probes, port: probePort };
  const manager = new ClusterManager(builtInKubeconfig, { probing, cloud: isCloud(platformType) });
  started.push(manager);
  await manager.restart();
}
