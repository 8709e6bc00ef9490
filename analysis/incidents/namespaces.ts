/** Which namespaces an incident has hit, by their labels and the selectors at that time. */
import type { StoredEvent } from '../../core/events/event.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import type { Namespace } from '../../core/events/selection.ts';
import { LabelIndex } from '../../services/watcher/selection/by-label.ts';
import { everything } from '../../services/watcher/selection/selectors.ts';
import { inOrder, objectName, overlaps, type Span } from '../coverage.ts';
import { podSelectionOf, selectsNamespace } from '../why/selections.ts';
import type { HitAddress } from './addresses.ts';

/** Whether `HitNamespaces` has a use for the facts on it. `object` is `namespacelabels/shop`. */
export const tellsNamespaces = (object: string): boolean =>
  object.startsWith('namespacelabels/') || object === 'namespacelist/cluster';

export class HitNamespaces {
  /** It has each version of each namespace. */
  readonly #index = new LabelIndex();
  readonly #spans = new Map<Namespace, Span>();
  readonly #egressIPs = new Map<string, (Span & { readonly egressIP: EgressIP })[]>();
  /** The times in which the log had the labels of all namespaces. */
  readonly #listed: Span[] = [];

  /** Takes the facts on namespaces and EgressIPs, in any order. */
  constructor(events: readonly StoredEvent[]) {
    const facts = events.filter(({ stream }) => stream === 'watcher');
    for (const own of Map.groupBy(facts, ({ event }) => objectName(event)).values())
      for (const [index, { event, atMs }] of own.sort(inOrder).entries())
        this.#add(event, { fromMs: atMs, untilMs: own[index + 1]?.atMs ?? Infinity });
  }

  /** Sorted by name; undefined = the events do not tell for each of the addresses. */
  of(hits: readonly HitAddress[]): readonly string[] | undefined {
    const names = new Set<string>();
    for (const { egressIP, trigger, endMs = Infinity } of hits) {
      const selected = this.#selectedBy(egressIP, { fromMs: trigger.atMs, untilMs: endMs + 1 });
      if (selected === undefined) return undefined;
      for (const { name } of selected) names.add(name);
    }
    return [...names].sort();
  }

  #selectedBy(name: string, span: Span): readonly Namespace[] | undefined {
    const versions = this.#egressIPs.get(name)?.filter((one) => overlaps(one, span)) ?? [];
    if (versions.length === 0 || !this.#listed.some((one) => overlaps(one, span))) return undefined;
    const selected: Namespace[] = [];
    for (const { egressIP } of versions) {
      const selection = podSelectionOf(egressIP);
      if (selection === undefined) return undefined;
      for (const namespace of this.#index.candidates(egressIP.namespaceSelector ?? everything)) {
        const existed = overlaps(this.#spans.get(namespace) ?? span, span);
        if (existed && selectsNamespace(selection, namespace.labels)) selected.push(namespace);
      }
    }
    return selected;
  }

  #add(event: StoredEvent['event'], span: Span): void {
    if (event.kind === 'NamespaceListObserved' && event.listed) this.#listed.push(span);
    if (event.kind === 'NamespaceLabelsObserved') {
      this.#index.add(event.namespace);
      this.#spans.set(event.namespace, span);
    }
    if (event.kind !== 'EgressIPObserved') return;
    const { egressIP } = event;
    const versions = this.#egressIPs.get(egressIP.name) ?? [];
    versions.push({ ...span, egressIP });
    this.#egressIPs.set(egressIP.name, versions);
  }
}
