/** A platform with its operator and its own controller on a real API server, and the chart. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  EGRESS_ASSIGNABLE,
  EGRESS_IPCONFIG,
  EGRESS_NODE_SELECTOR,
  HOST_CIDRS,
  type Labels,
  PRIMARY_IFADDR,
} from '../../../core/annotations.ts';
import type { Beside } from '../../../core/ways.ts';
import { Cluster } from '../../../dev/cluster/cluster.ts';
import {
  type EgressIP,
  egressIPObject,
  egressIPs,
  type Item,
  nodeObject,
  nodes,
} from '../../../dev/cluster/objects.ts';
import { type Audited, auditedIn } from '../../../dev/controlplane/audit.ts';
import type { Values } from '../../../dev/controlplane/helm.ts';
import { WEBHOOK_VALUES } from '../../../dev/controlplane/pools-webhook.ts';
import { freePort } from '../../../dev/controlplane/port.ts';
import { kubeconfigText } from '../../../dev/controlplane/server.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import type { ReleaseName } from '../../../dev/emulators/built-in/releases.ts';
import { HealthAgent } from '../../../dev/emulators/health-agent.ts';
import { NetworkOperator } from '../../../dev/emulators/network-operator.ts';
import { NodePort } from '../../../dev/emulators/node-port.ts';
import { egressIPController } from '../../../dev/ovnkube/choice.ts';
import { type EgressIPController, testedRelease } from '../../../dev/ovnkube/program.ts';
import {
  BUILT_IN_ACCOUNT,
  BUILT_IN_LEASE,
  BUILT_IN_NAMESPACE,
  BUILT_IN_USER,
} from '../../../dev/emulators/built-in/requests.ts';
import { bundle, type Installed, openInstalled } from '../../chart/installed.ts';
import { ask, type Given, type Said } from '../../cli/direct/ask.ts';
import { tokenOf } from '../../../dev/controlplane/rights.ts';

export const PUBLISHER = 'system:serviceaccount:sluice:sluice-publisher';

export const assignable: Labels = { [EGRESS_ASSIGNABLE]: '' };

const CLOUD_NETWORK = { interface: 'eni', ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ipv4: 20 } };

export interface SiteOptions {
  readonly way: Beside | 'never';
  /** By name, with their labels. */
  readonly nodes: Readonly<Record<string, Labels>>;
  /** Without its own probes, the built-in controller never notices a silent node. */
  readonly builtInProbes: boolean;
  readonly values?: Values;
  /** The API server lacks MutatingAdmissionPolicy, and the chart has the webhook. */
  readonly hasWebhook?: boolean;
  /** Each component has as many processes as its Deployment has replicas; by default one. */
  readonly allReplicas?: boolean;
  /** The platform has the CRD of this release, whatever its cluster manager is. */
  readonly crd?: ReleaseName;
  /** The test must start the cloud. */
  readonly isCloud?: boolean;
}

/** One address that has changed its node in a status; '' = none. */
export interface Move {
  readonly address: string;
  readonly from: string;
  readonly to: string;
}

/** A placeholder is no assignment. */
export const placedIn = ({ status }: EgressIP): readonly Item[] =>
  (status?.items ?? []).filter(({ node }) => node !== '');

