/** Why a claim is refused. A tenant reads these sentences, so they name no other tenant. */
import { type Claim, egressIPNameOf } from '../../../core/events/claims.ts';
import { everything } from '../../../core/events/label-selector.ts';
import { compile } from '../../../core/selector.ts';
import { count, printable } from '../../../core/sentences.ts';
import type { State } from '../state/state.ts';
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
