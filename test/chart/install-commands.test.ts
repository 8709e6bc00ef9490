/** Each command that `sluice check` can print installs a release that is healthy and quiet. */
import assert from 'node:assert/strict';
import { isCloud } from '../../core/cloud-private-ip.ts';
import { CLOUD_PRIVATE_IP_CONFIGS } from '../../core/kinds.ts';
import { networkOperator } from '../../dev/cluster/bgp-objects.ts';
import { egressIPs } from '../../dev/cluster/objects.ts';
import { type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { startCloud } from '../../dev/controlplane/cloud-controller.ts';
import type { ControlPlaneOptions } from '../../dev/controlplane/controlplane.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { BUILT_IN_LEASE } from '../../dev/emulators/built-in/requests.ts';
import { fixture } from '../fixture.ts';
import { combinations } from '../seeds.ts';
import {
  clusterManager,
  createAll,
  frrPod,
  infrastructure,
  installAsAdvised,
  ovnConfig,
} from './platforms.ts';
import { shell } from './runbook.ts';
import { openSite, type Site } from './site.ts';

interface Platform {
  readonly title: string;
  readonly objects: readonly ApiObject[];
  /** The type of an OpenShift platform. */
  readonly type?: string;
  /** What `sluice check` prints after the image. */
  readonly flags: readonly string[];
}

const assist = '--set way=assist';
const noCloud = '--set awsSync.enabled=false';

/** without-bgp.test.ts has assist without frr-k8s. */
const upstream: readonly Platform[] = [
  { title: 'no other controller and no frr-k8s', objects: [], flags: ['--set bgp.enabled=false'] },
  {
    title: 'a pod of a tenant with the label of frr-k8s',
    objects: [frrPod('shop', false)],
    flags: ['--set bgp.enabled=false'],
  },
  { title: 'frr-k8s in the usual namespace', objects: [frrPod('openshift-frr-k8s')], flags: [] },
  {
    title: 'the built-in controller, and frr-k8s in a namespace of its own',
    objects: [clusterManager('ovn-kubernetes'), ovnConfig, frrPod('frr-k8s-system')],
    flags: [
      assist,
      '--set config.SLUICE_FRR_NAMESPACE=frr-k8s-system',
      '--set-literal config.SLUICE_CLUSTER_CIDRS=10.244.0.0/16,10.96.0.0/16',
    ],
  },
];

const manager = clusterManager('openshift-ovn-kubernetes');

const openShift: readonly Platform[] = [
  {
    title: 'bare metal and the built-in controller',
    objects: [infrastructure('BareMetal'), manager],
    flags: [assist, noCloud],
  },
  {
    title: 'AWS and a hosted control plane',
    type: 'AWS',
    objects: [infrastructure('AWS', 'External')],
    flags: [assist],
  },
  {
    title: 'Azure and no other controller',
    type: 'Azure',
    objects: [infrastructure('Azure')],
    flags: [],
  },
  {
    title: 'OpenStack and no other controller',
    type: 'OpenStack',
    objects: [infrastructure('OpenStack')],
    flags: [noCloud],
  },
];

function describeInstallations(
  title: string,
  options: ControlPlaneOptions,
  platforms: readonly Platform[],
): void {
  describe(`the command that \`sluice check\` prints ${title}`, function () {
    let site: Site;
    let cloud: { stop(): Promise<void> } | undefined;
    let programs = '';

    fixture(
      async () => {
        programs = temporaryFolder();
        site = await openSite(programs, options);
        if (options.cloud !== true) return;
        await site.api.apply(networkOperator);
        cloud = await startCloud(site.installed.plane.kubeconfig, { delayMs: 10 });
      },
      async () => {
        await cloud?.stop();
        await site?.stop();
        removeFolder(programs);
      },
    );

    async function removeAll(objects: readonly ApiObject[]): Promise<void> {
      const { api, installed } = site;
      await site.stopBuiltIn();
      await api.call('DELETE', BUILT_IN_LEASE);
      await installed.removePods();
      const { status, err } = await shell(installed, 'helm uninstall sluice -n sluice --no-hooks');
      assert.equal(status, 0, err);
      for (const path of [egressIPs, ...objects.map(pathOf)]) await api.delete(path);
      if (options.cloud !== true) return;
      await api.delete(CLOUD_PRIVATE_IP_CONFIGS);
      await eventually('the cloud has released the address', async () => {
        return (await api.get(CLOUD_PRIVATE_IP_CONFIGS)).items.length === 0;
      });
    }

    for (const { title: platform, objects, type, flags } of combinations(platforms))
      it(`works with ${platform}`, async () => {
        await createAll(site.api, objects);
        if (flags.includes(assist)) await site.startBuiltIn(isCloud(type));
        assert.equal(await installAsAdvised(site), flags.join(' '));
        await site.assign();
        await site.assertHealthyAndQuiet();
        await removeAll(objects);
      });
  });
}

const routingKinds = [
  'bgpsessionstates',
  'clusteruserdefinednetworks',
  'frrconfigurations',
  'routeadvertisements',
] as const;

describeInstallations('outside OpenShift', { platform: routingKinds }, upstream);
describeInstallations('on OpenShift', { platform: 'all', cloud: true }, openShift);
