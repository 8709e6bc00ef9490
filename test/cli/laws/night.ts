/** A random night with troubles that overlap, and a record of what the cluster went through. */
import type { IncidentCause } from '../../../analysis/incidents.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { itemsIn } from '../../../dev/emulators/built-in/memory.ts';
import { seeded } from '../../../dev/every.ts';
import { select } from '../../worlds/assist.ts';
import { Site, type WayName } from '../incident-world.ts';

const STEPS = 10;
const MINUTE = 60_000;
const NODE_NAMES = ['worker-4', 'worker-1'];
const components = ['watcher', 'assigner', 'publisher', 'built-in'] as const;

interface Span {
  readonly fromMs: number;
  untilMs: number;
}

interface Kind {
  /** Two troubles of one object that change the same thing do not overlap. */
  readonly changes: string;
  readonly cause?: IncidentCause;
  /** The node carries no traffic. */
  readonly isDown?: true;
  readonly set: (site: Site, object: string, isOn: boolean) => void;
}

export interface Trouble extends Span, Kind {
  readonly what: string;
  /** The name of a node or an EgressIP. */
  readonly object: string;
  /** The EgressIPs that the node had at the beginning. */
  readonly hosted: readonly string[];
}

const silent = (how: false | 'host'): Kind => ({
  changes: 'probe',
  cause: 'NodeFailed',
  set: ({ world }, node, isOn) => world.prober.setReachable(node, isOn ? how : true),
});

const kinds: Record<string, Kind> = {
  'a dead node': { ...silent(false), isDown: true },
  'a silent agent': silent('host'),
  'a node that is NotReady': {
    changes: 'condition',
    cause: 'NodeFailed',
    isDown: true,
    set: (site, node, isOn) => site.setReady(node, !isOn),
  },
  'a drain': {
    changes: 'annotation',
    cause: 'NodeDrained',
    set: ({ world }, node, isOn) => world.drain(node, isOn),
  },
  'a lost label': {
    changes: 'label',
    cause: 'NodeRelabelled',
    set: ({ world }, node, isOn) => world.label(node, !isOn),
  },
  'a join': {
    changes: 'neighbor',
    set: ({ world }, node, isOn) =>
      isOn ? world.joining(`beside-${node}`) : world.delete(`${NODES}/beside-${node}`),
  },
  'a wrong selector': {
    changes: 'spec',
    cause: 'Edit',
    set: ({ world }, name, isOn) =>
      isOn
        ? select(world, name, 'typo', false)
        : world.patch(`${EGRESSIPS}/${name}`, { spec: { egressNodeSelector: null } }),
  },
};

type Component = (typeof components)[number];

export class Night {
  readonly way: WayName;
  readonly site: Site;
  readonly troubles: Trouble[] = [];
  /** Each time that a status in the cluster took an address from a node. */
  readonly departures: { egressIP: string; from: string; atMs: number }[] = [];
  /** Each time that a status gave an address a node. */
  readonly arrivals: { egressIP: string; to: string; atMs: number }[] = [];
  readonly story: string[] = [];
  readonly #stops: (Span & { readonly component: Component })[] = [];

  constructor(way: WayName) {
    this.way = way;
    this.site = new Site(way, 3);
  }

