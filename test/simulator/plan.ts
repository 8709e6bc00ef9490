/** The plan of one seed: the cluster, the faults, and the steps of users. */
import type { Beside } from '../../core/ways.ts';
import { draw, type Draw } from './draw.ts';
import {
  type TimedFault,
  timedFaults,
  constantShares,
  ETCD_RESTORE,
  NODE_LOSS,
  partitions,
  rates,
  refusals,
  MISTYPED_RAW,
  routingFaults,
  routingRates,
  type Share,
} from './faults.ts';
import { type RolloutStep, rolloutsOf } from './rollouts/steps.ts';
import { conflictingWritesOf, type Sequence, sequenceOf } from './routing/sequences.ts';
import { type RoutingStep, routingWorkload } from './routing/workload.ts';
import { sitesOf } from './sites/histories.ts';
import type { Fault, TwinFault } from './twins/faults.ts';
import type { Layout } from './twins/layout.ts';
import { twinsOf } from './twins/scenario.ts';
import type { Waits } from './routing/damping.ts';
import { type WorkloadStep, workloadSteps } from './workload.ts';

/** The cluster that a seed begins with. */
export interface Shape {
  readonly cloud: boolean;
  /** OpenStack's way: an address moves in one step. */
  readonly movesInPlace: boolean;
  readonly statusSubresource: boolean;
  readonly probing: 'off' | 'tcp' | 'grpc';
  /** frr-k8s reports only at its polls. */
  readonly ignoresInquiries?: boolean;
  readonly nodes: number;
  readonly egressIPs: number;
  readonly pageSize: number;
  /** By BGP: not at all, with neighbours that are named, or with those that a cloud offers. */
  readonly routing: 'none' | 'named' | 'aws' | 'azure' | 'gcp';
  /** Absent = the built-in controller does not run. */
  readonly beside?: Beside;
  /** The publisher reads the evidence for its way. That costs many steps. */
  readonly looks?: true;
  /** Nodes are drained and replaced, and this is what that controller does with selectors. */
  readonly drains?: 'obeyed' | 'ignored';
  /** Tenants claim addresses, and no other EgressIP exists. */
  readonly claims?: true;
  /** etcd is restored from a backup. */
  readonly restores?: true;
  /** These nodes route one network, while an administrator edits its config and drains them. */
  readonly routers?: readonly string[];
  /** That network is dual-stack, and each zone also has an IPv6 neighbor. */
  readonly hasIPv6?: boolean;
  /** They also route a Layer3 network. */
  readonly hasLayer3?: boolean;
  /** By address, the neighbors that refuse a router for a while after an error. */
  readonly waits?: Readonly<Record<string, Waits>>;
  /** Each process runs on a node, and the cluster has a twin without Sluice. */
  readonly twins?: Layout;
}

/** Something that happens at a certain time; the details follow from its own seed. */
export interface Step {
  readonly afterMs: number;
  readonly kind: TimedFault | WorkloadStep | RoutingStep | RolloutStep | TwinFault;
  readonly seed: number;
  /** A history of sites has drawn the details already, because its faults depend on each other. */
  readonly fault?: Fault;
}

export interface Plan {
  readonly seed: number;
  readonly shape: Shape;
  readonly shares: readonly Share[];
  readonly steps: readonly Step[];
  /** How long users and faults are at work. */
  readonly chaosMs: number;
}

/** From this seed on the cluster manager goes and comes: odd ones use pools, even ones `ask`. */
export const FIRST_RETURN_SEED = 400_000;

export const hasReturns = (seed: number): boolean =>
  seed >= FIRST_RETURN_SEED && seed < FIRST_PARTITION_SEED;

/** Half of those with pools have a webhook that fails, instead of the policy. */
export const hasWebhook = (seed: number): boolean => hasReturns(seed) && seed % 4 === 3;

/** From this seed until the next kind, racks are lost and replicas are cut from their peers. */
export const FIRST_PARTITION_SEED = 500_000;

