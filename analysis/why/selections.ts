/** What the log says about the namespaces and pods that the EgressIPs select. */
import type { StoredEvent } from '../../core/events/event.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import { type Namespace, warningOf } from '../../core/events/selection.ts';
import { count, list } from '../../core/sentences.ts';
import { LabelIndex } from '../../services/watcher/selection/by-label.ts';
import {
  everything,
  podSelectionOf,
  selectsNamespace,
} from '../../services/watcher/selection/selectors.ts';
import type { Snapshot } from '../snapshot.ts';

export { podSelectionOf, selectsNamespace };

/** `latest` = the last event on each subject. */
export const egressIPsIn = (latest: Iterable<StoredEvent>): readonly EgressIP[] =>
  [...latest].flatMap(({ event }) => (event.kind === 'EgressIPObserved' ? event.egressIP : []));

export const namespacesIn = (latest: Iterable<StoredEvent>): readonly Namespace[] =>
  [...latest].flatMap(({ event }) =>
    event.kind === 'NamespaceLabelsObserved' ? event.namespace : [],
  );

/** Whether the log has the labels of all namespaces. */
export const hasNamespaces = (snapshot: Snapshot): boolean => snapshot.knows('namespaces');

export const NO_NAMESPACES =
  'the log does not have the namespaces: the watcher is of an earlier release, is starting, ' +
  'or may not list them';

/** Undefined = they are not known. */
export const namespaceIndexOf = (snapshot: Snapshot): LabelIndex | undefined =>
  hasNamespaces(snapshot) ? new LabelIndex(namespacesIn(snapshot)) : undefined;

/** The names of the namespaces that it selects; undefined = its selectors are not known. */
export function selectedBy(egressIP: EgressIP, index: LabelIndex): readonly string[] | undefined {
  const selection = podSelectionOf(egressIP);
  if (selection === undefined) return undefined;
  const candidates = index.candidates(egressIP.namespaceSelector ?? everything);
  const selected = candidates.filter(({ labels }) => selectsNamespace(selection, labels));
  return selected.map(({ name }) => name).sort();
}

export interface SelectionWarning {
  readonly egressIP: string;
  /** That of its Kubernetes Event. */
  readonly reason: string;
  /** Follows the name of the EgressIP. */
  readonly message: string;
}

export function selectionWarningOf(snapshot: Snapshot, name: string): SelectionWarning | undefined {
  const event = snapshot.latest('watcher', 'selection', name)?.event;
  const fact = snapshot.latest('watcher', 'egressip', name)?.event;
  if (event?.kind !== 'SelectionObserved' || fact?.kind !== 'EgressIPObserved') return undefined;
  if (fact.egressIP.uid !== event.selection.uid || !hasNamespaces(snapshot)) return undefined;
  const { reason, note } = warningOf(event.selection);
  return { egressIP: name, reason, message: note };
}

export interface SelectionReport {
  readonly warnings: readonly SelectionWarning[];
  /** Why there may be more to warn of, or ''. */
  readonly unchecked: string;
}

export function selectionReportOf(snapshot: Snapshot, names: readonly string[]): SelectionReport {
  const warnings = names.flatMap((name) => selectionWarningOf(snapshot, name) ?? []);
  const event = snapshot.latest('watcher', 'namespacelist', 'cluster')?.event;
  if (event?.kind !== 'NamespaceListObserved') return { warnings, unchecked: '' };
  const limit = event.tooComplex ? 'there are too many combinations to compare them all' : '';
  return { warnings, unchecked: event.listed ? limit : 'the watcher cannot list the namespaces' };
}

/** What an EgressIP selects. */
export interface Selected {
  readonly namespaceSelector: string;
  readonly podSelector: string;
  /** Absent = all traffic. */
  readonly trafficSelector?: string;
  /** Absent = not known. */
  readonly namespaces?: readonly string[];
}

/** Undefined = its selectors are not known. */
export function selectedOf(
  egressIP: EgressIP,
  namespaces: readonly string[] | undefined,
): Selected | undefined {
  const selection = podSelectionOf(egressIP);
  if (selection === undefined) return undefined;
  const [namespaceSelector, podSelector] = [selection.namespaces, selection.pods];
  return {
    namespaceSelector: namespaceSelector.description,
    podSelector: podSelector.description,
    ...(selection.traffic !== '' && { trafficSelector: selection.traffic }),
    ...(namespaces !== undefined && { namespaces }),
  };
}

/** `namespace shop`, `12 namespaces: a, b, c, d, e and 7 more`. */
export function namespacesText(names: readonly string[]): string {
  if (names.length < 2) return names.length === 0 ? 'no namespace' : `namespace ${names[0]}`;
  return `${count(names.length, 'namespace')}: ${list(names, 5)}`;
}

/** `namespace shop (namespaces: tenant=shop; pods: every pod)`. */
export function selectedText(selected: Selected): string {
  const { namespaceSelector, podSelector, trafficSelector = '', namespaces } = selected;
  const names = namespaces ? namespacesText(namespaces) : 'unknown namespaces';
  const pods = podSelector + trafficText(trafficSelector);
  return `${names} (namespaces: ${namespaceSelector}; pods: ${pods})`;
}

/** Follows the selector of pods. */
export const trafficText = (traffic: string): string =>
  traffic === '' ? '' : `; only traffic of the EgressTrafficClasses: ${traffic}`;