  stopOf(component: Component | 'any', fromMs: number, untilMs: number): Span | undefined {
    return this.#stops.findLast(
      (one) =>
        [one.component, 'any'].includes(component) &&
        one.fromMs <= untilMs &&
        fromMs <= one.untilMs,
    );
  }

  isStopped(component: Component | 'any'): boolean {
    return this.stopOf(component, Infinity, Infinity) !== undefined;
  }

  async recordDepartures(signal: AbortSignal) {
    const { world } = this.site;
    const nodes = new Map<string, string>();
    for await (const batch of world.cluster.watch(EGRESSIPS, signal))
      for (const event of batch) {
        const listed = event.kind === 'Replaced' ? event.objects : [];
        for (const object of event.kind === 'Upserted' ? [event.object] : listed) {
          const egressIP = object.metadata.name;
          const [from, to] = [nodes.get(egressIP), itemsIn(object)[0]?.node ?? ''];
          if (from && from !== to) this.departures.push({ egressIP, from, atMs: world.nowMs });
          if (to && from !== to) this.arrivals.push({ egressIP, to, atMs: world.nowMs });
          nodes.set(egressIP, to);
        }
      }
  }

  begin(what: string, kind: Kind, object: string): Trouble {
    const { site } = this;
    const hosted = site.names.filter((name) => site.world.nodesOf(name) === object);
    const trouble = { ...kind, what, object, hosted, fromMs: site.world.nowMs, untilMs: Infinity };
    this.troubles.push(trouble);
    this.#tell(`${what} of ${object} begins`);
    kind.set(site, object, true);
    return trouble;
  }

  end(trouble: Trouble) {
    trouble.untilMs = this.site.world.nowMs;
    this.#tell(`${trouble.what} of ${trouble.object} ends`);
    trouble.set(this.site, trouble.object, false);
  }

  async stop(component: Component) {
    const { world } = this.site;
    this.#stops.push({ component, fromMs: world.nowMs, untilMs: Infinity });
    this.#tell(`${component} stops`);
    await (component === 'built-in' ? world.builtIn.stop() : world.stop([component]));
  }

  restart() {
    const { world } = this.site;
    const stop = this.#stops.find(({ untilMs }) => untilMs === Infinity);
    if (stop === undefined) return;
    stop.untilMs = world.nowMs;
    this.#tell(`${stop.component} starts`);
    if (stop.component === 'built-in') world.builtIn.start();
    else world.start();
  }

  #tell(what: string) {
    this.story.push(`${this.site.world.nowMs} ${what}`);
  }
}

/** Calls `judge` after each step. With an even seed, components are stopped too. */
export async function playNight(
  way: WayName,
  seed: number,
  judge: (night: Night) => Promise<void>,
): Promise<Night> {
  const { one } = seeded(seed);
  const night = new Night(way);
  const { world, names } = await night.site.start('worker-1');
  const ending = new AbortController();
  const recording = night.recordDepartures(ending.signal);
  const running = components.filter((name) => name !== 'built-in' || !way.includes('takeover'));
  const mover = way === 'pools' || way.includes('takeover') ? 'publisher' : 'built-in';
  const lasting = () => night.troubles.filter(({ untilMs }) => untilMs === Infinity);
  const passAndJudge = async (minutes: number) => {
    await world.advance(minutes * MINUTE);
    await judge(night);
  };
  try {
    await world.advance(1_000);
    // Troubles that move nothing at once are rare by chance, so each night opens with one.
    if (seed % 2 === 0) await night.stop(mover);
    const opening = seed % 2 === 0 ? 'a dead node' : 'a drain';
    night.begin(opening, kinds[opening]!, 'worker-4');
    await world.advance(2 * MINUTE);
    for (let step = 0; step < STEPS; step++) {
      for (const trouble of lasting()) if (one([true, false, false])) night.end(trouble);
      await world.advance(one([0, 2 * MINUTE]));
      if (one([true, false])) night.restart();
      if (seed % 2 === 0 && !night.isStopped('any') && one([true, false]))
        await night.stop(one(running));
      await world.advance(2 * MINUTE);
      const what = one([...Object.keys(kinds), 'a drain', 'a lost label']);
      const kind = kinds[what]!;
      const host = world.nodesOf('web-1') || 'worker-4';
      const object = one(kind.cause === 'Edit' ? names : [host, host, ...NODE_NAMES]);
      if (lasting().some((other) => other.object === object && other.changes === kind.changes))
        continue;
      const trouble = night.begin(what, kind, object);
      const briefMs = one([2_500, 12_000, undefined, undefined]);
      await world.advance(briefMs ?? 0);
      if (briefMs !== undefined) night.end(trouble);
      await passAndJudge(one([2, 2, 20]));
    }
    night.restart();
    for (const minutes of [2, 40, 22]) await passAndJudge(minutes);
    return night;
  } catch (cause) {
    throw new Error([`seed ${seed}`, ...night.story].join('\n'), { cause });
  } finally {
    ending.abort();
    await Promise.all([recording, world.end()]);
  }
}
