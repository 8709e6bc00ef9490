/** The chart on a real API server beside an emulated cloud, with Machines. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { kinds } from '../../../core/kinds.ts';
import { collections } from '../../../dev/cluster/bgp-objects.ts';
import { BgpSystem } from '../../../dev/cluster/bgp-system.ts';
import type { Api } from '../../../dev/controlplane/api.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { eventually, MAX_WAIT_MS } from '../../../dev/controlplane/wait.ts';
import { routerAnnotations } from '../../../dev/emulators/ovnk/objects.ts';
import { nameCluster } from '../../../dev/sample.ts';
import { bundle, type Installed, openInstalled } from '../../chart/installed.ts';
import type { Cloud } from './emulated.ts';
import { MACHINES, serveKinds } from './platform.ts';

export const CONFIG = '/apis/networking.openshift.io/v1beta1/bgpcloudconfigurations/cluster';
export const OTHER_HOOK = { name: 'backup', owner: 'somebody' };
export const ROUTER = { bgp_router: 'true' };

/** The variables of the emulators that are no login. */
const isEndpoint = /ENDPOINT|AUTHORITY_HOST|CA_CERTS/;

interface SiteOptions {
  readonly nodes: number;
  /** The login comes from a CredentialsRequest, and is missing until `mount`. */
  readonly requestsLogin?: boolean;
  /** For aws-sync. */
  readonly env?: Readonly<Record<string, string>>;
  /** Runs before the chart is installed. */
  readonly prepare?: () => Promise<unknown>;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

export const addressOf = (number: number): string => `10.0.2.${number}`;

export class CloudSite<Emulator> {
  programs = '';
  installed!: Installed;
  system!: BgpSystem;
  cloud!: Cloud<Emulator>;
  readonly #openCloud: (folder: string) => Promise<Cloud<Emulator>>;

  constructor(openCloud: (folder: string) => Promise<Cloud<Emulator>>) {
    this.#openCloud = openCloud;
  }

  get api(): Api {
    return this.installed.plane.api;
  }

