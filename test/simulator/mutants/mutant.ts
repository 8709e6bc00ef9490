/** A known bug, put back into the code by patches of its text while it is loaded. */
import type { Rate } from '../faults.ts';
import type { Step } from '../plan.ts';

export interface Patch {
  /** From the root of the project. */
  readonly file: string;
  /** Stands there exactly once. */
  readonly find: string;
  readonly put: string;
}

export interface Mutant {
  readonly name: string;
  /** Where the bug is known from. */
  readonly from: string;
  /** Only such clusters can show it; others are skipped. */
  readonly world?: 'routed' | 'aws' | 'cloud' | 'claims' | 'rollouts' | 'pools';
  /** Only seeds with this fault or step can show it. */
  readonly needs?: Step['kind'] | Rate;
  /** A seed that found it before, which is tried first. */
  readonly seed?: number;
  readonly patches: readonly Patch[];
}

export const patch = (file: string, find: string, put: string): Patch => ({ file, find, put });
