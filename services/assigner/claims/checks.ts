/** Why a claim is refused. A tenant reads these sentences, so they name no other tenant. */
import {
  type Claim,
  claimKey,
  egressIPNameOf,
  restoreAnnotations,
} from '../../../core/events/claims.ts';
import { everything } from '../../../core/events/label-selector.ts';
import { compile } from '../../../core/selector.ts';
import { count, printable } from '../../../core/sentences.ts';
import type { State } from '../state/state.ts';
import { askedBy, ownHolds } from './holds.ts';
import type { RangeLayout } from './layout.ts';
import { canSharePods, Rivals } from './rivals.ts';
import type { Entry } from './state.ts';

export interface Refusal {
  readonly reason: string;
  readonly message: string;
}

export const ASK = 'ask an administrator';

/** Whether its range exists, and is meant for its namespace. */
export function rangeRefusal(claim: Claim, range: RangeLayout | undefined): Refusal | undefined {
  if (range === undefined)
    return {
      reason: 'RangeNotFound',
      message: `there is no EgressIPRange ${claim.range}; ${ASK} which range to use`,
    };
  if (range.invalid !== '')
    return {
      reason: 'RangeInvalid',
      message: `range ${claim.range} is invalid; ${ASK} to correct it`,
    };
  if (range.namespaces.matches(claim.namespaceLabels)) return undefined;
  return {
    reason: 'NotAllowed',
    message: `this namespace may not use range ${claim.range}; ${ASK} to allow it`,
  };
}

/** The holds of deleted claims count too, or a loop of new names would take every address. */
export function limitRefusal(
  { claims }: State,
  entry: Entry,
  claim: Claim,
  range: RangeLayout,
): Refusal | undefined {
  const { name, maxPerNamespace: most } = range.spec;
  const others = [...claims.seated.of(claim.namespace)].filter((one) => one !== entry);
  const inRange = ({ observed, decided, egressIP }: Entry): boolean =>
    (observed?.range ?? egressIP?.claim?.range ?? decided?.allocation?.range) === name;
  const seated = others.filter(inRange);
  if (seated.length >= most) {
    const limit = `this namespace may have ${count(most, 'claim')} on range ${name}`;
    return {
      reason: 'TooManyClaims',
      message: `${limit}; delete one, or ${ASK} to raise the limit`,
    };
  }
  const holds = (claims.leftBy.get(claim.namespaceUid) ?? []).filter(
    (one) => one.range === name && one.state === 'held',
  );
  const former = new Set(holds.map((one) => one.claim));
  if (former.has(entry.key) || former.union(new Set(seated.map(({ key }) => key))).size < 2 * most)
    return undefined;
  const [first = ''] = [...former].sort();
  const remedy = `use the name ${first.split(':')[1]} again, or ${ASK} to end the holds`;
  return {
    reason: 'TooManyHolds',
    message: `addresses are still held for deleted claims of this namespace; ${remedy}`,
  };
}

/** A copy of a claim asks for the addresses of the original, although its spec has none. */
export const orRemoveReceipt = (claim: Claim): string =>
  askedBy(claim).length > claim.addresses.length
    ? `; to take other addresses, remove the annotation ${restoreAnnotations.addresses}`
    : '';

/** Whether it may ask for these addresses. A restored claim may ask for all that it had. */
export function askRefusal({ claims }: State, claim: Claim): Refusal | undefined {
  const { layout } = claims;
  const [asked, own] = [askedBy(claim), ownHolds(claims, claim)];
  const refusal = (reason: string, text: string): Refusal => ({
    reason,
    message: printable(text) + orRemoveReceipt(claim),
  });
  const hadIt = (one: string): boolean =>
    own.includes(one) && claim.receipt?.addresses.includes(one) === true;
  const isOutside = (one: string): boolean => layout.groupOf(one)?.range !== claim.range;
  const [outside] = asked.every(hadIt) ? [] : asked.filter(isOutside);
  if (outside !== undefined)
    return refusal(
      'InvalidAddresses',
      `${outside} is not in range ${claim.range}; ${ASK} which addresses it has`,
    );
  const groups = asked.map((one) => layout.groupOf(one) ?? one);
  if (new Set(groups).size < asked.length)
    return refusal(
      'InvalidAddresses',
      `ask for at most one address of each group of range ${claim.range}`,
    );
  // A claim that asks for new addresses each time would leave a hold each time.
  const { handOver } = layout.ranges.get(claim.range) ?? {};
  const fresh = asked.filter((one) => !own.includes(one) && handOver?.get(one) !== claimKey(claim));
  const left = own.find((one) =>
    fresh.some((other) => layout.groupOf(other) === layout.groupOf(one)),
  );
  if (left === undefined) return undefined;
  return refusal(
    'TooManyHolds',
    `${left} is still held for this claim; ask for it, or ${ASK} to end the hold`,
  );
}

/** A tenant must not escape the address that an administrator has given its pods. */
export function podRefusal(state: State, entry: Entry, claim: Claim): Refusal | undefined {
  const { claims } = state;
  const { problem } = compile(claim.podSelector ?? everything);
  if (problem !== undefined)
    return { reason: 'InvalidSelector', message: `correct the podSelector: ${printable(problem)}` };
  if (claims.rivals === undefined) {
    claims.rivals = new Rivals();
    for (const { name, observed } of state.egressIPs.values()) claims.rivals.set(name, observed);
  }
  const rival = claims.rivals.find(claim.namespaceLabels, claim.podSelector, egressIPNameOf(claim));
  // The EgressIP of another claim may still be on its way.
  const coming = [...claims.seated.of(claim.namespace)].find(
    (one) =>
      one !== entry &&
      isComing(one) &&
      canSharePods(claim.podSelector, one.decided?.allocation?.podSelector),
  );
  if (rival === undefined && coming === undefined) return undefined;
  const name = rival === undefined ? coming?.observed?.name : rival.claim?.name;
  const other = name === undefined ? 'an EgressIP of an administrator' : `claim ${name}`;
  const escape =
    entry.egressIP && canSharePods(entry.egressIP.podSelector, rival?.podSelector)
      ? 'pods may leave with either address until you delete this claim, or choose other pods'
      : `choose other pods, or ${ASK}`;
  const remedy = name === undefined ? escape : 'give each its own pods with podSelector';
  return { reason: 'SelectsSamePods', message: `${other} can select the same pods; ${remedy}` };
}

const isComing = ({ decided }: Entry): boolean =>
  decided?.write === 'create' || (decided?.write === 'update' && decided.isGranted);
