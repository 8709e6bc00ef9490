/** The rule: an address changes its tenant only after its hold, or by an administrator's word. */
import { type Claim, claimKey } from '../../../core/events/claims.ts';
import { printable } from '../../../core/sentences.ts';
import { ownerOf } from '../placement/ownership.ts';
import type { State } from '../state/state.ts';
import { ASK, rangeRefusal, type Refusal } from './checks.ts';
import { ALL_HELD, describeEarlier, UNAVAILABLE } from './conditions.ts';
import { areAllHeld, homeOf, isSameTenant, userOf } from './holds.ts';
import { hostsOf } from './hosts.ts';
import type { Tenancy } from './state.ts';

/**
 * Why this claim may not have this address. Every grant passes here, and what the claim asks for
 * plays no part. `kept` is the tenant of an EgressIP with the address that has this claim's name.
 */
export function grantRefusal(
  state: State,
  claim: Claim,
  address: string,
  kept?: Omit<Tenancy, 'address' | 'state' | 'sinceMs'>,
): Refusal | undefined {
  const { claims } = state;
  const key = claimKey(claim);
  const recorded = claims.ledger.get(address);
  const last = kept ?? (recorded?.state === 'held' ? recorded : undefined);
  const isOwn = last !== undefined && isSameTenant(last, claim);
  // An address that no range has any longer can only return to its tenant.
  const home = homeOf(claims, address, isOwn ? last.range : '');
  if (home !== claim.range) {
    const message = `${address} is not in range ${claim.range}; ${ASK} which addresses it has`;
    return { reason: 'InvalidAddresses', message: printable(message) };
  }
  const range = claims.layout.ranges.get(home);
  const refusal = rangeRefusal(claim, range);
  if (refusal !== undefined || range === undefined) return refusal;
  const receiver = range.handOver.get(address);
  if (receiver !== undefined && receiver !== key) return UNAVAILABLE;
  if (kept !== undefined) return isOwn && !isLost(state, key, address) ? undefined : UNAVAILABLE;
  const { reserved } = hostsOf(state, range.spec.nodeSelector);
  if (userOf(state, address) !== '' || reserved.has(address)) return UNAVAILABLE;
  if (isOwn || receiver === key || range.endHolds.has(address)) return undefined;
  if (recorded === undefined) return areAllHeld(claims, home) ? ALL_HELD : undefined;
  return last?.claim === key ? { ...UNAVAILABLE, message: describeEarlier(address) } : UNAVAILABLE;
}

/** A creation that was under way when the log was lost may have given an address twice. */
function isLost(state: State, key: string, address: string): boolean {
  const entry = state.claims.entries.get(key);
  const own = state.egressIPs.get(entry?.egressIP?.name ?? '');
  return own ? (ownerOf(state, address) ?? own) !== own : userOf(state, address, entry) !== '';
}
