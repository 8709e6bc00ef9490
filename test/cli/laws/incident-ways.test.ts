/** A property test: in each way, the incidents of a random night are what the statuses did. */
import assert from 'node:assert/strict';
import type { IncidentRecord } from '../../../cli/shared/incidents/text.ts';
import { EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { seeded } from '../../../dev/every.ts';
import { itemsIn } from '../../../dev/emulators/built-in/memory.ts';
import { seeds, TIMEOUT_MS } from '../../seeds.ts';
import { idleWays, Site, type WayName, ways } from '../incident-world.ts';

const SEEDS = seeds(12, 5);
const STEPS = 8;
const MINUTE = 60_000;
const NODE_NAMES = ['worker-4', 'worker-1'];

/** Adds `web-1 from worker-4` whenever a status in the cluster takes an address from a node. */
async function recordDepartures({ world }: Site, left: string[], signal: AbortSignal) {
  const nodes = new Map<string, string>();
  for await (const batch of world.cluster.watch(EGRESSIPS, signal))
    for (const event of batch) {
      const listed = event.kind === 'Replaced' ? event.objects : [];
      for (const object of event.kind === 'Upserted' ? [event.object] : listed) {
        const { name } = object.metadata;
        const [before, now] = [nodes.get(name), itemsIn(object)[0]?.node ?? ''];
        if (before && before !== now) left.push(`${name} from ${before}`);
        nodes.set(name, now);
      }
    }
}

/** Each trouble begins, and returns what ends it. */
function troublesIn(site: Site): Record<string, (node: string) => () => void> {
  const { world } = site;
  const silent = (how: false | 'host') => (node: string) => {
    world.prober.setReachable(node, how);
    return () => world.prober.setReachable(node, true);
  };
  return {
    'a dead node': silent(false),
    'a silent agent': silent('host'),
    'a node that is NotReady': (node) => {
      site.setReady(node, false);
      return () => site.setReady(node, true);
    },
    'a drain': (node) => {
      world.drain(node);
      return () => world.drain(node, false);
    },
    'a lost label': (node) => {
      world.label(node, false);
      return () => world.label(node, true);
    },
    'a join': (node) => {
      world.joining(`beside-${node}`);
      return () => world.delete(`${NODES}/beside-${node}`);
    },
  };
}

const hitsOf = (incidents: readonly IncidentRecord[]) =>
  incidents.flatMap(({ addresses }) => addresses);

const openIn = (incidents: readonly IncidentRecord[]) =>
  hitsOf(incidents).filter(({ end }) => end === undefined);

async function assertTrue(site: Site, left: readonly string[], down: Set<string>, about: string) {
  const history: IncidentRecord[] = JSON.parse(await site.history('json', 0)).incidents;
  const status: IncidentRecord[] = JSON.parse(
    (await site.status({ output: 'json' })).text,
  ).incidents;
  const nodeOf = (name: string) => site.world.nodesOf(name);
  // An address that still waits on its old node has not left it.
  const gone = hitsOf(history).filter((one) => one.end || nodeOf(one.egressIP) !== one.from);
  const told = gone.map(({ egressIP, from }) => `${egressIP} from ${from}`);
  assert.deepEqual(told.toSorted(), left.toSorted(), about);
  for (const incidents of [history, status]) {
    const open = openIn(incidents).map(({ egressIP }) => egressIP);
    for (const name of site.names) {
      if (nodeOf(name) === '') assert.ok(open.includes(name), `${about}: ${name} has no node`);
      else if (!down.has(nodeOf(name))) assert.ok(!open.includes(name), `${about}: ${name} works`);
    }
  }
}

async function night(way: WayName, seed: number): Promise<number> {
  const { one } = seeded(seed);
  const site = await new Site(way, 3).start('worker-1');
  const { world } = site;
  const left: string[] = [];
  const stop = new AbortController();
  const recording = recordDepartures(site, left, stop.signal);
  const troubles = Object.entries(troublesIn(site));
  const lasting = new Map<string, () => void>();
  const down = new Set<string>();
  const end = (node: string) => {
    lasting.get(node)?.();
    lasting.delete(node);
    down.delete(node);
  };
  const story = [`seed ${seed}`];
  try {
    await world.advance(1_000);
    for (let step = 0; step < STEPS; step++) {
      const [node, [what, begin]] = [one(NODE_NAMES), one(troubles)];
      const ms = one([2_500, 12_000, undefined, undefined]);
      story.push(`${what} of ${node} for ${ms ?? 'long'}`);
      end(node);
      lasting.set(node, begin(node));
      if (/dead|silent|NotReady/.test(what)) down.add(node);
      await world.advance(ms ?? 0);
      if (ms !== undefined) end(node);
      await world.advance(2 * MINUTE);
      await assertTrue(site, left, down, story.join(', '));
    }
    await world.advance(62 * MINUTE);
    await assertTrue(site, left, down, `${story.join(', ')}, an hour later`);
    return left.length;
  } finally {
    stop.abort();
    await Promise.all([recording, world.end()]);
  }
}

describe('the incidents of random nights', () => {
  for (const way of Object.keys({ ...ways, ...idleWays }) as WayName[])
    it(`are the moves and losses in the statuses: ${way}`, async function () {
      this.timeout(TIMEOUT_MS + SEEDS * 10_000);
      let departures = 0;
      for (let seed = 1; seed <= SEEDS; seed++) departures += await night(way, seed);
      assert.ok(departures > 0, 'no address has left a node');
    });
});
