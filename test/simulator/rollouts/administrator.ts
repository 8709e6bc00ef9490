/** An administrator who edits the config of a routed network, and drains its routers. */
import { NETWORK_REF, TURN_PREFIX } from '../../../core/annotations.ts';
import { must } from '../../../core/assert.ts';
import type { JsonObject } from '../../../core/json.ts';
import {
  ADVERTISEMENTS,
  BGP_ROUTINGS,
  CUDNS,
  FRR_CONFIGURATIONS,
  kinds,
  ROUTINGS,
} from '../../../core/kinds.ts';
import type { Draw } from '../draw.ts';
import { ipv6NeighborOf, zoneLetters, zoneOf } from '../routing/objects.ts';
import type { ExternalSystems } from '../routing/systems.ts';
import { configOf, configsOf, metaOf } from '../routing/truth.ts';
import { remove } from '../routing/workload.ts';
import type { Simulation } from '../simulation.ts';
import { Fleet } from './fleet.ts';
import {
  configFor,
  edited,
  firstSettings,
  mistyped,
  type RouteServer,
  type Settings,
} from './settings.ts';
import { DRAIN_TAINT, type RolloutStep } from './steps.ts';

export const SUBNET = '10.150.0.0/16';
export const IPV6_SUBNET = 'fd50::/64';
export const LAYER3_NETWORK = 'green';
export const FOREIGN_ADVERTISEMENTS = 'of-another-team';

const drains: readonly JsonObject[] = [
  { metadata: { annotations: { 'sluice.dev/drain': 'true' } } },
  { spec: { unschedulable: true } },
  { spec: { taints: [{ key: DRAIN_TAINT, effect: 'NoSchedule' }] } },
];

const undrain: JsonObject = {
  metadata: { annotations: { 'sluice.dev/drain': null } },
  spec: { unschedulable: null, taints: null },
};

export class Administrator {
  readonly fleet: Fleet;
  readonly drained = new Set<string>();
  settings: Settings;
  /** All settings that were applied. */
  readonly history: Settings[] = [];
  /** The node or the neighbors whose sessions a firewall has cut. */
  cut: readonly string[] = [];
  readonly #state: Simulation;
  readonly #external: ExternalSystems;
  readonly #serverIDs = new Map<RouteServer, string>();
  /** The correct settings that were applied, in order. */
  readonly #correct: Settings[];

  constructor(state: Simulation) {
    this.#state = state;
    this.#external = must(state.external, 'the systems around BGP');
    this.#serverIDs.set('first', this.#external.made.server.id);
    this.fleet = new Fleet(state);
    this.settings = firstSettings(state.shape, state.draw);
    this.#correct = [this.settings];
  }

  /** The nodes that the config selects. */
  get routers(): readonly string[] {
    return this.fleet.nodesIn(this.settings.pool);
  }

  get dead(): ReadonlySet<string> {
    return this.fleet.dead;
  }

  get isMistyped(): boolean {
    return this.settings !== this.#correct.at(-1);
  }

