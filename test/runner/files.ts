/**
 * When and how a test file runs. Its folder gives the defaults, and each word between its name and
 * `.test.ts` overrides one, as in `power.waits.weekly.test.ts`.
 */
import { globSync } from 'node:fs';
import { basename, matchesGlob } from 'node:path';

/** `make test` runs the first on each push. CI adds the second, and the weekly run the third. */
export const groups = ['push', 'ci', 'weekly'] as const;

/**
 * What a file may run beside.
 * - `compute` fills a processor in virtual time, and `render` does so with Helm.
 * - `servers` uses real time, and `waits` spends most of that on timers.
 * - `alone` fills the processors and also uses real time.
 */
export const paces = ['compute', 'render', 'servers', 'waits', 'alone'] as const;

/** What a hosted runner may lack: root, cgroup v1 for kubelets, or Debian's FRR and OVN. */
export const needs = ['root', 'kubelets', 'lab'] as const;

export type Group = (typeof groups)[number];
export type Pace = (typeof paces)[number];
export type Need = (typeof needs)[number];

export interface TestFile {
  readonly path: string;
  readonly group: Group;
  readonly pace: Pace;
  readonly needs: readonly Need[];
}

type Folder = readonly [pattern: string, group: Group, pace: Pace, ...needs: Need[]];

/** The first row that matches counts. Files start in this order, so the long ones come first. */
const folders: readonly Folder[] = [
  ['simulator/**', 'ci', 'compute'],
  ['{services,cli,analysis,core,simulation}/**', 'push', 'compute'],
  ['*', 'push', 'compute'],
  ['e2e/clouds/**', 'ci', 'waits'],
  ['e2e/**', 'ci', 'alone', 'root', 'kubelets'],
  ['release/**', 'ci', 'alone', 'root'],
  // On a busy machine a restart of Open vSwitch can take so long that its node counts as dead.
  ['real/egress/**', 'ci', 'alone', 'root', 'lab'],
  ['real/rollouts/**', 'ci', 'waits', 'root', 'lab'],
  ['real/bgp/**', 'ci', 'servers', 'root', 'lab'],
  ['servers/{suite/*,advice/*,*}', 'ci', 'servers'],
  ['{compatibility,chart}/**', 'ci', 'servers'],
  ['{adapters,runtime,dev}/**', 'push', 'servers'],
  ['**', 'ci', 'servers'],
];

/** Throws if the name has an unknown word. */
export function testFileAt(path: string): TestFile {
  const [, usualGroup = 'ci', usualPace = 'servers', ...needs] = folders[rowOf(path)] ?? [];
  const words = basename(path, '.test.ts').split('.').slice(1);
  const known: readonly string[] = [...groups, ...paces];
  const unknown = words.find((word) => !known.includes(word));
  if (unknown !== undefined)
    throw new Error(`${path}: "${unknown}" is none of ${known.join(', ')}`);
  const group = groups.find((word) => words.includes(word)) ?? usualGroup;
  const pace = paces.find((word) => words.includes(word)) ?? usualPace;
  return { path, group, pace, needs };
}

export const allTestFiles = (): TestFile[] =>
  globSync('test/**/*.test.ts')
    .sort()
    .sort((a, b) => rowOf(a) - rowOf(b))
    .map(testFileAt);

const rowOf = (path: string): number =>
  folders.findIndex(([pattern]) => matchesGlob(path, `test/${pattern}`));