export const hasPartitions = (seed: number): boolean =>
  seed >= FIRST_PARTITION_SEED && seed < FIRST_BESIDE_SEED;

/** From this seed on the built-in controller runs: even ones use assist, odd ones pools. */
export const FIRST_BESIDE_SEED = 1_000_000;

/** From this seed until the next kind, nodes are drained in assist; half of them have no faults. */
export const FIRST_DRAIN_SEED = 1_800_000;

/** From this seed on the peers are in another cloud: Azure in even ones, Google in odd ones. */
export const FIRST_CLOUD_SEED = 2_000_000;

/** From this seed on edits replace the peers in each cloud, and no one else ends sessions. */
export const FIRST_EDIT_SEED = 3_000_000;

/** From this seed on etcd is restored from a backup, and the kinds are listed in any order. */
export const FIRST_RESTORE_SEED: number = 3_500_000;

/** From this seed on tenants claim addresses: alone, on a cloud, and in assist. */
export const FIRST_CLAIM_SEED = 4_000_000;

/** From this seed on a routed network is edited and maintained, and the router's table judges. */
export const FIRST_ROLLOUT_SEED = 5_000_000;

/** From this seed on the traffic in assist is compared with that of a twin without Sluice. */
export const FIRST_TWIN_SEED = 6_000_000;

/** From this seed on the twins have a slow cloud. */
export const FIRST_CLOUD_TWIN_SEED = 6_500_000;

/** From this seed on the twins have sites, and their faults hit links, switches and uplinks. */
export const FIRST_SITES_SEED: number = 7_500_000;

/** On bare metal, with the platform's CRD, which has no status subresource. */
const besideOf = (seed: number): Partial<Shape> =>
  (hasReturns(seed) ? seed % 2 === 0 : seed < FIRST_BESIDE_SEED || seed >= FIRST_CLOUD_SEED)
    ? {}
    : { beside: seed % 2 === 0 ? 'assist' : 'pools', cloud: false, statusSubresource: false };

/** `keep` = which of the shares and steps remain, counted through; all without it. */
export function planOf(seed: number, keep?: ReadonlySet<number>): Plan {
  const random = draw(seed, 'plan');
  if (seed >= FIRST_SITES_SEED) return only(keep, sitesOf(seed));
  if (seed >= FIRST_TWIN_SEED)
    return only(keep, twinsOf(seed, random, seed >= FIRST_CLOUD_TWIN_SEED));
  const shape = { ...shapeOf(random), routing: 'none' as Shape['routing'], ...besideOf(seed) };
  if (seed >= FIRST_ROLLOUT_SEED) return only(keep, rolloutsOf(seed, shape, random));
  if (seed >= FIRST_CLAIM_SEED) return only(keep, claimsOf(seed, shape, random));
  if (seed >= FIRST_RESTORE_SEED) return only(keep, restoresOf(seed, shape, random));
  if (hasReturns(seed)) Object.assign(shape, { looks: true });
  if (hasPartitions(seed)) Object.assign(shape, { nodes: 5, egressIPs: 5, probing: 'grpc' });
  if (seed >= FIRST_DRAIN_SEED && seed < FIRST_CLOUD_SEED) {
    Object.assign(shape, { beside: 'assist', drains: seed % 2 === 0 ? 'obeyed' : 'ignored' });
    if (seed % 4 < 2) return { seed, shape, shares: [], steps: [], chaosMs: 20 * 60_000 };
  }
  const routing = draw(seed, 'routing');
  if (routing.chance(0.4) && shape.beside === undefined)
    shape.routing = shape.cloud ? 'aws' : 'named';
  if (seed >= FIRST_CLOUD_SEED)
    Object.assign(shape, { cloud: false, routing: seed % 2 === 0 ? 'azure' : 'gcp' });
  if (seed >= FIRST_EDIT_SEED) shape.routing = clouds[seed % clouds.length] ?? 'aws';
  if (shape.routing === 'aws') shape.movesInPlace = false;
  if (seed >= FIRST_EDIT_SEED) return only(keep, editsOf(seed, shape, random));
  const chaosMs = random.between(4, 20) * 60_000;
  const usualShares = sharesOf(random);
  const usualSteps = stepsOf(random, shape, chaosMs);
  const isAws = hasCloudPeers(shape);
  const isRouted = shape.routing !== 'none';
  const sequences: readonly Sequence[] = [
    ...(isRouted ? [sequenceOf(draw(seed, 'turns of events'), chaosMs)] : []),
    ...(isAws ? [conflictingWritesOf(draw(seed, 'meddling'), chaosMs)] : []),
  ];
  const more = isAws ? awsShares(routing) : [];
  const rest = isRouted ? routingSteps(routing, shape, chaosMs) : [];
  const shares = [
    ...usualShares,
    ...more,
    ...sequences.flatMap((sequence) => sequence.shares),
    ...constantShares,
  ];
  const refused = refusalsOf(draw(seed, 'refusals'), chaosMs);
  const steps = [
    ...usualSteps,
    ...refused,
    ...nodeLossesOf(draw(seed, 'node losses'), chaosMs),
    ...(hasPartitions(seed) ? partitionsOf(draw(seed, 'partitions'), chaosMs) : []),
    ...rest,
    ...(isRouted ? mistypedRawOf(draw(seed, 'raw lines'), chaosMs) : []),
    ...sequences.flatMap((sequence) => sequence.steps),
  ].sort(byTime);
  return only(keep, { seed, shape, shares, steps, chaosMs });
}