  /** The zones that the administrator means, whatever a typo says. */
  get intendedZones(): Settings['zones'] {
    return must(this.#correct.at(-1), 'correct settings').zones;
  }

  get intendedNeighbors(): readonly string[] {
    return this.intendedZones.flatMap((zone) => zone.neighbors);
  }

  get serverID(): string {
    return must(this.#serverIDs.get(this.settings.server), 'the Route Server');
  }

  fill(): void {
    const { server, shape } = this.#state;
    // The watcher would ask for each missing kind every few seconds.
    for (const { collection } of Object.values(kinds)) server.setServed(collection, true);
    server.setServed('/apis/apps/v1/deployments', true);
    for (const name of shape.routers ?? []) this.fleet.create(name, 'true');
    this.apply(this.settings);
    const subnets = shape.hasIPv6 ? [SUBNET, IPV6_SUBNET] : [SUBNET];
    server.set(ROUTINGS, 'blue', { spec: { network: { name: 'blue', subnets } } });
    if (shape.hasLayer3) this.#routeLayer3();
  }

  #routeLayer3(): void {
    const { server } = this.#state;
    const name = LAYER3_NETWORK;
    const layer3 = { role: 'Primary', subnets: [{ cidr: '10.160.0.0/16' }] };
    const namespaceSelector = { matchLabels: { 'cluster-udn': name } };
    server.set(CUDNS, name, {
      spec: { namespaceSelector, network: { topology: 'Layer3', layer3 } },
    });
    const labels = { [NETWORK_REF]: server.get(CUDNS, name)?.metadata.uid };
    this.fleet.patch(name, { metadata: { labels } }, CUDNS);
    const networkRef = { kind: 'ClusterUserDefinedNetwork', name };
    server.set(BGP_ROUTINGS, name, { spec: { networkRef } });
  }

  /** Returns a description; '' = there was nothing to do. */
  act(step: RolloutStep, draw: Draw): string {
    const { fleet, routers } = this;
    switch (step) {
      case 'correct edit':
        return this.#edit(draw);
      case 'mistyped edit':
        return this.apply(mistyped(this.settings, this.#state.shape, draw));
      case 'edit undone':
        return this.#undo();
      case 'router drained':
        return this.#drain(draw.one(routers), draw.one(drains));
      case 'drain ended':
        return this.drained.size === 0 ? '' : this.#drain(draw.one([...this.drained]), undrain);
      case 'router dies':
        return fleet.powerOff(draw.one(routers));
      case 'routers return':
        return [...this.dead].map((name) => fleet.powerOn(name)).join();
      case 'router reboots':
        return fleet.reboot(draw.one([...routers, ...this.drained]), draw.between(20_000, 120_000));
      case 'router drops out':
        return fleet.dropOut(draw.one(this.#mostExposed), draw.between(2_000, 20_000));
      case 'routers hidden':
        return this.#hide(draw);
      case 'router added':
        return fleet.boot(zoneOf(draw.one(routers)), this.settings.pool);
      case 'old router deleted':
        return this.#deleteOldRouter();
      case 'sessions cut':
        return this.#cut(
          this.#state.shape.hasIPv6 ? zoneLetters.map(ipv6NeighborOf) : [draw.one(routers)],
        );
      case 'sessions restored':
        return this.#cut([]);
      case 'other cluster grows':
        return this.#crowd();
      case 'foreign advertisements applied':
        return this.#advertise(draw.chance(0.7));
      case 'foreign advertisements mended':
        if (draw.chance(0.5)) return this.#advertise(false);
        return remove(this.#state.server, ADVERTISEMENTS, FOREIGN_ADVERTISEMENTS);
      case 'watcher silent':
        return this.#state.processes.pause('watcher', draw.between(20, 300) * 1_000);
    }
  }

  #edit(draw: Draw): string {
    const before = must(this.#correct.at(-1), 'correct settings');
    const next = edited(before, this.#state.shape, draw);
    this.#correct.push(next);
    return this.apply(next);
  }

  #undo(): string {
    if (!this.isMistyped && this.#correct.length > 1) this.#correct.pop();
    return this.apply(must(this.#correct.at(-1), 'correct settings'));
  }

  apply(settings: Settings): string {
    const { server, shape } = this.#state;
    if (settings.pool !== this.settings.pool) this.#preparePool(settings);
    if (!this.#serverIDs.has(settings.server)) this.#createServer(settings.server);
    this.settings = settings;
    this.history.push(settings);
    const { annotations, spec } = configFor(this.#state, settings, this.serverID);
    const known = configOf(this.#state);
    const metadata = { ...known?.metadata, annotations };
    server.set(configsOf(shape), 'cluster', { ...known, metadata, spec });
    return JSON.stringify({ ...settings, zones: shape.routing === 'named' ? settings.zones : [] });
  }

  #preparePool({ pool, zones }: Settings): void {
    const { fleet } = this;
    if (fleet.nodesIn(pool).length === 0) for (const { name } of zones) fleet.add(name, pool);
    for (const name of fleet.nodesIn(pool)) fleet.startedMs.set(name, this.#state.scheduler.nowMs);
  }

  #createServer(name: RouteServer): void {
    const { region, made } = this.#external;
    const { id } = region.routeServer(name === 'without propagation' ? { propagations: {} } : {});
    this.#serverIDs.set(name, id);
    if (name === 'without endpoints') return;
    for (const { subnetId } of made.endpoints) region.endpoint(id, subnetId);
  }

  /** A missed probe matters most at the router that tries a mistake. */
  get #mostExposed(): readonly string[] {
    const objects = this.#state.server.list(FRR_CONFIGURATIONS);
    const labels = new Set(objects.flatMap((one) => Object.keys(metaOf(one).labels ?? {})));
    const inTurn = this.routers.filter((node) => labels.has(`${TURN_PREFIX}${node}`));
    return inTurn.length > 0 && this.isMistyped ? inTurn : this.routers;
  }

  /** The rule hides one router, or its whole rack. */
  #hide(draw: Draw): string {
    const chosen = draw.one(this.routers);
    const rack = this.routers.filter((node) => zoneOf(node) === zoneOf(chosen));
    return this.fleet.hide(draw.chance(0.5) ? rack : [chosen]);
  }

  /** This ends a replacement: the zone has a second router. */
  #deleteOldRouter(): string {
    const zones = Map.groupBy(this.routers, zoneOf).values();
    const [oldest] = zones.find(({ length }) => length > 1) ?? [];
    if (oldest === undefined) return '';
    this.drained.delete(oldest);
    return this.fleet.delete(oldest);
  }

  #cut(ends: readonly string[]): string {
    const { silentPeers } = this.#external;
    this.cut = ends;
    silentPeers.clear();
    for (const end of ends) silentPeers.add(end);
    this.#external.stir();
    return `cut are: ${ends.join()}`;
  }

  #crowd(): string {
    const { region, made } = this.#external;
    const tags = { 'managed-by': 'cudn-bgp-routing-operator/another' };
    for (const { id, address } of made.endpoints.slice(0, 2 * this.settings.zones.length))
      for (let host = 200; host < 220; host++)
        region.peer(id, address.replace(/\d+$/, String(host)), { tags });
    return '20 peers on each endpoint';
  }

  #drain(name: string, patch: JsonObject): string {
    if (patch === undrain) this.drained.delete(name);
    else this.drained.add(name);
    this.fleet.patch(name, patch);
    return `${name} ${JSON.stringify(patch)}`;
  }

  #advertise(selectsAll: boolean): string {
    const selector = selectsAll ? {} : { matchLabels: { 'sluice.dev/advertised': 'true' } };
    const spec = {
      advertisements: ['PodNetwork'],
      networkSelectors: [{ networkSelectionType: 'DefaultNetwork' }],
      nodeSelector: {},
      frrConfigurationSelector: selector,
    };
    const { server } = this.#state;
    const known = server.get(ADVERTISEMENTS, FOREIGN_ADVERTISEMENTS);
    server.set(ADVERTISEMENTS, FOREIGN_ADVERTISEMENTS, { ...known, spec });
    return JSON.stringify(selector);
  }
}
