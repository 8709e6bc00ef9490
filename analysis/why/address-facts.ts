/** Which facts a question about an address can do without, so that a long log fits into memory. */
import { same } from '../../core/json.ts';
import { inOrder, MAX_SWAP_MS, type Observation, type Span } from '../coverage.ts';
import { isEgressIP, LABELS, periodKeyOf } from './address-periods.ts';
import { podSelectionOf, selectsNamespace } from './selections.ts';

type Fact = Omit<Observation, 'knownUntilMs'>;

interface Question {
  readonly address: string;
  readonly atMs: number | undefined;
  readonly sinceMs: number | undefined;
  readonly untilMs?: number | undefined;
}

/** The answer stays the same, whichever facts follow from `nowMs` on. */
export function neededFacts<One extends Fact>(
  facts: readonly One[],
  { address, atMs, sinceMs, untilMs }: Question,
  nowMs: number,
): One[] {
  // A later fact may still take its place before a recent one.
  const { settled = [], recent = [] } = Object.groupBy(facts, (fact) =>
    fact.atMs < nowMs - 2 * MAX_SWAP_MS ? 'settled' : 'recent',
  );
  const asked: Span = {
    fromMs: (atMs ?? sinceMs ?? -Infinity) - MAX_SWAP_MS,
    untilMs: (atMs ?? untilMs ?? Infinity) + MAX_SWAP_MS,
  };
  const changing = new Set(recent.map(({ object }) => object));
  const byObject = [...Map.groupBy(settled, ({ object }) => object)];
  const ofEgressIPs = byObject
    .filter(([object]) => isEgressIP(object))
    .flatMap(([, own]) => periodsAround(own.sort(inOrder), address, asked));
  const mayBeServed = servedBy([...ofEgressIPs, ...recent]);
  const matters = (fact: Fact, next: Fact | undefined): boolean => {
    if (next === undefined) return hasLabels(fact) || changing.has(fact.object);
    return atMs === undefined ? mayBeServed(fact, next.atMs) : next.atMs >= asked.fromMs;
  };
  const ofNamespaces = byObject.flatMap(([object, all]) => {
    if (!object.startsWith(LABELS)) return isEgressIP(object) ? [] : all;
    const own = all.filter((fact) => fact.atMs <= asked.untilMs).sort(inOrder);
    const first = own.findIndex((fact, index) => matters(fact, own[index + 1]));
    return first < 0 ? [] : own.slice(first);
  });
  return [...ofEgressIPs, ...ofNamespaces, ...recent];
}

const hasLabels = ({ event }: Fact): boolean => event?.kind === 'NamespaceLabelsObserved';

/** Keeps the whole periods that touch the span, a fact on each side, and each later deletion. */
function periodsAround<One extends Fact>(
  facts: readonly One[],
  address: string,
  { fromMs, untilMs }: Span,
): readonly One[] {
  const keyAt = (index: number): unknown => periodKeyOf(address, facts[index]?.event);
  const isChange = (index: number): boolean => !same(keyAt(index - 1), keyAt(index));
  const first = facts.findLastIndex(({ atMs }, index) => atMs < fromMs && isChange(index)) - 1;
  const last = facts.findIndex(({ atMs }, index) => atMs > untilMs && isChange(index));
  return facts.filter(({ uid }, index) => {
    if (last < 0 || index <= last) return index >= first;
    return uid !== facts[index - 1]?.uid || uid !== facts[index + 1]?.uid;
  });
}

/** Tells whether one of these EgressIPs may have selected labels that lasted until some time. */
function servedBy(facts: readonly Fact[]): (labels: Fact, untilMs: number) => boolean {
  const selections = new Map<string, ReturnType<typeof podSelectionOf>>();
  let fromMs = Infinity;
  for (const { event, atMs } of facts) {
    if (event?.kind !== 'EgressIPObserved') continue;
    fromMs = Math.min(fromMs, atMs);
    const key = JSON.stringify(event.egressIP.namespaceSelector);
    selections.set(key, selections.get(key) ?? podSelectionOf(event.egressIP));
  }
  return ({ event }, untilMs) =>
    event?.kind === 'NamespaceLabelsObserved' &&
    untilMs + MAX_SWAP_MS >= fromMs &&
    selections.values().some((one) => one && selectsNamespace(one, event.namespace.labels));
}
