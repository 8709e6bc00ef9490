/** The plan of a seed in which a routed network is edited and maintained. */
import { type Draw, draw as drawFor } from '../draw.ts';
import { constantShares, MAX_MISTYPED_MS, MISTYPED_RAW } from '../faults.ts';
import { nodeNames } from '../objects.ts';
import type { Plan, Shape, Step } from '../plan.ts';
import { BIRD, OPENBGPD, type Waits } from '../routing/damping.ts';
import { ipv6NeighborOf, neighborsOf, zoneLetters, zoneOf } from '../routing/objects.ts';
import { SLOW_RELOAD_MS } from './delays.ts';
import { BOOT_MS, HIDDEN_AFTER_MS } from './fleet.ts';

export const DRAIN_TAINT = 'example.com/maintenance';

const rolloutSteps = [
  'correct edit',
  'mistyped edit',
  'edit undone',
  'router drained',
  'drain ended',
  'router dies',
  'routers return',
  'router reboots',
  'router drops out',
  'routers hidden',
  'router added',
  'old router deleted',
  'sessions cut',
  'sessions restored',
  'other cluster grows',
  'foreign advertisements applied',
  'foreign advertisements mended',
  'watcher silent',
] as const;

export type RolloutStep = (typeof rolloutSteps)[number];

export const isRolloutStep = (kind: string): kind is RolloutStep =>
  rolloutSteps.some((step) => step === kind);

/** The faults of these seeds, and for how long each may keep Sluice from its work. */
export const outagesMs: ReadonlyMap<Step['kind'], number> = new Map([
  ['process killed', 15_000],
  ['process terminated', 20_000],
  ['all streams lost', 30_000],
  ['stream lost', 30_000],
  ['process paused', 135_000],
  ['watcher silent', 315_000],
  ['OVN-Kubernetes asleep', 120_000],
  [MISTYPED_RAW, MAX_MISTYPED_MS + SLOW_RELOAD_MS],
]);

/** For how long a working router may look dead. */
export const silencesMs: ReadonlyMap<Step['kind'], number> = new Map([
  ['router drops out', 20_000],
  ['routers hidden', HIDDEN_AFTER_MS],
]);

const usualOutages = [...outagesMs.keys()].filter((kind) => kind !== MISTYPED_RAW);

/** The network has all its routes by then, and frr-k8s has reported the sessions. */
const START_MS = { named: 200_000, aws: 420_000, azure: 600_000, gcp: 420_000 } as const;

/** One seed in eight is in a cloud, where it takes several times as long. */
function routingOf(seed: number): keyof typeof START_MS {
  return (['aws', 'azure', 'gcp'] as const)[seed % 24] ?? 'named';
}

/** There are one to three zones, with one or two routers each. */
function routersOf(draw: Draw): readonly string[] {
  const letters: readonly string[] = zoneLetters.slice(0, draw.one([1, 2, 2, 2, 3]));
  return nodeNames
    .filter((name) => letters.includes(zoneOf(name).slice(-1)))
    .filter((_, index) => index < letters.length || draw.chance(0.4));
}

/** Each neighbor is BIRD, OpenBGPD or FRR. */
function waitsOf(draw: Draw): Readonly<Record<string, Waits>> {
  const addresses = zoneLetters.flatMap((one) => [...neighborsOf(one), ipv6NeighborOf(one)]);
  const drawn = addresses.map((address) => [address, draw.one([BIRD, BIRD, OPENBGPD, undefined])]);
  return Object.fromEntries(drawn.filter(([, waits]) => waits !== undefined));
}

/** Steps come in the same moment, within a reload, within a poll, and after everything. */
const pauseMs = (draw: Draw): number =>
  draw.between(0, draw.one([2_000, 20_000, 120_000, 400_000]));

/** The line comes before the first routes, or shortly before one of the steps. */
function mistypedRawBefore(steps: readonly Step[], draw: Draw): readonly Step[] {
  if (!draw.chance(0.2)) return [];
  const nextMs = draw.one([0, ...steps.map(({ afterMs }) => afterMs)]);
  const afterMs = Math.max(0, nextMs - draw.between(0, 60_000));
  return [{ kind: MISTYPED_RAW, afterMs, seed: draw.between(1, 2 ** 31 - 1) }];
}

