/** A real API server with the kinds of BGP, on which only the cluster manager acts. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Cluster } from '../../dev/cluster/cluster.ts';
import { type KubeObject, Watched } from '../../dev/cluster/watched.ts';
import { type ControlPlane, startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import {
  type FrrConfiguration,
  frrConfiguration,
  frrConfigurations,
  frrNamespace,
  type FrrSpec,
  type Labels,
} from '../../dev/emulators/frrk8s/objects.ts';
import {
  ADVERTISED_BY,
  advertisements,
  type Condition,
  type Network,
  networks,
  PRIMARY_LABEL,
  type RouteAdvertisements,
} from '../../dev/emulators/ovnk/objects.ts';
import { openRoutingController, type RoutingController } from '../../dev/ovnkube/choice.ts';

export const LOCAL_ASN = 65_001;
const apiVersion = 'k8s.ovn.org/v1';

export const layer2 = (...subnets: readonly string[]): object => ({
  topology: 'Layer2',
  layer2: { role: 'Primary', subnets },
});

export const layer3 = (cidr: string): object => ({
  topology: 'Layer3',
  layer3: { role: 'Primary', subnets: [{ cidr, hostSubnet: 24 }] },
});

/** Each test has one RouteAdvertisements, which selects only the objects of that test. */
export class RoutingSite extends Cluster {
  readonly networks: Watched<Network>;
  readonly #advertisements: Watched<RouteAdvertisements>;
  readonly #configs: Watched<FrrConfiguration & KubeObject>;
  #manager: RoutingController | undefined;
  #test = 0;

