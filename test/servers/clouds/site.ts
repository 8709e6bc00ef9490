/** The chart on a real API server beside an emulated Azure or Google Cloud, with Machines. */
import assert from 'node:assert/strict';
import { kinds } from '../../../core/kinds.ts';
import { BgpSystem } from '../../../dev/cluster/bgp-system.ts';
import type { Api } from '../../../dev/controlplane/api.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { PLACE as AZURE } from '../../../dev/emulators/azure/azure.ts';
import { openAzure } from '../../../dev/emulators/azure/open.ts';
import type { EmulatedCloud } from '../../../dev/emulators/clouds.ts';
import { PLACE as GOOGLE } from '../../../dev/emulators/gcp/conventions.ts';
import { openGcp } from '../../../dev/emulators/gcp/open.ts';
import type { Machine, Reply, Request } from '../../../dev/emulators/https.ts';
import { nameCluster } from '../../../dev/sample.ts';
import { bundle, type Installed, openInstalled } from '../../chart/installed.ts';

export const CONFIG = '/apis/networking.openshift.io/v1beta1/bgpcloudconfigurations/cluster';
export const MACHINES = kinds.Machine.collection;
export const OTHER_HOOK = { name: 'backup', owner: 'somebody' };

interface Cloud {
  readonly env: Readonly<Record<string, string>>;
  readonly spec: object;
  readonly emulator: {
    readonly writes: readonly string[];
    fault: (request: Request) => Reply | undefined;
    machine(name: string, address: string): Machine;
  };
  /** Everything in the cloud that belongs to a node, as the text of its address. */
  addresses(): readonly string[];
  close(): Promise<void>;
}

const clouds: Record<EmulatedCloud, (folder: string) => Promise<Cloud>> = {
  azure: async (folder) => {
    const { cloud, env, close } = await openAzure(folder);
    cloud.writeMs = 500;
    const { subscription: subscriptionID, resourceGroup, routeServer: routeServerName } = AZURE;
    const spec = { platform: 'Azure', azure: { subscriptionID, resourceGroup, routeServerName } };
    const addresses = () => [...cloud.connections.values()].map(({ peerIp }) => peerIp);
    return { env, spec, emulator: cloud, addresses, close };
  },
  gcp: async (folder) => {
    const { cloud, env, close } = await openGcp(folder);
    cloud.writeMs = 200;
    Object.assign(cloud.spokes, { createMs: 500, updateMs: 500 });
    const { project, region, router: cloudRouterName, hub: hubName, spokePrefix } = GOOGLE;
    const gcp = { project, region, cloudRouterName, ncc: { hubName, spokePrefix } };
    const spec = { platform: 'GCP', gcp: { ...gcp, enableNestedVirtualization: false } };
    const addresses = () => {
      cloud.operations.settle();
      const all = JSON.stringify([cloud.peers, [...cloud.spokes.all.values()]]);
      return all.match(/10\.0\.2\.\d+/g) ?? [];
    };
    return { env, spec, emulator: cloud, addresses, close };
  },
};

/** As far as hooks need it: they are a list with names as keys. */
const hooks = {
  type: 'array',
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': ['name'],
  items: {
    type: 'object',
    required: ['name'],
    properties: { name: { type: 'string' }, owner: { type: 'string' } },
  },
};
const free = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const lifecycleHooks = { type: 'object', properties: { preDrain: hooks, preTerminate: hooks } };
const properties = { spec: { ...free, properties: { lifecycleHooks } }, status: free };
const machineCrd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'machines.machine.openshift.io' },
  spec: {
    group: 'machine.openshift.io',
    names: { kind: 'Machine', plural: 'machines' },
    scope: 'Namespaced',
    versions: [
      {
        name: 'v1beta1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', properties } },
      },
    ],
  },
};

export class CloudSite {
  readonly programs = temporaryFolder();
  installed!: Installed;
  system!: BgpSystem;
  cloud!: Cloud;

  get api(): Api {
    return this.installed.plane.api;
  }

  async open(name: EmulatedCloud, nodes: number): Promise<void> {
    [this.installed] = await Promise.all([
      openInstalled({ platform: 'all' }),
      bundle(this.programs),
    ]);
    const { installed, api } = this;
    this.system = new BgpSystem(installed.plane);
    this.cloud = await clouds[name](installed.plane.folder);
    await api.apply(machineCrd);
    await api.apply({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: kinds.Machine.namespace },
    });
    await nameCluster(api);
    const env = Object.entries(this.cloud.env).map(([key, value]) => ({ name: key, value }));
    const values = { 'config.SLUICE_MACHINE_API': 'openshift', 'awsSync.env': env };
    const { status, err } = await installed.upgrade(values);
    assert.equal(status, 0, err);
    await this.system.startDoubles(undefined, true, false);
    for (let number = 1; number <= nodes; number++) await this.addNode(number);
    await installed.startNats();
    await installed.startComponents(this.programs);
    await installed.ready();
  }

  /** worker-N with the address 10.0.2.N, and a Machine of the same name. */
  async addNode(number: number): Promise<void> {
    const name = `worker-${number}`;
    const { providerID, address } = this.cloud.emulator.machine(name, `10.0.2.${number}`);
    const { apiVersion, namespace } = kinds.Machine;
    await this.api.call('POST', MACHINES, {
      ...{ apiVersion, kind: 'Machine', status: { nodeRef: { name } } },
      metadata: { name, namespace, finalizers: ['example.com/machine-controller'] },
      spec: { providerID, lifecycleHooks: { preTerminate: [OTHER_HOOK] } },
    });
    await this.api.call('POST', kinds.Node.collection, {
      apiVersion: 'v1',
      kind: 'Node',
      spec: { providerID },
      metadata: { name, labels: { bgp_router: 'true', 'kubernetes.io/hostname': name } },
      status: {
        conditions: [{ type: 'Ready', status: 'True' }],
        addresses: [{ type: 'InternalIP', address }],
      },
    });
    await this.system.frr.pod(name);
  }

  /** Applies the config, and waits until it is Available. */
  async configure(): Promise<void> {
    await this.api.apply({
      apiVersion: 'networking.openshift.io/v1beta1',
      kind: 'BGPCloudConfiguration',
      metadata: { name: 'cluster' },
      spec: {
        routerNodeSelector: { bgp_router: 'true' },
        bgp: { localASN: 65_001 },
        ...this.cloud.spec,
      },
    });
    await this.until('the config is Available', async () => {
      const { conditions = [] } = (await this.api.get(CONFIG)).status ?? {};
      return conditions.some(
        (one: { type: string; status: string }) =>
          one.type === 'Available' && one.status === 'True',
      );
    });
  }

  async hooksOf(name: string): Promise<string> {
    const { preTerminate } = (await this.api.get(`${MACHINES}/${name}`)).spec.lifecycleHooks;
    return preTerminate.map((hook: { name: string }) => hook.name).join();
  }

  async until(what: string, isSo: () => boolean | Promise<boolean>): Promise<void> {
    const logs = (): string =>
      [...this.installed.components.values()].map(({ child }) => `\n${child.logTail(6)}`).join('');
    await eventually(what, { withinMs: 180_000, everyMs: 200, detail: logs }, async () => isSo());
  }

  async stop(): Promise<void> {
    for (const { child } of this.installed?.components.values() ?? []) await child.stop();
    await Promise.all((this.installed?.servers ?? []).map(({ child }) => child.stop()));
    await this.cloud?.close();
    await this.system?.stop();
    removeFolder(this.programs);
  }
}