  async open({ nodes, requestsLogin = false, env, prepare }: SiteOptions): Promise<void> {
    this.programs = temporaryFolder();
    [this.installed] = await Promise.all([
      openInstalled({ platform: 'all' }),
      bundle(this.programs),
    ]);
    const { installed, api } = this;
    this.system = new BgpSystem(installed.plane);
    const cloud = (this.cloud = await this.#openCloud(installed.plane.folder));
    await serveKinds(api);
    await nameCluster(api);
    const answers = ({ node, peer }: { node: string; peer: string }): boolean =>
      cloud.answers(node, addressOf(Number(node.replace('worker-', ''))), peer);
    await this.system.startDoubles({ answers }, true, false);
    for (let number = 1; number <= nodes; number++) await this.addNode(number);
    await prepare?.();
    const { status, err } = await installed.upgrade({
      'config.SLUICE_MACHINE_API': 'openshift',
      'awsSync.credentialsRequest': requestsLogin ? cloud.name : '',
      'awsSync.env': Object.entries({ ...cloud.env, ...env })
        .filter(([name]) => !requestsLogin || isEndpoint.test(name))
        .map(([name, value]) => ({ name, value })),
    });
    assert.equal(status, 0, err);
    await installed.startNats();
    await installed.startComponents(this.programs);
    await installed.ready();
  }

  /** As the kubelet does with a Secret that appears or changes. */
  mount(secret: Readonly<Record<string, string>>): void {
    const folder = join(
      this.installed.components.get('aws-sync')?.folder ?? '',
      'etc/sluice/cloud',
    );
    for (const [name, text] of Object.entries(secret)) writeFileSync(join(folder, name), text);
  }

  /** worker-N with the address 10.0.2.N, and a Machine of the same name. */
  async addNode(number: number, labels: object = ROUTER): Promise<void> {
    const name = `worker-${number}`;
    const { providerID, address, zone } = this.cloud.machine(name, addressOf(number), number % 3);
    const { apiVersion, namespace } = kinds.Machine;
    await this.api.call('POST', MACHINES, {
      apiVersion,
      kind: 'Machine',
      metadata: { name, namespace, finalizers: ['example.com/machine-controller'] },
      spec: { providerID, lifecycleHooks: { preTerminate: [OTHER_HOOK] } },
      status: { nodeRef: { name } },
    });
    const own = { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': zone };
    await this.api.call('POST', kinds.Node.collection, {
      apiVersion: 'v1',
      kind: 'Node',
      spec: { providerID },
      metadata: { name, labels: { ...labels, ...own }, annotations: routerAnnotations(address) },
      status: {
        conditions: [{ type: 'Ready', status: 'True' }],
        addresses: [{ type: 'InternalIP', address }],
      },
    });
    await this.system.frr.pod(name);
  }

  /** Applies the config with these changes to the usual spec. */
  async apply(changes: object = {}): Promise<void> {
    await this.api.apply({
      apiVersion: 'networking.openshift.io/v1beta1',
      kind: 'BGPCloudConfiguration',
      metadata: { name: 'cluster' },
      spec: {
        routerNodeSelector: ROUTER,
        bgp: { localASN: 65_001 },
        ...this.cloud.spec,
        ...changes,
      },
    });
  }

  /** Applies the config, and waits until it is Available. */
  async configure(changes: object = {}): Promise<void> {
    await this.apply(changes);
    await this.says('Available True');
  }

  /** Waits for a condition of the present spec: `TYPE STATUS REASON: MESSAGE`. */
  async says(pattern: string | RegExp, withinMs?: number): Promise<void> {
    const isSaid = async (): Promise<boolean> => {
      const { metadata, status } = await this.api.get(CONFIG);
      if (status?.observedGeneration !== metadata.generation) return false;
      return textsOf(status).some((text) => new RegExp(pattern).test(text));
    };
    await this.until(`the config says ${String(pattern)}`, isSaid, withinMs);
  }

  /** Waits until the config is gone. */
  gone(withinMs?: number): Promise<void> {
    const isSo = async (): Promise<boolean> => (await this.api.call('GET', CONFIG)).status === 404;
    return this.until('the config is gone', isSo, withinMs);
  }

  /** Every condition that the config has had, oldest first. */
  said(): readonly string[] {
    const history = this.system.watched.get('bgpcloudconfigurations')?.history ?? [];
    return history.flatMap(({ object }) => textsOf(object.status));
  }

  /** The established sessions. The text of one changes when it has been down in between. */
  sessions(): readonly string[] {
    return [...(this.system.watched.get('bgpsessionstates')?.objects.values() ?? [])]
      .filter(({ status }) => status?.bgpStatus === 'Established')
      .map(({ metadata, status }) => `${status.node} ${status.peer} ${metadata.resourceVersion}`)
      .toSorted();
  }

  sessionsOf(number: number): readonly string[] {
    return this.sessions().filter((one) => one.startsWith(`worker-${number} `));
  }

  /** Waits until each of these nodes has both its sessions. */
  peered(numbers: readonly number[], withinMs?: number): Promise<void> {
    const isSo = (): boolean => numbers.every((number) => this.sessionsOf(number).length === 2);
    return this.until(`the nodes ${numbers.join(', ')} have sessions`, isSo, withinMs);
  }

  /** Asserts that none of these sessions has been down. */
  assertKept(sessions: readonly string[]): void {
    const now = this.sessions();
    assert.ok(sessions.length > 0);
    assert.deepEqual(
      sessions.filter((one) => !now.includes(one)),
      [],
    );
  }

  /** From the API server itself: a watch may lag. */
  async frrConfigurations(): Promise<readonly string[]> {
    const { items } = await this.api.get(collections.frrconfigurations);
    return items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);
  }

  async hooksOf(name: string): Promise<string> {
    const { preTerminate } = (await this.api.get(`${MACHINES}/${name}`)).spec.lifecycleHooks;
    return preTerminate.map((hook: { name: string }) => hook.name).join();
  }

  async until(
    what: string,
    isSo: () => boolean | Promise<boolean>,
    withinMs = MAX_WAIT_MS,
  ): Promise<void> {
    const detail = (): string => {
      const status = this.system.get('bgpcloudconfigurations', 'cluster')?.status;
      const logs = [...this.installed.components.values()].map(({ child }) => child.logTail(4));
      return ['', ...textsOf(status), ...logs].join('\n');
    };
    await eventually(what, { withinMs, everyMs: 200, detail }, async () => isSo());
  }

  async stop(): Promise<void> {
    for (const { child } of this.installed?.components.values() ?? []) await child.stop();
    await Promise.all((this.installed?.servers ?? []).map(({ child }) => child.stop()));
    await this.system?.stop();
    await this.cloud?.close();
    removeFolder(this.programs);
  }
}

const textsOf = (status?: { readonly conditions?: readonly Condition[] }): readonly string[] =>
  (status?.conditions ?? []).map(
    (one) => `${one.type} ${one.status} ${one.reason}: ${one.message}`,
  );
