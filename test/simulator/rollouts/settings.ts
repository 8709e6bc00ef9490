/** What the administrator writes into the config: correct edits of each field, and mistakes. */
import type { Draw } from '../draw.ts';
import {
  acceptedAsns,
  ipv6NeighborOf,
  MIN_HOLD_SECONDS,
  neighborsOf,
  REGION,
  ROUTER_ASN,
  zoneOf,
} from '../routing/objects.ts';
import type { Shape } from '../plan.ts';
import type { Simulation } from '../simulation.ts';

interface Zone {
  readonly name: string;
  readonly remoteASN: number;
  readonly neighbors: readonly string[];
  /** The ASN of the second neighbor, if it differs from that of the others. */
  readonly secondASN?: number;
}

export const neighborsIn = ({ neighbors, remoteASN, secondASN = remoteASN }: Zone) =>
  neighbors.map((address, index) => ({ address, remoteASN: index === 1 ? secondASN : remoteASN }));

/** The value of the label `bgp_router`. The nodes of the last pool get no session. */
export type Pool = 'true' | 'second' | 'firewalled';

export type RouteServer = 'first' | 'second' | 'without endpoints' | 'without propagation';

export interface Settings {
  readonly localASN: number;
  readonly bfd: boolean;
  readonly connectSeconds: number;
  readonly holdSeconds: number;
  readonly pool: Pool;
  /** Only without a cloud. */
  readonly zones: readonly Zone[];
  /** Only a config without a cloud names a Secret; '' = it names none. */
  readonly secret: string;
  /** Only on AWS. */
  readonly server: RouteServer;
  readonly region: string;
  /** Whether the fields that no session depends on differ from their defaults. */
  readonly hasOptions: boolean;
}

function zonesOf(shape: Shape, draw: Draw): readonly Zone[] {
  return [...new Set(shape.routers?.map(zoneOf))].map((name) => {
    const letter = name.slice(-1);
    const ipv6 = shape.hasIPv6 ? [ipv6NeighborOf(letter)] : [];
    const neighbors = [...draw.some(neighborsOf(letter), 1), ...ipv6];
    return { name, remoteASN: ROUTER_ASN, neighbors };
  });
}

export const firstSettings = (shape: Shape, draw: Draw): Settings => ({
  localASN: 65_001,
  bfd: draw.chance(0.5),
  connectSeconds: 10,
  holdSeconds: 180,
  pool: 'true',
  zones: zonesOf(shape, draw),
  secret: '',
  server: 'first',
  region: REGION,
  hasOptions: false,
});

export function edited(before: Settings, shape: Shape, draw: Draw): Settings {
  const other = <T>(values: readonly T[], now: T) =>
    draw.one(values.filter((value) => value !== now));
  const edits: Partial<Settings>[] = [
    { localASN: other(acceptedAsns, before.localASN) },
    { bfd: !before.bfd },
    { connectSeconds: before.connectSeconds + 1 },
    { holdSeconds: other([MIN_HOLD_SECONDS, 30, 180], before.holdSeconds) },
    { pool: other<Pool>(['true', 'second'], before.pool) },
  ];
  if (shape.routing === 'named')
    edits.push(
      { zones: zonesOf(shape, draw) },
      { secret: other(['', 'bgp-1', 'bgp-2'], before.secret) },
    );
  if (shape.routing === 'aws')
    edits.push({ server: other<RouteServer>(['first', 'second'], before.server) });
  return { ...before, hasOptions: draw.chance(0.3), ...draw.one(edits) };
}

export function mistyped(before: Settings, { routing }: Shape, draw: Draw): Settings {
  if (routing === 'named' && draw.chance(0.5))
    return { ...before, zones: mistypedZones(before.zones, draw) };
  const mistakes: Partial<Settings>[] = [
    { localASN: draw.one([65_100, 65_101]) },
    // The neighbors refuse the first value, and Sluice the second.
    { holdSeconds: draw.one([3, 3, 1]) },
    { pool: 'firewalled' },
  ];
  if (routing === 'named') mistakes.push({ secret: draw.one(['missing', 'wrong']) });
  if (routing === 'aws')
    mistakes.push(draw.chance(0.7) ? { server: 'without endpoints' } : { region: 'us-east-2' }, {
      server: 'without propagation',
    });
  return { ...before, ...draw.one(mistakes) };
}

/** An ASN or the addresses are wrong, of all neighbors or the second, mostly in all zones. */
function mistypedZones(zones: readonly Zone[], draw: Draw): readonly Zone[] {
  const wrong = draw.chance(0.7) ? zones : draw.some(zones, 1);
  const remoteASN = draw.one([64_521, 65_412, undefined]);
  const [right, typo] =
    draw.chance(0.5) && zones[0]?.neighbors.some((address) => address.includes(':'))
      ? ['fd09', 'fd08']
      : ['.9.', '.99.'];
  const sparesFirst = draw.chance(0.6);
  return zones.map((zone) => {
    if (!wrong.includes(zone)) return zone;
    const [, second] = zone.neighbors;
    if (sparesFirst && second !== undefined)
      return remoteASN === undefined
        ? { ...zone, neighbors: zone.neighbors.with(1, second.replace(right, typo)) }
        : { ...zone, secondASN: remoteASN };
    if (remoteASN !== undefined) return { ...zone, remoteASN };
    return { ...zone, neighbors: zone.neighbors.map((address) => address.replace(right, typo)) };
  });
}

/** The annotations and the spec of the config. */
export function configFor({ external, shape }: Simulation, settings: Settings, serverID: string) {
  const { localASN, bfd, zones, region, hasOptions } = settings;
  const routerNodeSelector = { bgp_router: settings.pool };
  const sessions = { localASN, livenessDetection: bfd ? 'bfd' : 'bgp-keepalive' };
  const connectTime = `${settings.connectSeconds}s`;
  const holdTime = `${settings.holdSeconds}s`;
  if (external?.other !== undefined) {
    const forwarding = hasOptions && { forwardingNodeSelector: {} };
    return {
      annotations: { 'sluice.dev/connect-time': connectTime, 'sluice.dev/hold-time': holdTime },
      spec: { routerNodeSelector, bgp: sessions, ...external.other.spec, ...forwarding },
    };
  }
  const bgp = { ...sessions, connectTime, holdTime };
  const common = {
    routerNodeSelector,
    ...(hasOptions && { allowedSubnets: ['10.0.0.0/8', 'fd00::/8'] }),
  };
  if (shape.routing === 'aws') {
    const options = hasOptions && { adoptionPolicy: 'Never', sourceDestCheckScope: 'AllNodes' };
    const aws = {
      region,
      routeServerIDs: [serverID],
      restoreSourceDestCheck: !hasOptions,
      ...options,
    };
    return { annotations: {}, spec: { ...common, bgp, aws } };
  }
  const availabilityZones = zones.map((zone) => ({
    nodeSelector: { 'topology.kubernetes.io/zone': zone.name },
    neighbors: neighborsIn(zone),
  }));
  const annotations =
    settings.secret === '' ? {} : { 'sluice.dev/password-secret': settings.secret };
  return { annotations, spec: { ...common, bgp: { ...bgp, availabilityZones } } };
}
