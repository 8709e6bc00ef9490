/** What happens to a cluster with sites, by class of history. */
import { type Draw, draw } from '../draw.ts';
import type { Plan } from '../plan.ts';
import { apiTroubles, type Fault, type TwinFault } from '../twins/faults.ts';
import { type Layout, type Machine, namesOf } from '../twins/layout.ts';
import { hasNodePools, withNodePools } from '../twins/pools.ts';
import { CALM_MS, twinPlan } from '../twins/scenario.ts';
import { layoutOf, shuffled } from './layouts.ts';

/** The manager has its verdict by then. A cloud adds the time of its calls. */
const AFTERMATH_MS: number = 20_000;

/** In this share of the histories of each class, the API server has trouble too. */
const TROUBLED_SHARE: number = 1 / 3;

/** Each method that takes a time returns when its faults are over. */
class History {
  readonly faults: Fault[] = [];
  readonly random: Draw;
  layout: Layout;

  constructor(random: Draw) {
    this.random = random;
    this.layout = layoutOf(random);
  }

  add(kind: TwinFault, node: string, fromMs: number, ms: number): number {
    this.faults.push({ kind, node, fromMs, toMs: fromMs + ms });
    return fromMs + ms;
  }

  egressNode(): string {
    return this.random.one(namesOf(this.layout.machines, 'egress'));
  }

  /** The members of a site with an egress node, and without the majority of the control plane. */
  site(): readonly Machine[] {
    const sites = Map.groupBy(this.layout.machines, ({ site }) => site).values();
    const mayFail = (site: readonly Machine[]): boolean =>
      namesOf(site, 'egress').length > 0 && namesOf(site, 'control').length < 2;
    return this.random.one(sites.filter(mayFail).toArray());
  }

  /** Each node leaves and returns up to `skewMs` after the first. */
  together(kind: TwinFault, nodes: Names, atMs: number, ms: number, skewMs: number): number {
    const controlPlane = namesOf(this.layout.machines, 'control');
    const leavingMs = this.random.one([10, 10, skewMs]);
    for (const { name } of nodes) {
      const lateMs = this.random.between(0, leavingMs);
      const lengthMs = Math.max(100, ms - lateMs + this.random.between(0, skewMs));
      // An API server that outlasted its site's uplink would make that look like a firewall.
      if (kind === 'uplink is down' && controlPlane.includes(name))
        this.add(kind, name, atMs, ms + skewMs);
      else if (kind === 'node dies') this.reboot(name, atMs + lateMs, lengthMs);
      else this.add(kind, name, atMs + lateMs, lengthMs);
    }
    return atMs + ms + skewMs;
  }

  /** One to three outages of 0.5 to 8 s, each with a pause after it. */
  blink(kind: TwinFault, nodes: Names, atMs: number): number {
    const { random } = this;
    const skewMs = nodes.length === 1 ? 0 : random.one([20, 300, 2_000]);
    for (let count = random.one([1, 1, 2, 3]); count > 0; count--) {
      atMs = this.together(kind, nodes, atMs, random.between(500, 8_000), skewMs);
      atMs += random.between(500, random.one([5_000, 20_000]));
    }
    return atMs;
  }

  reboot(node: string, atMs: number, offMs: number): number {
    const bootMs = this.random.between(5_000, 20_000);
    return this.add('node boots', node, this.add('node dies', node, atMs, offMs), bootMs);
  }

  /** One to three times, for a moment or for seconds, around the beginning or end of a fault. */
  troubleApiServer(): void {
    const { random } = this;
    const times = this.faults.flatMap(({ fromMs, toMs }) => [fromMs, toMs]);
    const moments = times.filter((ms) => ms > CALM_MS && ms < Infinity);
    for (let count = random.between(1, 3); count > 0; count--) {
      const fromMs = Math.max(CALM_MS, random.one(moments) + random.between(-1_000, 1_500));
      const ms = random.between(100, random.one([500, 3_000, 8_000]));
      this.add(`API server ${random.one(apiTroubles)}`, '', fromMs, ms);
    }
  }

  /** The new node is like the model, but no part of the control plane. */
  join(model: Machine, atMs: number): number {
    const { machines } = this.layout;
    const host = machines.length + 1;
    const name = `new-${host}`;
    const roles = model.roles.filter((role) => role !== 'control');
    this.layout = { ...this.layout, machines: [...machines, { ...model, name, host, roles }] };
    this.add('node does not exist', name, 0, atMs);
    return this.add('node joins', name, atMs, this.random.between(3_000, 40_000));
  }
}

type Names = readonly { readonly name: string }[];
type Plot = (history: History, atMs: number) => unknown;

