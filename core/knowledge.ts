/** What an answer can rest on, and which of that its source has (ADR 55). */
import type { kinds } from './kinds.ts';

export type Need =
  /** Whether the nodes answer. */
  | 'probes'
  /** Earlier events, with their times and causes. */
  | 'history'
  /** What the components of an installation have decided and written, and whether they run. */
  | 'components'
  /** Whether Sluice takes part in assigning addresses. */
  | 'way'
  /** All objects of a kind. A kind that the cluster does not serve is known to have none. */
  | (typeof kinds)[keyof typeof kinds]['plural'];

/** What a command has learned from objects alone. */
export interface Knowledge {
  /** Each `Need` that is not listed here is unknown. */
  readonly known: ReadonlySet<string>;
}