export class Site extends Cluster {
  readonly chart: Installed;
  readonly operator: NetworkOperator;
  readonly programs: string;
  manager!: EgressIPController;
  readonly #options: SiteOptions;
  readonly #agent = new HealthAgent();
  readonly #ports = new Map<string, NodePort>();
  #probePort = 0;
  /** The moves in the first `read` writes, and the statuses after them. */
  readonly #replay = {
    read: 0,
    moves: [] as Move[],
    statuses: new Map<string, readonly Item[]>(),
    hosts: new Map<string, string>(),
  };

  /** The platform runs, and Sluice is not installed yet. */
  static async open(options: SiteOptions): Promise<Site> {
    const chart = await openInstalled({
      crd: 'none',
      audit: [PUBLISHER, BUILT_IN_USER],
      mutatingPolicy: !options.hasWebhook,
      cloud: options.isCloud ?? false,
    });
    const site = new Site(chart, options);
    try {
      await Promise.all([site.#openPlatform(), bundle(site.programs)]);
      return site;
    } catch (error) {
      await site.stop();
      throw error;
    }
  }

  private constructor(chart: Installed, options: SiteOptions) {
    super(chart.plane);
    this.chart = chart;
    chart.runsAllReplicas = options.allReplicas ?? false;
    this.operator = new NetworkOperator(this.api, options.crd ?? testedRelease());
    this.programs = join(this.plane.folder, 'programs');
    this.#options = options;
  }

  async #openPlatform(): Promise<void> {
    await this.operator.reconcile();
    await this.watch();
    await this.#agent.start();
    const port = await freePort();
    this.#probePort = port;
    await Promise.all(
      Object.entries(this.#options.nodes).map(([name, labels], index) =>
        this.addNode(name, index + 1, labels),
      ),
    );
    const { server, ca, folder } = this.plane;
    const token = await tokenOf(this.api, BUILT_IN_NAMESPACE, BUILT_IN_ACCOUNT);
    const path = join(folder, 'kubeconfig-built-in');
    writeFileSync(path, kubeconfigText({ server, token, ca }), { mode: 0o600 });
    const probing = this.#options.builtInProbes ? ({ mode: 'grpc', port } as const) : 'off';
    const { isCloud: cloud = false } = this.#options;
    const login = cloud ? this.plane.builtInKubeconfig : path;
    this.manager = egressIPController(this.plane, login, { probing, cloud });
    await this.manager.restart();
  }

  /** Both probes go to one address on loopback. Egress IPs are on a second network, 10.0.0.0/16. */
  async addNode(name: string, number: number, labels: Labels): Promise<void> {
    const host = `127.64.${number}.2`;
    const annotations = {
      [PRIMARY_IFADDR]: JSON.stringify({ ipv4: `${host}/16` }),
      [HOST_CIDRS]: JSON.stringify([`${host}/16`, `10.0.0.${number}/16`]),
      ...(this.#options.isCloud && { [EGRESS_IPCONFIG]: JSON.stringify([CLOUD_NETWORK]) }),
    };
    this.#ports.set(name, await NodePort.open(host, this.#probePort, this.#agent));
    const node = nodeObject(name, number, { labels, annotations });
    // A test may have registered the node without annotations, as a kubelet does.
    if (this.nodes.objects.has(name)) await this.api.patch(`${nodes}/${name}`, node);
    else await this.post(nodes, node);
  }

  valuesOf(way: string): Values {
    return {
      'config.SLUICE_TAKE_OVER': way,
      'config.SLUICE_PROBES': 'grpc',
      'config.SLUICE_PROBE_PORT': this.#probePort,
      'config.SLUICE_PROBE_HOST_PORT': this.#probePort,
      ...(!this.#options.builtInProbes && { 'config.SLUICE_BUILT_IN_PROBES': 'off' }),
      ...(this.#options.isCloud && { 'config.SLUICE_PLATFORM_TYPE': 'AWS' }),
      'bgp.enabled': false,
      'awsSync.enabled': false,
      ...(this.#options.hasWebhook && WEBHOOK_VALUES),
      ...this.#options.values,
    };
  }

  /** Runs Helm, then the pods that it has made. */
  async install(): Promise<void> {
    const { status, err } = await this.chart.upgrade(this.valuesOf(this.#options.way));
    assert.equal(status, 0, err);
    if (this.chart.servers.length === 0) await this.chart.startNats();
    await this.chart.startComponents(this.programs);
    await this.chart.ready();
  }

  /** Runs a command with the rights of an administrator, and the login of a reader of the log. */
  async sluice(line: string, given: Given = {}): Promise<Said> {
    const { NATS_URL = '', NATS_CA = '' } = this.chart.components.get('assigner')?.env ?? {};
    const env = { NATS_CA, NATS_USER: 'sre', NATS_PASSWORD: await this.chart.password('sre') };
    const words = [...line.split(' '), '--kubeconfig', this.plane.kubeconfig, '--server', NATS_URL];
    return ask(words, { env, nowMs: Date.now, ...given });
  }

  async stopSluice(): Promise<void> {
    await Promise.all([...this.chart.components.values()].map(({ child }) => child.stop()));
  }

  /** Like a loss of power. */
  async restartSluice(): Promise<void> {
    const children = [...this.chart.components.values()].map(({ child }) => child);
    await Promise.all(children.map((child) => child.kill()));
    await Promise.all(children.map((child) => child.start()));
    await this.chart.ready();
  }

  port(node: string): NodePort {
    const port = this.#ports.get(node);
    assert.ok(port, node);
    return port;
  }

  /** `selector` is the annotation. */
  async request(name: string, addresses: readonly string[], selector?: string): Promise<void> {
    const annotations = selector === undefined ? {} : { [EGRESS_NODE_SELECTOR]: selector };
    const metadata = { name, annotations };
    await this.post(egressIPs, { ...egressIPObject(name, addresses), metadata });
  }

  /** The same with a selector in the spec. */
  async requestIn(pool: object, name: string, addresses: readonly string[]): Promise<void> {
    const { spec, ...rest } = egressIPObject(name, addresses);
    await this.post(egressIPs, {
      ...rest,
      spec: { ...(spec as object), egressNodeSelector: pool },
    });
  }

  /** Address → node. */
  get placements(): ReadonlyMap<string, string> {
    const items = [...this.egressIPs.objects.values()].flatMap(placedIn);
    return new Map(items.map(({ egressIP, node }) => [egressIP, node]));
  }

  addressesOn(...names: readonly string[]): readonly string[] {
    return [...this.placements].flatMap(([address, node]) => (names.includes(node) ? address : []));
  }

  /** Until each address has a node, but none of these. */
  untilPlaced(...avoided: readonly string[]): Promise<void> {
    const isPlaced = (): boolean =>
      this.addressesOn(...avoided).length === 0 &&
      [...this.egressIPs.objects.values()].every(
        (one) => one.spec.egressIPs.length === placedIn(one).length,
      );
    return this.until(`all addresses are placed, off [${avoided.join()}]`, isPlaced);
  }

  /** Every move so far, in order. Fails if an address was ever in the statuses twice. */
  get moves(): readonly Move[] {
    const replay = this.#replay;
    const { statuses, hosts, moves } = replay;
    for (const { type, object } of this.egressIPs.history.slice(replay.read)) {
      const { name } = object.metadata;
      const items = type === 'DELETED' ? [] : placedIn(object);
      const [old, now] = [statuses.get(name) ?? [], items].map(
        (all) => new Map(all.map(({ egressIP, node }) => [egressIP, node])),
      ) as [Map<string, string>, Map<string, string>];
      const isTaken = items.some(({ egressIP }) => hosts.has(egressIP) && !old.has(egressIP));
      const twice = `an address is on two nodes: ${name} has ${JSON.stringify(items)}`;
      assert.ok(now.size === items.length && !isTaken, twice);
      for (const address of new Set([...old.keys(), ...now.keys()])) {
        const [from, to] = [old.get(address) ?? '', now.get(address) ?? ''];
        if (from !== to) moves.push({ address, from, to });
        if (to === '') hosts.delete(address);
        else hosts.set(address, to);
      }
      statuses.set(name, items);
      replay.read++;
    }
    return [...moves];
  }

  /** All write requests of both controllers so far, also those that changed nothing. */
  get writes(): readonly Audited[] {
    const leases = BUILT_IN_LEASE.slice(0, BUILT_IN_LEASE.lastIndexOf('/'));
    return auditedIn(this.plane).filter(({ path }) => !path.startsWith(leases));
  }

  /** Until neither controller has written for `ms`. */
  async untilAtRest(ms = 1_500): Promise<void> {
    const detail = (): string => JSON.stringify(this.writes.slice(-5));
    await eventually('both controllers are at rest', { detail }, async () => {
      const { length } = this.writes;
      await sleep(ms);
      return this.writes.length === length;
    });
  }

  override snapshot(): string {
    const logs = [...this.chart.components].map(([name, { child }]) => {
      return `\n${name}:\n${child.logTail(6)}`;
    });
    return [super.snapshot(), ...logs, `\ncluster manager:\n${this.manager?.logTail(6)}`].join('');
  }

  async stop(): Promise<void> {
    try {
      await this.operator.stop();
    } finally {
      this.unwatch();
      await this.manager?.stop();
      for (const port of this.#ports.values()) port.close();
      await this.#agent.stop();
      await this.chart.stop();
    }
  }
}
