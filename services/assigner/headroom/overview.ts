/** Which EgressIPs a command must read, and what the others add up to (ADR 73). */
import { EGRESSIP_MARK } from '../../../core/annotations.ts';
import type { Mismatch } from '../../../core/events/mismatch.ts';
import type { Overview } from '../../../core/service.ts';
import type { State } from '../state/state.ts';
import { isAtRest } from './headroom.ts';
import { traits } from './traits.ts';

/** With more names than this, a command gains little. */
const MOST_NAMES = 2_000;

/** Undefined while there is something to decide. */
export function overviewOf(state: State, mismatches: readonly Mismatch[]): Overview | undefined {
  if (!isAtRest(state)) return undefined;
  const all = [...state.egressIPs.values()];
  const marked = all.filter(({ observed }) => observed?.annotations[EGRESSIP_MARK] !== undefined);
  const found = Object.values(traits).flatMap((find) => find(state, mismatches));
  const unusual = [...new Set(found.map(({ name }) => name))];
  const samples = [...state.groups].flatMap(({ egressIPs: [one] }) => one?.name ?? []);
  if (unusual.length + samples.length > MOST_NAMES) return undefined;
  return {
    unusual,
    traits: Object.keys(traits),
    samples,
    loads: [...state.nodes.values()].flatMap(({ name, load }) => (load > 0 ? [[name, load]] : [])),
    isPartlyMarked: marked.length > 0 && marked.length < all.length,
    excluded: state.excluded?.text ?? '',
  };
}
