/** A part of the demo: a pod network is advertised over BGP, damaged by hand, and withdrawn. */
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { frrConfigurations } from '../emulators/frrk8s/objects.ts';
import { localAsn, remoteAsn, twoZones } from '../labs/bgp/rig.ts';
import {
  configOf,
  configs,
  events,
  hasPhase,
  remove,
  routeNetwork,
  routings,
} from './bgp-objects.ts';
import type { Routers } from './routers.ts';
import { type Step, until } from './screen.ts';

const pods = '10.100.0.0/16';

/** Prints the state of the neighbors, and `sluice status`. */
export type Show = (theirs: string) => Promise<void>;

/** Runs all steps. Throws if an expected change does not happen within 45 s. */
export async function advertise(
  plane: ControlPlane,
  routers: Routers,
  step: Step,
  show: Show,
): Promise<void> {
  const { api } = plane;
  await step('a BGPCloudConfiguration with two peer groups is created; FRR is still starting', () =>
    configured(plane),
  );
  await step('frr-k8s becomes ready on both nodes', async () => {
    await routers.setReady(true);
    await hasPhase(api, `${configs}/cluster`, 'Ready');
    await events(api, 'SessionsEstablished', 'Established');
  });
  await step(`a team creates a namespace and a BGPRouting for ${pods}`, async () => {
    await routeNetwork(api, 'prod', pods);
    await until(`${pods} is a route at each upstream`, () => routers.areRouting(pods));
  });
  await show(await routers.summary());
  await step('someone deletes the FRRConfiguration of zone-a', () => restored(plane));
  await step('the BGPRouting is deleted, then the BGPCloudConfiguration', async () => {
    await remove(api, `${routings}/prod`);
    await remove(api, `${configs}/cluster`);
  });
}

async function configured({ api }: ControlPlane): Promise<void> {
  const peerGroups = twoZones.map(({ labels, upstreams }) => ({
    nodeSelector: { 'topology.kubernetes.io/zone': labels['topology.kubernetes.io/zone'] },
    neighbors: upstreams.map(({ address }) => ({ address, remoteASN: remoteAsn })),
  }));
  const bgp = { localASN: localAsn, peerGroups };
  await api.apply(configOf({ platform: 'Manual', bgp }));
  await events(api, 'FRRNamespaceReady', 'WaitingForFRR');
}

/** Deletes the FRRConfiguration and waits until Sluice has created it again. */
async function restored({ api }: ControlPlane): Promise<void> {
  const path = `${frrConfigurations}/cudn-bgp-zone-a`;
  const { uid } = (await api.get(path)).metadata;
  await api.delete(path);
  await until(`${path} is back`, async () => {
    const { status, body } = await api.call('GET', path);
    return status === 200 && body.metadata.uid !== uid;
  });
  await hasPhase(api, `${configs}/cluster`, 'Ready');
}
