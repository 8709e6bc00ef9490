/** What a scenario is, and what all of them know of the cluster. */
import type { KubeObject } from '../../../core/ports.ts';
import type { Cluster } from './cluster.ts';
import type { Profile } from './profile.ts';
import type { Installation } from './sluice.ts';

export interface Site {
  readonly cluster: Cluster;
  readonly context: string;
  readonly profile: Profile;
  readonly sluice: Installation;
  /** They are as they were before any run changed them. */
  readonly nodes: readonly KubeObject[];
}

export interface Scenario {
  readonly title: string;
  /** It throws CannotRun with the reason, or an Error if it fails. It may return a measurement. */
  run(): Promise<string | void>;
}

export interface Part {
  readonly title: string;
  /** Each sentence follows "It will". */
  readonly actions: readonly string[];
  /** What the clean-up cannot undo. */
  readonly lasting: readonly string[];
  readonly scenarios: readonly Scenario[];
}

export class CannotRun extends Error {}

/** Ends a scenario as not run, unless the condition holds. */
export function needs(condition: unknown, otherwise: string): asserts condition {
  if (!condition) throw new CannotRun(otherwise);
}

/** A part of which nothing can run. */
export const leftOut = (title: string, why: string): Part => ({
  title,
  actions: [],
  lasting: [],
  scenarios: [{ title: 'all scenarios', run: () => Promise.reject(new CannotRun(why)) }],
});