const singlePlots: Readonly<Record<string, Plot>> = {
  'a node dies': (it, atMs) => it.reboot(it.egressNode(), atMs, it.random.between(20_000, 70_000)),
  'a dead node is replaced': (it, atMs) => {
    const { random, layout } = it;
    const dead = random.one(layout.machines.filter(({ roles }) => roles.includes('egress')));
    it.add('node dies', dead.name, atMs, Infinity);
    it.add('node does not exist', dead.name, atMs + random.between(2_000, 40_000), Infinity);
    it.join(dead, atMs + random.between(1_000, 40_000));
  },
  'a node joins during a fault': (it, atMs) => {
    const { random, layout } = it;
    const node = it.egressNode();
    it.join(random.one(layout.machines.filter(({ roles }) => !roles.includes('windows'))), atMs);
    const ms = random.one([random.between(500, 8_000), 40_000]);
    it.add('link is down', node, atMs + random.between(-3_000, 20_000), ms);
  },
  'a link blinks': (it, atMs) => it.blink('link is down', [{ name: it.egressNode() }], atMs),
  'a link blinks, then fails': (it, atMs) => {
    const name = it.egressNode();
    it.add('link is down', name, it.blink('link is down', [{ name }], atMs), 30_000);
  },
  'a switch blinks': (it, atMs) => it.blink('link is down', it.site(), atMs),
  'an uplink blinks': (it, atMs) => it.blink('uplink is down', it.site(), atMs),
  'a site fails': (it, atMs) => {
    const [kind, skewMs] = it.random.one([
      ['uplink is down', 300],
      ['link is down', 5_000],
      ['node dies', 10_000],
    ] as const);
    it.together(kind, it.site(), atMs, it.random.between(12_000, 100_000), skewMs);
  },
};

export const SLUICE_CUT_OFF: string = "Sluice's site is cut off";

const plots: Readonly<Record<string, Plot>> = {
  ...singlePlots,
  [SLUICE_CUT_OFF]: (it, atMs) => {
    const { random, layout } = it;
    const site = it.site();
    const linux = site.filter(({ roles }) => !roles.includes('windows'));
    const inside = shuffled(random, linux).map(({ name }) => name);
    const outside = namesOf(layout.machines, 'control').filter((name) => !inside.includes(name));
    const [count, size] = random.one([
      [1, 1],
      [1, 3],
      [2, 3],
    ] as const);
    it.layout = { ...layout, sluiceNodes: [...inside.slice(0, count), ...outside].slice(0, size) };
    if (random.chance(0.7)) it.blink('uplink is down', site, atMs);
    else it.together('uplink is down', site, atMs, random.between(8_000, 40_000), 300);
  },
  'a rolling reboot': (it, atMs) => {
    const { random, layout } = it;
    for (const node of shuffled(random, namesOf(layout.machines, 'egress')).slice(0, 3)) {
      const offMs = it.add('agent stops', node, atMs + 10_000, random.between(500, 8_000));
      const upMs = it.reboot(node, offMs, random.between(15_000, 60_000));
      atMs = it.add('node is cordoned', node, atMs, upMs - atMs + 2_000);
      atMs += random.between(500, 5_000);
    }
  },
  'two faults overlap': (it, atMs) => {
    for (const lateMs of [0, it.random.between(0, 15_000)])
      it.random.one(Object.values(singlePlots))(it, atMs + lateMs);
  },
};

export const classes: readonly string[] = Object.keys(plots);

export const classOf = (seed: number): string => classes[seed % classes.length] ?? '';

export function sitesOf(seed: number, way: Layout['way'] = 'assist'): Plan {
  const history = new History(draw(seed, 'sites'));
  plots[classOf(seed)]?.(history, CALM_MS + history.random.between(3_000, 8_000));
  if (history.random.chance(TROUBLED_SHARE)) history.troubleApiServer();
  const { cloudCallMs: _, ...bareMetal } = history.layout;
  // Sluice refuses pools on a cloud.
  const plain = way === 'pools' ? bareMetal : history.layout;
  const layout = hasNodePools(seed) ? withNodePools(plain, seed) : plain;
  return sitesPlan(seed, { ...layout, way }, history.faults);
}

export function sitesPlan(seed: number, layout: Layout, faults: readonly Fault[]): Plan {
  const steps = faults.map((fault) => ({ afterMs: fault.fromMs, kind: fault.kind, seed, fault }));
  const times = faults.flatMap(({ fromMs, toMs }) => [fromMs, toMs]).filter(Number.isFinite);
  const chaosMs = Math.max(CALM_MS, ...times) + AFTERMATH_MS + 3 * (layout.cloudCallMs ?? 0);
  return { ...twinPlan(seed, layout, steps), chaosMs };
}
