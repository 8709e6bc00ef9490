/** Sluice beside the cluster manager, judged by the rule with which each node chooses NAT. */
import {
  type BgpSystem,
  type BgpSystemOptions,
  openBgpSystem,
} from '../../dev/cluster/bgp-system.ts';
import { nodes } from '../../dev/cluster/objects.ts';
import { type KubeObject, Watched } from '../../dev/cluster/watched.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import {
  allFrrConfigurations,
  FRR_NAMESPACE,
  type FrrConfiguration,
} from '../../dev/emulators/frrk8s/objects.ts';
import { nodesWithNat } from '../../dev/emulators/ovnk/nat.ts';
import { ADVERTISED_BY, type Node, routerAnnotations } from '../../dev/emulators/ovnk/objects.ts';
import { applyFrrCrds } from '../../dev/labs/bgp/crds.ts';
import { frrK8sSource } from '../../dev/labs/bgp/ground.ts';
import { startWebhook, type Webhook } from '../../dev/labs/bgp/webhook.ts';
import { openRoutingController } from '../../dev/ovnkube/choice.ts';
import { OVNKUBE, testedRelease } from '../../dev/ovnkube/program.ts';

export class NoNatSite {
  readonly system: BgpSystem;
  readonly configs: Watched<FrrConfiguration & KubeObject>;
  readonly #nodes: Watched<Node>;
  readonly #release = testedRelease();
  #webhook: Webhook | undefined;

  /** Beside the real cluster manager, the webhook of frr-k8s is the real one too. */
  static async open(options: BgpSystemOptions = {}): Promise<NoNatSite> {
    const site = new NoNatSite(await openBgpSystem({ ...options, ovnk: openRoutingController }));
    try {
      await Promise.all([site.configs.start(), site.#nodes.start()]);
      if (OVNKUBE !== '') await site.#useRealWebhook();
      return site;
    } catch (error) {
      await site.stop();
      throw error;
    }
  }

  private constructor(system: BgpSystem) {
    this.system = system;
    this.configs = new Watched(system.plane, allFrrConfigurations);
    this.#nodes = new Watched(system.plane, nodes);
  }

  async #useRealWebhook(): Promise<void> {
    const { api, plane } = this.system;
    await applyFrrCrds(api, await frrK8sSource(), 'released');
    await this.system.webhook?.down();
    const statuscleaner = (await findTools(['statuscleaner'])).get('statuscleaner') ?? '';
    this.#webhook = await startWebhook({ statuscleaner }, plane);
  }

  /** A node that is no router. */
  async addNode(name: string, labels: object = {}, status: object = {}): Promise<void> {
    await this.system.api.apply({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: {
        name,
        labels: { 'kubernetes.io/hostname': name, ...labels },
        annotations: routerAnnotations('127.65.1.1'),
      },
      status: { conditions: [{ type: 'Ready', status: 'True' }], ...status },
    });
    await eventually(`${name} is seen`, () => this.#nodes.objects.has(name));
  }

  nodeNames(): readonly string[] {
    return [...this.#nodes.objects.keys()].toSorted();
  }

  /** The nodes on which the pods of a network have NAT. Its object is `cluster-udn-NETWORK`. */
  nat(network: string): readonly string[] {
    const { system } = this;
    const world = {
      nodes: [...this.#nodes.objects.values()],
      advertisements: [...(system.watched.get('routeadvertisements')?.objects.values() ?? [])],
      configs: [...this.configs.objects.values()],
      release: this.#release,
    };
    return nodesWithNat(world, system.get('clusteruserdefinednetworks', `cluster-udn-${network}`));
  }

  /** The names of the FRRConfigurations that FRR does not load. */
  inKubePublic(): readonly string[] {
    return [...this.configs.objects.values()]
      .filter(({ metadata }) => metadata.namespace === 'kube-public')
      .map(({ metadata }) => metadata.name);
  }

  /** The nodes with a copy that FRR loads, and whose spec has this text. */
  advertisers(text = ''): string {
    return [...this.configs.objects.values()]
      .filter(({ metadata }) => metadata.namespace === FRR_NAMESPACE)
      .filter(({ spec }) => JSON.stringify(spec).includes(text))
      .flatMap(({ metadata }) => metadata.annotations?.[ADVERTISED_BY]?.split('/')[2] ?? [])
      .toSorted()
      .join();
  }

  async untilNat(network: string, ...expected: string[]): Promise<void> {
    const detail = (): string => `: ${this.nat(network).join()}${this.system.snapshot()}`;
    await eventually(
      `the nodes with NAT are [${expected.join()}]`,
      { detail },
      () => this.nat(network).join() === expected.join(),
    );
  }

  /** The nodes that had NAT after any write of an object for routes during the step. */
  async natDuring(network: string, step: () => Promise<unknown>): Promise<readonly string[]> {
    const seen = new Set<string>();
    let isOver = false;
    const look = (): void => {
      if (!isOver) for (const node of this.nat(network)) seen.add(node);
    };
    this.configs.onChange(look);
    this.system.watched.get('routeadvertisements')?.onChange(look);
    await step().finally(() => (isOver = true));
    return [...seen].toSorted();
  }

  async stop(): Promise<void> {
    this.configs.stop();
    this.#nodes.stop();
    await this.#webhook?.stop();
    await this.system.stop();
  }
}
