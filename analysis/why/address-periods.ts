/** Which EgressIP had an address when, on which node, and for which namespaces. */
import { parseAddress } from '../../core/address.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import type { Namespace } from '../../core/events/selection.ts';
import { topicOf } from '../../core/events/subject.ts';
import { same } from '../../core/json.ts';
import { podSelectionOf, selectsNamespace } from './selections.ts';

interface Span {
  readonly fromMs: number;
  /** Infinity = it lasts. */
  untilMs: number;
}

/** A time in which an EgressIP listed the address, with the same node and selectors. */
export interface Period extends Span {
  readonly egressIP: EgressIP;
  /** The node in its status, or ''. */
  readonly node: string;
  /** When the EgressIP was deleted or replaced, which may be later than the period. */
  deletedMs: number | undefined;
}

/** `address` is canonical. Only IPv6 has several spellings. */
export const isAddress = (text: string, address: string): boolean =>
  text === address || (text.includes(':') && parseAddress(text)?.text === address);

/** `events` = those about EgressIPs, in order. */
export function periodsOf(address: string, events: readonly StoredEvent[]): readonly Period[] {
  const periods: Period[] = [];
  const byName = new Map<string, Period[]>();
  for (const { event, atMs } of events) {
    if (event.kind !== 'EgressIPObserved' && event.kind !== 'EgressIPDeleted') continue;
    const egressIP = event.kind === 'EgressIPObserved' ? event.egressIP : undefined;
    const { name } = topicOf(event);
    const own = byName.get(name) ?? [];
    byName.set(name, own);
    const now = egressIP && periodFrom(egressIP, address, atMs);
    const open = own.at(-1)?.untilMs === Infinity ? own.at(-1) : undefined;
    if (open !== undefined && now !== undefined && same(keyOf(open), keyOf(now))) continue;
    if (open !== undefined) open.untilMs = atMs;
    if (own[0]?.egressIP.uid !== egressIP?.uid)
      for (const one of own.splice(0)) one.deletedMs = atMs;
    if (now === undefined) continue;
    own.push(now);
    periods.push(now);
  }
  return periods;
}

function periodFrom(egressIP: EgressIP, address: string, fromMs: number): Period | undefined {
  const node = egressIP.items.find((item) => isAddress(item.egressIP, address))?.node ?? '';
  const isListed = node !== '' || egressIP.addresses.some((text) => isAddress(text, address));
  return isListed ? { egressIP, node, fromMs, untilMs: Infinity, deletedMs: undefined } : undefined;
}

const keyOf = ({ node, egressIP }: Period): readonly unknown[] => [
  node,
  egressIP.uid,
  egressIP.namespaceSelector,
  egressIP.podSelector,
  egressIP.trafficSelector,
];

/** The labels that each namespace had at each time. */
export class NamespaceHistory {
  readonly #versions: (Span & { readonly namespace: Namespace })[] = [];
  readonly #listed: Span[] = [];
  readonly #open = new Map<string, Span>();

  /** Takes the watcher's events on each subject in order. */
  add({ event, atMs }: StoredEvent): void {
    const { kind, name } = topicOf(event);
    const open = this.#open.get(`${kind}/${name}`);
    if (open?.untilMs === Infinity) open.untilMs = atMs;
    const span = { fromMs: atMs, untilMs: Infinity };
    if (event.kind === 'NamespaceLabelsObserved')
      this.#versions.push(Object.assign(span, { namespace: event.namespace }));
    else if (event.kind === 'NamespaceListObserved' && event.listed) this.#listed.push(span);
    this.#open.set(`${kind}/${name}`, span);
  }

  /** Those that the EgressIP selected at any time of the span; undefined = not known. */
  selectedBy(egressIP: EgressIP, { fromMs, untilMs }: Span): readonly string[] | undefined {
    const isDuring = (span: Span): boolean => span.fromMs < untilMs && span.untilMs > fromMs;
    const selection = podSelectionOf(egressIP);
    if (selection === undefined || !this.#listed.some(isDuring)) return undefined;
    const selected = this.#versions.filter(
      (one) => isDuring(one) && selectsNamespace(selection, one.namespace.labels),
    );
    return [...new Set(selected.map(({ namespace }) => namespace.name))].sort();
  }
}
