/** The failures of `make chaos`, each with its repair, and their schedule. */
import { rmSync } from 'node:fs';
import { draw } from '../simulator/draw.ts';
import {
  away,
  childrenOf,
  copyNow,
  deleted,
  flipByte,
  frozen,
  goOn,
  lost,
  oneOf,
  pause,
  restored,
  type Stage,
  traffic,
  truncateFile,
} from './harm.ts';
import { cutEach, loseRack } from './cuts.ts';
import { twoPublishers } from './publishers.ts';
import { silentNode } from './silent-node.ts';
import { streams } from './site.ts';

export interface Kind {
  /**
   * What the log loses: `none` that was acknowledged by a majority, an `older` copy takes its
   * place, or `all` of it is gone. A `part` may be lost on a server or in a stream.
   */
  readonly loses: 'none' | 'part' | 'older' | 'all';
  /** Causes the failure and repairs it; returns details, or ''. */
  readonly run: (stage: Stage) => Promise<string>;
}

const everyStream = ['SLUICE_HISTORY', ...streams];

/** By name. The schedule of a seed depends on the order. */
export const kinds = {
  'one server killed': { loses: 'none', run: (s) => away(s, [oneOf(s).child], () => pause(s)) },
  'all servers killed': { loses: 'none', run: (s) => away(s, childrenOf(s)) },
  'one server restarted': {
    loses: 'none',
    run: async (s) => {
      const { child, name } = oneOf(s);
      await child.stop();
      await child.start();
      return name;
    },
  },
  'one server frozen': { loses: 'none', run: (s) => frozen(s, [oneOf(s).child]) },
  'all servers frozen': { loses: 'none', run: (s) => frozen(s, childrenOf(s)) },
  'all stores restored': {
    loses: 'older',
    run: (s) => restored(s, { noted: true, services: true }),
  },
  'all stores restored at once': {
    loses: 'older',
    run: (s) => restored(s, { noted: false, services: true }),
  },
  'all stores restored while services are down': {
    loses: 'older',
    run: (s) => restored(s, { noted: true, services: false }),
  },
  'one store restored': {
    loses: 'part',
    run: async (s) => {
      const one = oneOf(s);
      const putBack = copyNow(s, [one]);
      await goOn(s, false);
      return away(s, [one.child], () => {
        putBack();
        return one.name;
      });
    },
  },
  'one store lost': {
    loses: 'part',
    run: (s) => {
      const { child, store, name } = oneOf(s);
      return away(s, [child], () => {
        rmSync(store, { recursive: true });
        return name;
      });
    },
  },
  'all stores lost': { loses: 'all', run: (s) => lost(s, true) },
  'all stores lost while services are down': { loses: 'all', run: (s) => lost(s, false) },
  'one stream deleted': { loses: 'part', run: (s) => deleted(s, [s.draw.one(everyStream)]) },
  'all streams deleted': { loses: 'all', run: (s) => deleted(s, everyStream) },
  'one byte flipped': {
    loses: 'part',
    run: (s) => {
      const { child, store } = oneOf(s);
      return away(s, [child], () => flipByte(store, s.draw));
    },
  },
  'one byte flipped while all are down': {
    loses: 'part',
    run: (s) => away(s, childrenOf(s), () => flipByte(oneOf(s).store, s.draw)),
  },
  'one file truncated': {
    loses: 'part',
    run: (s) => {
      const { child, store } = oneOf(s);
      return away(s, [child], () => truncateFile(store, s.draw));
    },
  },
  'API server frozen': {
    loses: 'none',
    run: async (s) => {
      await traffic(s);
      return frozen(s, [s.site.plane.apiserver], false);
    },
  },
  'API server killed': {
    loses: 'none',
    run: async (s) => {
      const { apiserver } = s.site.plane;
      await traffic(s);
      await apiserver.kill();
      await apiserver.start();
      return '';
    },
  },
  'all services and one server killed': {
    loses: 'none',
    run: async (s) => {
      await s.site.killServices();
      const note = await away(s, [oneOf(s).child]);
      await s.site.startServices();
      return note;
    },
  },
  'leading publisher frozen': {
    loses: 'none',
    run: (s) => twoPublishers(s, { how: 'frozen', slow: false }),
  },
  'leading publisher frozen before slow answers': {
    loses: 'none',
    run: (s) => twoPublishers(s, { how: 'frozen', slow: true }),
  },
  'leading publisher terminated': {
    loses: 'none',
    run: (s) => twoPublishers(s, { how: 'terminated', slow: true }),
  },
  'leading publisher killed': {
    loses: 'none',
    run: (s) => twoPublishers(s, { how: 'killed', slow: true }),
  },
  'a node with everything on it stays silent': { loses: 'none', run: silentNode },
  'cut: each leader from each of its peers': { loses: 'none', run: (s) => cutEach(s, 'leader') },
  'cut: each standby from each of its peers': { loses: 'none', run: (s) => cutEach(s, 'standby') },
  'a rack loses power': { loses: 'none', run: loseRack },
} satisfies Record<string, Kind> as Readonly<Record<string, Kind>>;

/** Each kind once in random order, then again. */

export function planOf(seed: number, rounds: number, names = Object.keys(kinds)): string[] {
  const plan: string[] = [];
  for (let cycle = 0; plan.length < rounds; cycle++) {
    const chance = draw(seed, `cycle ${cycle}`);
    const drawn = names.map((name) => ({ name, at: chance.next() }));
    plan.push(...drawn.sort((a, b) => a.at - b.at).map(({ name }) => name));
  }
  return plan.slice(0, rounds);
}

/** The rounds that ROUNDS, SEED and KIND ask for; by default each kind once. */
export function scheduleOf(env: NodeJS.ProcessEnv): { seed: number; plan: readonly string[] } {
  const { ROUNDS = '', SEED = '', KIND = '' } = env;
  const seed = Number(SEED || 1);
  const names = Object.keys(kinds).filter((name) => name.startsWith(KIND));
  if (names.length === 0) throw new Error(`KIND=${KIND}: no kind of fault begins with that`);
  return { seed, plan: planOf(seed, Number(ROUNDS || names.length), names) };
}