function only(keep: ReadonlySet<number> | undefined, plan: Plan): Plan {
  if (keep === undefined) return plan;
  const { shares, steps } = plan;
  return {
    ...plan,
    shares: shares.filter((_, index) => keep.has(index)),
    steps: steps.filter((_, index) => keep.has(shares.length + index)),
  };
}

const duringClaims: readonly Step['kind'][] = [
  ...([
    'process killed',
    'process paused',
    'rival process',
    'API server away',
    'log away',
  ] as const),
  ...(['history compacted', 'stream lost', 'all streams lost', 'log tail lost'] as const),
  ...refusals,
];

function claimsOf(seed: number, usual: Shape, draw: Draw): Plan {
  const assist = seed % 3 === 2 && ({ beside: 'assist', statusSubresource: false } as const);
  const shape: Shape = { ...usual, claims: true, probing: 'off', cloud: seed % 3 === 1, ...assist };
  const chaosMs = 35 * 60_000;
  const kinds = draw.some(duringClaims, 1);
  const steps = Array.from({ length: draw.between(0, 12) }, () =>
    stepOf(draw, draw.one(kinds), chaosMs),
  );
  return {
    seed,
    shape,
    shares: [...sharesOf(draw), ...constantShares],
    steps: steps.sort(byTime),
    chaosMs,
  };
}

const clouds = ['aws', 'azure', 'gcp'] as const;

/** Sluice's own faults, and those of the controllers that carry out its changes. */
const duringEdits: readonly Step['kind'][] = [
  ...(['process killed', 'process paused', 'rival process', 'API server away'] as const),
  ...(['log away', 'all streams lost', 'webhook away', 'OVN-Kubernetes asleep'] as const),
];

