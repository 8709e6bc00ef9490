/** All services on a real control plane, with BGP routing and doubles of frr-k8s and OVN-K. */
import { setTimeout as sleep } from 'node:timers/promises';
import { stateOf } from '../controlplane/nats-by-hand.ts';
import type { Api, ApiAnswer, ApiObject } from '../controlplane/api.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { applyPlatformCrds, type PlatformKind } from '../controlplane/crd.ts';
import { type Services, type ServicesOptions, startServices } from '../controlplane/services.ts';
import { borrowControlPlane } from '../controlplane/shared.ts';
import { MAX_WAIT_MS } from '../controlplane/wait.ts';
import { type FrrDouble, type FrrOptions, openFrr } from '../emulators/frrk8s/daemon.ts';
import { FRR_NAMESPACE, within } from '../emulators/frrk8s/objects.ts';
import { openWebhook, type WebhookDouble } from '../emulators/frrk8s/webhook.ts';
import { openOvnk, type OvnkDouble } from '../emulators/ovnk/ovnk.ts';
import { collections, networkOperator, node, type Plural, plurals, zones } from './bgp-objects.ts';
import {
  assertSameCounts,
  untilChanged,
  untilCountsRest,
  Watched,
  type WriteCounts,
} from './watched.ts';

// oxlint-disable-next-line no-explicit-any -- objects of any kind are read here, by tests
type Any = any;

export interface BgpSystemOptions extends Partial<ServicesOptions> {
  readonly platform?: 'all' | readonly PlatformKind[];
  readonly frr?: FrrOptions;
  /** Starts OVN-Kubernetes; by default a stand-in that misses nothing. */
  readonly ovnk?: (plane: ControlPlane) => Promise<OvnkDouble>;
  /** Nodes a1, b1, … with a Ready pod of frr-k8s; default true. */
  readonly nodes?: boolean;
}

/**
 * Starts the control plane, nodes, doubles and services; resolves when all services have caught up.
 */
export async function openBgpSystem(options: BgpSystemOptions = {}): Promise<BgpSystem> {
  const { platform = 'all', frr, ovnk, nodes = true, ...services } = options;
  const plane = await borrowControlPlane({ platform });
  const system = new BgpSystem(plane);
  try {
    await system.startDoubles(frr, platform === 'all', nodes, ovnk);
    await system.startServices(services);
    return system;
  } catch (error) {
    await system.stop();
    throw error;
  }
}

export class BgpSystem {
  readonly plane: ControlPlane;
  readonly api: Api;
  readonly watched: ReadonlyMap<Plural, Watched<Any>>;
  services!: Services;
  frr!: FrrDouble;
  ovnk!: OvnkDouble;
  webhook: WebhookDouble | undefined;
  readonly #frrNamespace: string;

  constructor(plane: ControlPlane, frrNamespace: string = FRR_NAMESPACE) {
    this.#frrNamespace = frrNamespace;
    this.plane = plane;
    this.api = plane.api;
    this.watched = new Map(
      plurals.map((one) => [one, new Watched(plane, within(frrNamespace, collections[one]))]),
    );
  }

  async startDoubles(
    frr: FrrOptions | undefined,
    complete: boolean,
    nodes: boolean,
    ovnk?: BgpSystemOptions['ovnk'],
  ): Promise<void> {
    if (complete) await this.api.apply(networkOperator);
    this.frr = await openFrr(this.plane, { connectMs: 400, pollMs: 500, ...frr });
    this.ovnk = (await ovnk?.(this.plane)) ?? openOvnk(this.plane);
    this.webhook = await openWebhook(this.api);
    for (const zone of nodes ? zones : []) {
      await this.api.apply(node(zone));
      await this.frr.pod(`${zone}1`);
    }
    if (complete) await Promise.all([...this.watched.values()].map((one) => one.start()));
  }

  async startServices(options: Partial<ServicesOptions> = {}): Promise<void> {
    this.services = await startServices({ plane: this.plane, ...options });
    await this.services.ready();
  }

  /** Installs the missing CRDs, and creates the Network. */
  async serveAll(): Promise<void> {
    await applyPlatformCrds(this.api);
    await this.api.apply(networkOperator);
    await Promise.all([...this.watched.values()].map((one) => one.start()));
  }

  async stop(): Promise<void> {
    for (const one of this.watched.values()) one.stop();
    await this.services?.stop();
    await this.frr?.stop();
    await this.ovnk?.stop();
    await this.webhook?.down();
    await this.plane.stop();
  }

  get(plural: Plural, name: string): Any {
    return this.watched.get(plural)?.objects.get(name);
  }

  names(plural: Plural): readonly string[] {
    const names = [...(this.watched.get(plural)?.objects.keys() ?? [])];
    return names.filter((name) => !name.startsWith('ovnk-generated-')).sort();
  }

  path = (plural: Plural, name: string): string =>
    `${within(this.#frrNamespace, collections[plural])}/${name}`;

  async create(object: ApiObject): Promise<ApiAnswer['body']> {
    return await this.api.apply(object);
  }

  async delete(plural: Plural, name: string): Promise<void> {
    await this.api.delete(this.path(plural, name));
  }

  condition(plural: Plural, name: string, type: string): Any {
    const conditions = this.get(plural, name)?.status?.conditions ?? [];
    return conditions.find((one: Any) => one.type === type);
  }

  phase = (plural: Plural, name: string): string => this.get(plural, name)?.status?.phase ?? '';

  until(what: string, isSo: () => boolean, withinMs = MAX_WAIT_MS): Promise<void> {
    const snapshot = (): string => this.snapshot();
    return untilChanged(this.watched.values(), what, isSo, { withinMs, snapshot });
  }

  untilPhase(plural: Plural, name: string, phase: string): Promise<void> {
    return this.until(`${plural}/${name} is ${phase}`, () => this.phase(plural, name) === phase);
  }

  /** How many writes each collection has seen, and the last sequence of each stream of the log. */
  async writeCounts(): Promise<WriteCounts> {
    const counts: Record<string, number> = {};
    for (const [plural, { history }] of this.watched) counts[plural] = history.length;
    for (const name of ['WATCHER', 'ASSIGNER', 'BGP', 'PUBLISHER'])
      counts[name] = (await stateOf(this.plane.natsUrl, `SLUICE_${name}`)).last;
    return counts;
  }

  /** Waits until nothing has been written for `ms`. Await the effect that you expect first. */
  untilIdle(ms = 1_000): Promise<WriteCounts> {
    return untilCountsRest(this, ms);
  }

  /** Asserts that nothing has been written since `before`, nor is for `ms`. */
  async assertIdle(before: WriteCounts, ms = 2_000): Promise<void> {
    await sleep(ms);
    assertSameCounts(await this.writeCounts(), before, this.snapshot());
  }

  /** What an error message shows. */
  snapshot(): string {
    const resources = (
      ['cudnbgpconfigs', 'cudnbgproutings', 'bgpcloudconfigurations', 'bgproutings'] as const
    ).flatMap((plural) =>
      this.names(plural).map(
        (name) => `\n${name}: ${JSON.stringify(this.get(plural, name).status ?? {})}`,
      ),
    );
    const objects = plurals.map((plural) => `\n${plural}: ${this.names(plural).join(' ')}`);
    const logs = this.services?.all.map(({ name, logTail }) => `\n${name}:\n${logTail(4)}`) ?? [];
    return [...resources, ...objects, ...logs].join('');
  }
}
