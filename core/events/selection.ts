/** Events on which pods the EgressIPs select. No address depends on them. */
import type { Labels } from '../annotations.ts';
import type { KubeEvent, KubeEventReason } from './kube-event.ts';

export interface Namespace {
  readonly name: string;
  readonly uid: string;
  readonly labels: Labels;
  readonly createdMs?: number | undefined;
  /** The client that had set each label when the labels last changed. Absent = none is known. */
  readonly labellers?: { readonly byKey: Labels } | undefined;
}

/** Another EgressIP that can select the same pods. */
export interface Overlap {
  readonly egressIP: string;
  /** One of the namespaces that both select. */
  readonly namespace: string;
}

/** What is wrong with the `namespaceSelector` and `podSelector` of an EgressIP. */
export interface Selection {
  readonly name: string;
  readonly uid: string;
  /** Which selector is invalid, and why; or ''. */
  readonly invalid: string;
  /** The text of a `namespaceSelector` that matches no namespace, or ''. */
  readonly unmatched: string;
  /** The first few. */
  readonly overlaps: readonly Overlap[];
  readonly hasMoreOverlaps: boolean;
}

export type SelectionFact =
  | { readonly kind: 'NamespaceLabelsObserved'; readonly namespace: Namespace }
  | { readonly kind: 'NamespaceLabelsDeleted'; readonly name: string; readonly uid: string }
  | {
      readonly kind: 'NamespaceListObserved';
      /** The labels of all namespaces are on the log. False = the watcher cannot list them. */
      readonly listed: boolean;
      /** There were too many combinations to compare all EgressIPs. */
      readonly tooComplex: boolean;
    }
  | { readonly kind: 'SelectionObserved'; readonly selection: Selection }
  /** Nothing is wrong any longer, or the EgressIP is gone. */
  | { readonly kind: 'SelectionForgotten'; readonly name: string };

export interface SelectionOutcome {
  readonly kind: 'SelectionPublished';
  readonly name: string;
  /** The sequence of the last `SelectionObserved` whose Warning is recorded. */
  readonly recordedFact: number;
}

/** The note follows the name of the EgressIP. */
export function warningOf({ invalid, unmatched, overlaps, hasMoreOverlaps }: Selection): KubeEvent {
  const warning = (reason: KubeEventReason, note: string): KubeEvent => ({
    reason,
    type: 'Warning',
    note,
  });
  if (invalid !== '') return warning('InvalidSelector', `selects no pod: ${invalid}`);
  if (unmatched !== '')
    return warning('NoMatchingNamespace', `selects no namespace: none matches ${unmatched}`);
  const others = [...Map.groupBy(overlaps, ({ namespace }) => namespace)].map(
    ([namespace, some]) =>
      `${some.map(({ egressIP }) => egressIP).join(', ')} in namespace ${namespace}`,
  );
  return warning(
    'OverlappingSelectors',
    `can select the same pods as ${others.join(', ')}${hasMoreOverlaps ? ', and others' : ''}; ` +
      'which EgressIP such a pod uses is undefined',
  );
}