/** The edits begin when all sessions are up. Some come before the one before has ended. */
function editsOf(seed: number, shape: Shape, draw: Draw): Plan {
  const [calmMs, editsMs] = [12 * 60_000, 12 * 60_000];
  const late = (kind: Step['kind'], withinMs: number): Step => {
    const step = stepOf(draw, kind, withinMs);
    return { ...step, afterMs: calmMs + step.afterMs };
  };
  const steps = [
    stepOf(draw, 'config applied', 0),
    stepOf(draw, 'routing applied', 0),
    late('ASN changed', 0),
    ...Array.from({ length: draw.between(0, 2) }, () => late('config edited', editsMs)),
    ...Array.from({ length: draw.between(0, 6) }, () => late(draw.one(duringEdits), editsMs)),
  ].sort(byTime);
  const shares = [...sharesOf(draw), ...awsShares(draw), ...constantShares];
  const few = { nodes: draw.between(1, 4), egressIPs: 1, probing: 'off' } as const;
  if (draw.chance(0.7)) {
    const back = { ...late('routers Ready', 0), afterMs: calmMs + editsMs - 1 };
    steps.push(late('routers NotReady', 60_000), back);
    steps.sort(byTime);
  }
  return { seed, shape: { ...shape, ...few }, shares, steps, chaosMs: calmMs + editsMs };
}

const restoredShapes: readonly Partial<Shape>[] = [
  { routing: 'named', cloud: false },
  { routing: 'aws', cloud: true, movesInPlace: false },
  { routing: 'none', cloud: true },
  { routing: 'azure', cloud: false },
  { routing: 'none', cloud: false, statusSubresource: false, beside: 'assist' },
  { routing: 'gcp', cloud: false },
];

/** No machine is replaced, because a restore cannot bring one back. */
const undoneRoutingSteps: readonly Step['kind'][] = [
  ...(['config edited', 'config deleted', 'routing applied', 'routing deleted'] as const),
  ...(['routing replaced', 'every routing deleted', 'network held by pods'] as const),
];

function restoresOf(seed: number, usual: Shape, draw: Draw): Plan {
  const shape: Shape = {
    ...usual,
    ...restoredShapes[seed % restoredShapes.length],
    restores: true,
  };
  const [calmMs, chaosMs] = [3 * 60_000, 15 * 60_000];
  const some = (kinds: readonly Step['kind'][], most: number): readonly Step[] =>
    Array.from({ length: draw.between(1, most) }, () => {
      const step = stepOf(draw, draw.one(kinds), chaosMs - 2 * calmMs);
      return { ...step, afterMs: calmMs + step.afterMs };
    });
  const steps = [...some(workloadSteps, 12), ...some([ETCD_RESTORE], 2)];
  if (draw.chance(0.3)) steps.push(...some(['process killed', 'process paused'], 3));
  if (shape.routing !== 'none') {
    // No backup has a routing without a config, for whose network Sluice would keep the sessions.
    steps.push(stepOf(draw, 'config applied', 0));
    steps.push({ ...stepOf(draw, 'routing applied', 0), afterMs: 100 });
    steps.push(...some(undoneRoutingSteps, 8));
  }
  steps.push({ ...stepOf(draw, ETCD_RESTORE, 0), afterMs: chaosMs - calmMs });
  return { seed, shape, shares: constantShares, steps: steps.sort(byTime), chaosMs };
}

/** The faults that are named after AWS stand for every cloud. */
export const hasCloudPeers = ({ routing }: Shape): boolean =>
  routing !== 'none' && routing !== 'named';

function shapeOf(draw: Draw): Omit<Shape, 'routing' | 'movesInPlace'> & { movesInPlace: boolean } {
  const cloud = draw.chance(0.4);
  return {
    cloud,
    movesInPlace: draw.chance(0.3),
    statusSubresource: draw.chance(0.3),
    probing: draw.one(['off', 'tcp', 'grpc', 'grpc']),
    nodes: draw.between(2, 5),
    egressIPs: draw.between(1, 5),
    pageSize: draw.one([2, 3, 500]),
  };
}

/** From no faults at all to most of them. */
function sharesOf(draw: Draw): readonly Share[] {
  const kinds = Object.keys(rates) as (keyof typeof rates)[];
  const brutality = draw.one([0, 0.15, 0.3, 0.6]);
  return kinds
    .filter(() => draw.chance(brutality))
    .map((rate) => ({ rate, share: rates[rate] * (0.1 + 0.9 * draw.next()) }));
}