  static async open(): Promise<RoutingSite> {
    const site = new RoutingSite(await startControlPlane({ nats: false, platform: 'all' }));
    try {
      await site.api.apply(frrNamespace);
      await Promise.all([site.watch(), ...site.#own.map((one) => one.start())]);
      site.#manager = await openRoutingController(site.plane);
      return site;
    } catch (error) {
      await site.stop();
      throw error;
    }
  }

  private constructor(plane: ControlPlane) {
    super(plane);
    this.networks = new Watched(plane, networks);
    this.#advertisements = new Watched(plane, advertisements);
    this.#configs = new Watched(plane, frrConfigurations);
  }

  get #own(): readonly Watched<KubeObject>[] {
    return [this.networks, this.#advertisements, this.#configs];
  }

  /** Of this test's RouteAdvertisements. */
  get name(): string {
    return `test-${this.#test}`;
  }

  get selected(): Labels {
    return { advertise: this.name };
  }

  /** Leaves the nodes a1 and a2 in zone a, and b1 in zone b. Older networks stay unselected. */
  async reset(): Promise<void> {
    await this.api.delete(advertisements);
    await this.api.delete(frrConfigurations);
    await this.clear();
    this.#test++;
    for (const name of ['a1', 'a2', 'b1'])
      await this.node(name, { labels: { zone: name.charAt(0), 'kubernetes.io/hostname': name } });
  }

  /** Creates a network and its namespace, and returns its condition. */
  async network(name: string, network: object, isPrimary = true): Promise<Condition> {
    const labels = { network: name, ...(isPrimary && { [PRIMARY_LABEL]: '' }) };
    await this.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } });
    return this.networkIn(name, name, network);
  }

  /** The same for the namespace of another network. */
  async networkIn(namespace: string, name: string, network: object): Promise<Condition> {
    const metadata = { name, labels: this.selected };
    const spec = { namespaceSelector: { matchLabels: { network: namespace } }, network };
    await this.post(networks, { apiVersion, kind: 'ClusterUserDefinedNetwork', metadata, spec });
    return this.eventually(`${name} has a namespace or a problem`, () =>
      this.networks.objects
        .get(name)
        ?.status?.conditions?.find(
          ({ type, message }) => type === 'NetworkCreated' && !message.endsWith('[]'),
        ),
    );
  }

  /** An FRRConfiguration for the nodes of a zone, named after it. */
  async source(zone: string, addresses: readonly string[], more: FrrSpec = {}): Promise<void> {
    const neighbors = addresses.map((address) => ({ address, asn: 64_512, disableMP: true }));
    const bgp = { routers: [{ asn: LOCAL_ASN, neighbors }] };
    const spec = { nodeSelector: { matchLabels: { zone } }, bgp, ...more };
    await this.api.apply({ ...frrConfiguration(zone, spec, { labels: this.selected }) });
  }

  async advertise(): Promise<void> {
    const selector = { matchLabels: this.selected };
    const networkSelectors = [
      {
        networkSelectionType: 'ClusterUserDefinedNetworks',
        clusterUserDefinedNetworkSelector: { networkSelector: selector },
      },
    ];
    await this.post(advertisements, {
      apiVersion,
      kind: 'RouteAdvertisements',
      metadata: { name: this.name },
      spec: {
        advertisements: ['PodNetwork'],
        nodeSelector: {},
        frrConfigurationSelector: selector,
        networkSelectors,
      },
    });
  }

  get condition(): Condition | undefined {
    const conditions = this.#advertisements.objects.get(this.name)?.status?.conditions;
    return conditions?.find(({ type }) => type === 'Accepted');
  }

  untilReason(reason: string, message = /./): Promise<Condition> {
    return this.eventually(`the reason is ${reason} ${message}`, () => {
      const { condition } = this;
      return condition?.reason === reason && message.test(condition.message) && condition;
    });
  }

  async untilDegraded(message: RegExp): Promise<void> {
    await this.eventually(`it is Degraded: ${message}`, () =>
      this.#advertisements.objects
        .get(this.name)
        ?.status?.conditions?.some(
          (one) => one.type === 'Degraded' && one.status === 'True' && message.test(one.message),
        ),
    );
  }

  /** The generated FRRConfigurations, by `source/node`. */
  get copies(): ReadonlyMap<string, FrrConfiguration> {
    const own = [...this.#configs.objects.values()].filter(
      ({ metadata }) => metadata.labels?.[ADVERTISED_BY] === this.name,
    );
    const keyOf = ({ metadata }: FrrConfiguration): string =>
      metadata.annotations?.[ADVERTISED_BY]?.replace(`${this.name}/`, '') ?? '';
    return new Map(own.map((copy) => [keyOf(copy), copy]));
  }

  /** The prefixes of each copy. */
  get advertised(): Readonly<Record<string, readonly string[]>> {
    const prefixesOf = ({ spec }: FrrConfiguration): readonly string[] =>
      spec?.bgp?.routers?.[0]?.prefixes ?? [];
    return Object.fromEntries([...this.copies].map(([key, copy]) => [key, prefixesOf(copy)]));
  }

  async untilAdvertised(wanted: RoutingSite['advertised']): Promise<void> {
    await this.eventually(JSON.stringify(wanted), () => isDeepStrictEqual(this.advertised, wanted));
  }

  /** Neither the step nor the moments after it change a copy or the condition. */
  async assertNoReaction(step: () => Promise<unknown>): Promise<void> {
    // It annotates new nodes for seconds, and a new subnet causes a pass.
    for (let seen = -1; seen !== this.nodes.history.length; await this.pause())
      seen = this.nodes.history.length;
    const before = [this.advertised, this.condition];
    await step();
    await this.pause();
    assert.deepEqual([this.advertised, this.condition], before);
  }

  /** Longer than a second, which is the precision of the times in managedFields. */
  pause(): Promise<void> {
    return sleep(1_500);
  }

  eventually<T>(what: string, look: () => T | undefined | false): Promise<T> {
    return eventually(what, { detail: () => this.snapshot() }, look);
  }

  override snapshot(): string {
    const seen = JSON.stringify([this.condition, this.advertised]);
    return `\n${seen}\n${this.#manager?.logTail(12) ?? ''}`;
  }

  async stop(): Promise<void> {
    this.unwatch();
    for (const watched of this.#own) watched.stop();
    await this.#manager?.stop();
    await this.plane.stop();
  }
}
