/** An administrator who edits the config of a routed network, and drains its routers. */
import { must } from '../../../core/assert.ts';
import type { JsonObject } from '../../../core/json.ts';
import { ADVERTISEMENTS, FRR_PODS, kinds, NODES, ROUTINGS } from '../../../core/kinds.ts';
import { mergePatch } from '../../../simulation/patch.ts';
import type { Draw } from '../draw.ts';
import { nodeTraits } from '../objects.ts';
import {
  acceptedAsns,
  frrPod,
  neighborsOf,
  podName,
  REGION,
  ROUTER_ASN,
  routingSpec,
  zoneOf,
} from '../routing/objects.ts';
import { configOf, configsOf } from '../routing/truth.ts';
import { remove } from '../routing/workload.ts';
import type { Simulation } from '../simulation.ts';
import { nodeIn } from '../workload.ts';
import { DRAIN_TAINT, type RolloutStep } from './steps.ts';

export const SUBNET = '10.150.0.0/16';
export const FOREIGN_ADVERTISEMENTS = 'of-another-team';

interface Zone {
  readonly name: string;
  readonly remoteASN: number;
  readonly neighbors: readonly string[];
}

/** What the config says. A cloud takes only the first two. */
export interface Settings {
  readonly localASN: number;
  readonly bfd: boolean;
  readonly connectSeconds: number;
  readonly zones: readonly Zone[];
}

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
  readonly routers: readonly string[];
  readonly drained = new Set<string>();
  readonly dead = new Set<string>();
  settings: Settings;
  /** Another RouteAdvertisements selects every FRRConfiguration. */
  isBlocking = false;
  readonly #state: Simulation;
  /** The correct settings that were applied, in order. */
  readonly #correct: Settings[];

  constructor(state: Simulation, routers: readonly string[]) {
    this.#state = state;
    this.routers = routers;
    const zones = [...new Set(routers.map(zoneOf))].map((name) => ({
      name,
      remoteASN: ROUTER_ASN,
      neighbors: state.draw.some(neighborsOf(name.slice(-1)), 1),
    }));
    this.settings = { localASN: 65_001, bfd: state.draw.chance(0.5), connectSeconds: 10, zones };
    this.#correct = [this.settings];
  }

  get isMistyped(): boolean {
    return this.settings !== this.#correct.at(-1);
  }

  fill(): void {
    const { server, draw } = this.#state;
    // The watcher would ask for each missing kind every few seconds.
    for (const { collection } of Object.values(kinds)) server.setServed(collection, true);
    server.setServed('/apis/apps/v1/deployments', true);
    const healthy = { drained: false, broken: false, ready: 'True', beat: 1 } as const;
    for (const name of this.routers)
      server.set(NODES, name, nodeIn(this.#state, name, { ...nodeTraits(draw), ...healthy }));
    this.#apply(this.settings);
    server.set(ROUTINGS, 'blue', { spec: routingSpec('blue', SUBNET) });
  }

  /** Returns a description; '' = there was nothing to do. */
  act(step: RolloutStep, draw: Draw): string {
    switch (step) {
      case 'correct edit':
        return this.#edit(draw);
      case 'mistyped edit':
        return this.#apply(mistyped(this.settings, this.#state.shape.routing !== 'named', draw));
      case 'edit undone':
        return this.#undo();
      case 'router drained':
        return this.#drain(draw.one(this.routers), draw.one(drains));
      case 'drain ended':
        return this.drained.size === 0 ? '' : this.#drain(draw.one([...this.drained]), undrain);
      case 'router dies':
        return this.#setAlive(draw.one(this.routers), false);
      case 'routers return':
        return [...this.dead].map((name) => this.#setAlive(name, true)).join();
      case 'foreign advertisements applied':
        return this.#advertise(draw.chance(0.7));
      case 'foreign advertisements mended':
        if (draw.chance(0.5)) return this.#advertise(false);
        this.isBlocking = false;
        return remove(this.#state.server, ADVERTISEMENTS, FOREIGN_ADVERTISEMENTS);
      case 'watcher silent':
        return this.#state.processes.pause('watcher', draw.between(20, 300) * 1_000);
    }
  }

  #edit(draw: Draw): string {
    const before = must(this.#correct.at(-1), 'correct settings');
    const everywhere = [
      { localASN: draw.one(acceptedAsns.filter((asn) => asn !== before.localASN)) },
      { bfd: !before.bfd },
    ];
    const zones = before.zones.map((zone) => ({
      ...zone,
      neighbors: draw.some(neighborsOf(zone.name.slice(-1)), 1),
    }));
    const named = [...everywhere, { connectSeconds: before.connectSeconds + 1 }, { zones }];
    const next = {
      ...before,
      ...draw.one(this.#state.shape.routing === 'named' ? named : everywhere),
    };
    this.#correct.push(next);
    return this.#apply(next);
  }

  #undo(): string {
    if (!this.isMistyped && this.#correct.length > 1) this.#correct.pop();
    return this.#apply(must(this.#correct.at(-1), 'correct settings'));
  }

  #apply(settings: Settings): string {
    const { server, shape } = this.#state;
    this.settings = settings;
    const spec = { routerNodeSelector: { bgp_router: 'true' }, ...specFor(this.#state, settings) };
    server.set(configsOf(shape), 'cluster', { ...configOf(this.#state), spec });
    return JSON.stringify(settings);
  }

  #drain(name: string, patch: JsonObject): string {
    if (patch === undrain) this.drained.delete(name);
    else this.drained.add(name);
    this.#patch(NODES, name, patch);
    return `${name} ${JSON.stringify(patch)}`;
  }

  /** The last reports of a dead node stay, and say Established. */
  #setAlive(name: string, isAlive: boolean): string {
    if (isAlive) this.dead.delete(name);
    else this.dead.add(name);
    const conditions = [{ type: 'Ready', status: isAlive ? 'True' : 'Unknown' }];
    this.#patch(NODES, name, { status: { conditions } });
    this.#patch(FRR_PODS, podName(name), frrPod(name, isAlive));
    return name;
  }

  #advertise(selectsAll: boolean): string {
    this.isBlocking = selectsAll;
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

  #patch(collection: string, name: string, patch: JsonObject): void {
    const { server } = this.#state;
    server.set(collection, name, mergePatch(server.get(collection, name), patch) as JsonObject);
  }
}

/** An ASN or the addresses are wrong, mostly in all zones. */
function mistyped(settings: Settings, isCloud: boolean, draw: Draw): Settings {
  if (isCloud || draw.chance(0.3)) return { ...settings, localASN: draw.one([65_100, 65_101]) };
  const wrong = draw.chance(0.7) ? settings.zones : draw.some(settings.zones, 1);
  const remoteASN = draw.one([64_521, 65_412, undefined]);
  const zones = settings.zones.map((zone) => {
    if (!wrong.includes(zone)) return zone;
    if (remoteASN !== undefined) return { ...zone, remoteASN };
    return { ...zone, neighbors: zone.neighbors.map((address) => address.replace('.9.', '.99.')) };
  });
  return { ...settings, zones };
}

function specFor({ external, shape }: Simulation, settings: Settings): JsonObject {
  const { localASN, bfd, connectSeconds, zones } = settings;
  const bgp = { localASN, livenessDetection: bfd ? 'bfd' : 'bgp-keepalive' };
  if (external?.other !== undefined) return { bgp, ...external.other.spec };
  if (shape.routing === 'aws')
    return { bgp, aws: { region: REGION, routeServerIDs: [external?.made.server.id] } };
  const availabilityZones = zones.map(({ name, neighbors, remoteASN }) => ({
    nodeSelector: { 'topology.kubernetes.io/zone': name },
    neighbors: neighbors.map((address) => ({ address, remoteASN })),
  }));
  return { bgp: { ...bgp, connectTime: `${connectSeconds}s`, availabilityZones } };
}