function stepsOf(draw: Draw, { cloud, beside }: Shape, chaosMs: number): readonly Step[] {
  const kinds = draw
    .some(timedFaults)
    .filter((kind) => cloud || !kind.startsWith('cloud'))
    .filter((kind) => beside === undefined || kind !== 'status subresource changes');
  const blowsMost = kinds.length === 0 ? 0 : draw.one([0, 4, 10, 20]);
  const steps: Step[] = [];
  for (let count = draw.between(4, 30); count > 0; count--)
    steps.push(stepOf(draw, draw.one(workloadSteps), chaosMs));
  for (let count = draw.between(0, blowsMost); count > 0; count--)
    steps.push(stepOf(draw, draw.one(kinds), chaosMs));
  return steps.sort(byTime);
}

function refusalsOf(draw: Draw, chaosMs: number): readonly Step[] {
  const many = draw.one([0, 0, 0, 1, 3]);
  return Array.from({ length: many }, () => stepOf(draw, draw.one(refusals), chaosMs));
}

function nodeLossesOf(draw: Draw, chaosMs: number): readonly Step[] {
  const many = draw.one([0, 0, 0, 0, 1, 2]);
  return Array.from({ length: many }, () => stepOf(draw, NODE_LOSS, chaosMs));
}

function partitionsOf(draw: Draw, chaosMs: number): readonly Step[] {
  const many = draw.between(3, 10);
  return Array.from({ length: many }, () => stepOf(draw, draw.one(partitions), chaosMs));
}

const byTime = (a: Step, b: Step): number => a.afterMs - b.afterMs;

function awsShares(draw: Draw): readonly Share[] {
  const brutality = draw.one([0, 0.3, 0.6]);
  return (Object.keys(routingRates) as (keyof typeof routingRates)[])
    .filter(() => draw.chance(brutality))
    .map((rate) => ({ rate, share: routingRates[rate] * (0.1 + 0.9 * draw.next()) }));
}

function routingSteps(draw: Draw, shape: Shape, chaosMs: number): readonly Step[] {
  const isAws = hasCloudPeers(shape);
  const kinds = draw.some(routingFaults).filter((kind) => isAws || !kind.startsWith('AWS'));
  const blowsMost = kinds.length === 0 ? 0 : draw.one([0, 3, 8]);
  const steps: Step[] = [];
  for (let count = draw.between(3, 14); count > 0; count--)
    steps.push(stepOf(draw, draw.one(routingWorkload), chaosMs));
  for (let count = draw.between(0, blowsMost); count > 0; count--)
    steps.push(stepOf(draw, draw.one(kinds), chaosMs));
  return steps;
}

const mistypedRawOf = (draw: Draw, chaosMs: number): readonly Step[] =>
  draw.chance(0.25) ? [stepOf(draw, MISTYPED_RAW, chaosMs)] : [];

/** Sometimes several steps happen at almost the same time. */
function stepOf(draw: Draw, kind: Step['kind'], chaosMs: number): Step {
  const grid = draw.chance(0.3) ? 60_000 : 1;
  const at = Math.floor((draw.next() * chaosMs) / grid) * grid;
  return { afterMs: at + draw.between(0, 40), kind, seed: draw.between(1, 2 ** 31 - 1) };
}

// How old the picture may be that a service acts upon, in the worst case of a plan's faults.

const words = [
  ...['paused', 'stalls', 'away', 'past', 'late', 'slow', 'jumps', 'rival', 'lost', 'cut', 'gone'],
  ...['cloud', 'not served', 'throttled', 'error', 'broken'],
];
const slow = new RegExp(words.join('|'));

/** Milliseconds. Whatever was true all that time is known to everybody. */
export const windowMs = (plan: Plan): number => {
  const kinds = [...plan.shares.map(({ rate }) => rate), ...plan.steps.map(({ kind }) => kind)];
  return kinds.some((kind) => slow.test(kind)) ? 300_000 : 60_000;
};