/** Missed probes come shortly before a step, or while its effects last. */
function missedProbesAround(steps: readonly Step[], startMs: number, draw: Draw): readonly Step[] {
  const dropouts = Array.from(
    { length: draw.one([0, 0, 1, 3]) },
    () => 'router drops out' as const,
  );
  const hiding = draw.chance(0.25) ? (['routers hidden'] as const) : [];
  return [...dropouts, ...hiding].map((kind) => {
    const nearMs = draw.one(steps).afterMs + draw.one([-1, 1]) * pauseMs(draw);
    return { kind, afterMs: Math.max(startMs, nearMs), seed: draw.between(1, 2 ** 31 - 1) };
  });
}

/** A mistyped edit that is not undone stops at a router after about four minutes. */
function dropoutAtStop(steps: readonly Step[], draw: Draw): readonly Step[] {
  const last = steps.findLast(({ kind }) => kind.includes('edit'));
  if (last?.kind !== 'mistyped edit' || !draw.chance(0.7)) return [];
  const afterMs = last.afterMs + draw.between(280_000, 400_000);
  return [{ kind: 'router drops out', afterMs, seed: draw.between(1, 2 ** 31 - 1) }];
}

export function rolloutsOf(seed: number, usual: Shape, draw: Draw): Plan {
  const routing = routingOf(seed);
  const steps: Step[] = [];
  const add = (kind: Step['kind'], fromMs: number): number => {
    const afterMs = fromMs + pauseMs(draw);
    steps.push({ kind, afterMs, seed: draw.between(1, 2 ** 31 - 1) });
    return afterMs;
  };
  let atMs: number = START_MS[routing];
  const anyMs = (): number => draw.one([START_MS[routing], ...steps.map(({ afterMs }) => afterMs)]);
  for (let edits = draw.one([0, 1, 1, 2, 3]); edits > 0; edits--) {
    const isMistyped = draw.chance(0.5);
    atMs = add(isMistyped ? 'mistyped edit' : 'correct edit', atMs);
    if (draw.chance(isMistyped ? 0.7 : 0.2)) atMs = add('edit undone', atMs);
  }
  for (let drains = steps.length === 0 ? 3 : draw.one([0, 0, 1, 3]); drains > 0; drains--) {
    const drainedMs = add('router drained', anyMs());
    if (draw.chance(0.7)) add('drain ended', drainedMs);
  }
  if (draw.chance(0.25)) {
    const appliedMs = add('foreign advertisements applied', draw.one([0, anyMs()]));
    if (draw.chance(0.5)) add('foreign advertisements mended', Math.max(atMs, appliedMs));
  }
  if (draw.chance(0.15)) add('routers return', Math.max(atMs, add('router dies', anyMs())));
  if (draw.chance(0.2)) add('router reboots', anyMs());
  if (draw.chance(0.25)) {
    const addedMs = add('router added', anyMs());
    if (draw.chance(0.6)) add('old router deleted', addedMs + BOOT_MS);
  }
  if (draw.chance(0.15)) add('sessions restored', add('sessions cut', anyMs()) + 300_000);
  if (routing === 'aws' && draw.chance(0.15)) add('other cluster grows', anyMs());
  for (let faults = draw.one([0, 0, 1, 3]); faults > 0; faults--)
    add(draw.one(usualOutages), anyMs());
  steps.push(...mistypedRawBefore(steps, drawFor(seed, 'raw lines')));
  steps.push(...missedProbesAround(steps, START_MS[routing], drawFor(seed, 'missed probes')));
  steps.push(...dropoutAtStop(steps, drawFor(seed, 'dropout at a stop')));
  steps.sort((a, b) => a.afterMs - b.afterMs);
  const routers = routersOf(draw);
  const shape: Shape = {
    ...usual,
    routing,
    routers,
    cloud: false,
    pageSize: 500,
    // The chart has probes on, although they are most of the work of a seed.
    probing: draw.chance(0.7) ? 'grpc' : 'off',
    ignoresInquiries: seed % 5 === 4,
    hasIPv6: routing === 'named' && draw.chance(0.25),
    hasLayer3: draw.chance(0.25),
    // This is every second dozen of the seeds, none of which is in a cloud.
    waits: seed % 24 >= 12 ? waitsOf(draw) : {},
  };
  const ends = steps.map(({ kind, afterMs }) => afterMs + (silencesMs.get(kind) ?? 0));
  const chaosMs = Math.max(0, ...ends) + 1;
  return { seed, shape, steps, chaosMs, shares: constantShares };
}
