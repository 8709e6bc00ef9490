/** Which EgressIPs a command must read, and what the others add up to (ADR 73). */
import { EGRESSIP_MARK, markOf, sharedMarks } from '../../../core/annotations.ts';
import { claimKey } from '../../../core/events/claims.ts';
import type { Mismatch } from '../../../core/events/mismatch.ts';
import type { Overview } from '../../../core/service.ts';
import type { EgressIPState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { isAtRest } from './headroom.ts';

/** With more names than this, a command gains little. */
const MOST_NAMES = 2_000;

/** Undefined while there is something to decide. */
export function overviewOf(state: State, mismatches: readonly Mismatch[]): Overview | undefined {
  if (!isAtRest(state)) return undefined;
  const all = [...state.egressIPs.values()];
  const marked = all.flatMap(({ observed: one }) =>
    one?.annotations[EGRESSIP_MARK] === undefined ? [] : one,
  );
  const unusual = [
    ...all.filter((one) => !isPlain(state, one)),
    ...mismatches.flatMap(({ address }) => [...state.requesters.of(address)]),
    ...marked.filter((one) => markOf(one) === undefined),
    ...sharedMarks(marked).flatMap(([, sharing]) => sharing),
  ].map(({ name }) => name);
  const sets = [...state.groups].map(({ egressIPs }) => egressIPs);
  const samples = [...sets, ...Object.values(state.witnesses)].flatMap(([one]) => one?.name ?? []);
  if (unusual.length + samples.length > MOST_NAMES) return undefined;
  return {
    unusual,
    samples,
    loads: [...state.nodes.values()].flatMap(({ name, load }) => (load > 0 ? [[name, load]] : [])),
    isPartlyMarked: marked.length > 0 && marked.length < all.length,
    excluded: state.settings.excluded?.text ?? '',
  };
}

/** Spec, decision and status agree, and its nodes and its claim are in order. */
function isPlain(state: State, egressIP: EgressIPState): boolean {
  const { observed, decided, requested, assignments, invalid } = egressIP;
  if (observed === undefined || decided?.uid !== observed.uid) return false;
  if (egressIP.isWaiting || state.rebalancers.has(egressIP) || invalid.length > 0) return false;
  const claim = observed.claim && state.claims.entries.get(claimKey(observed.claim));
  const hasClaim = state.claims.listed && claim?.observed && claim.decided?.stage !== 'Releasing';
  if (observed.claim !== undefined && !hasClaim) return false;
  const written = new Map(observed.items.map((item) => [item.egressIP, item.node]));
  const sizes = [assignments.size, observed.items.length, decided.placements.length];
  if (requested.size === 0 || sizes.some((size) => size !== requested.size)) return false;
  return decided.placements.every(({ address, node: name }) => {
    const node = state.nodes.get(name);
    if (node?.usable !== true || node.draining || node.cordoned) return false;
    // A command takes the used capacity from the CloudPrivateIPConfigs.
    if (state.cloud && !node.cloudAddresses.has(address)) return false;
    return written.get(address) === name && [...state.requesters.of(address)].length === 1;
  });
}
