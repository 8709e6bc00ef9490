/** What an answer can rest on, and which of that its source has (ADR 55). */
import type { diagnosticKinds, kinds } from './kinds.ts';
import type { NorthboundEvidence } from './northbound.ts';
import type { KubeObject } from './json.ts';

export type Plural =
  | (typeof kinds)[keyof typeof kinds]['plural']
  | (typeof diagnosticKinds)[keyof typeof diagnosticKinds]['plural'];

export type Need =
  /** Whether the nodes answer. */
  | 'probes'
  /** Earlier events, with their times and causes. */
  | 'history'
  /** What the components of an installation have decided and written, and whether they run. */
  | 'components'
  /** Whether Sluice takes part in assigning addresses. */
  | 'way'
  /** The northbound database of at least one node. Only files have them. */
  | 'northbound'
  /** All objects of a kind. A kind that the cluster does not serve is known to have none. */
  | Plural;

/** What a command has learned from objects alone. */
export interface Knowledge {
  /** Each `Need` that is not listed here is unknown. */
  readonly known: ReadonlySet<string>;
  /** The objects as they were listed, by plural. The pods are those of frr-k8s. */
  readonly objects?: ReadonlyMap<string, readonly KubeObject[]>;
  /** The pods of any namespace that the files have. */
  readonly pods?: readonly KubeObject[] | undefined;
  readonly northbound?: NorthboundEvidence | undefined;
  /** Where frr-k8s runs; absent = nothing proves it. */
  readonly frrNamespace?: string;
}
