/** The conditions of an EgressIP: whether all of its addresses are assigned, and why not. */
import { canonicalAddress } from '../../../../core/address.ts';
import { egressIPConditionTypes, isEgressIPCondition } from '../../../../core/conditions.ts';
import type { Condition, ObservedCondition } from '../../../../core/events/bgp.ts';
import type { Refusal, RefusalReason } from '../../../../core/events/decision.ts';
import type { Item } from '../../../../core/events/fact.ts';
import { count, describeTaken, list, printable } from '../../../../core/sentences.ts';
import { type TimedCondition, timedCondition } from '../../reconcile/conditions.ts';
import type { DesiredEgressIP, EgressIPTarget } from './target.ts';

/**
 * Sluice's conditions to write with these items; undefined = they stay. Beside conditions of others
 * they follow the items, because that write may conflict, and no address must wait for it.
 */
export function conditionsToWrite(
  egressIP: EgressIPTarget,
  desired: DesiredEgressIP,
  items: readonly Item[],
  writesItems: boolean,
): readonly TimedCondition[] | undefined {
  const observed = egressIP.conditions.filter(isEgressIPCondition);
  const isShared = hasForeignConditions(egressIP);
  if (isShared && writesItems) return undefined;
  const verdict = verdictOn(egressIP, desired, items);
  // The next decision or the cloud ends this in a moment: no write for it alone.
  if (verdict.reason === PENDING && !writesItems && !isShared) return undefined;
  if (agree(observed, verdict)) return undefined;
  // No `observedGeneration`: without a status subresource, each status increases the generation.
  return egressIPConditionTypes.map((type) =>
    timedCondition({ type, ...verdict }, 0, desired.atMs, observed),
  );
}

export const hasForeignConditions = ({ conditions }: EgressIPTarget): boolean =>
  !conditions.every(isEgressIPCondition);

/** Whether each type is there once, with this verdict. */
const agree = (
  observed: readonly ObservedCondition[],
  { status, reason, message }: Verdict,
): boolean =>
  observed.length === egressIPConditionTypes.length &&
  egressIPConditionTypes.every((type) => observed.some((one) => one.type === type)) &&
  observed.every(
    (one) => one.status === status && one.reason === reason && one.message === message,
  );

type Verdict = Omit<Condition, 'type'>;

const PENDING = 'Pending';

function verdictOn(
  { addresses, hasInvalidSelector }: EgressIPTarget,
  { refusals }: DesiredEgressIP,
  items: readonly Item[],
): Verdict {
  const all = new Set(addresses.map(canonicalAddress)).size;
  // An address that is listed twice is assigned nevertheless.
  const [first, ...others] = refusals.filter(({ reason }) => reason !== 'DuplicateAddress');
  const assigned = `${items.length} of ${count(all, 'address', 'addresses')} assigned`;
  if (first !== undefined) {
    const message = `${assigned}; ${explain([first, ...others])}`;
    return { status: 'False', reason: first.reason, message };
  }
  if (all === 0)
    return { status: 'False', reason: 'NoAddress', message: 'spec.egressIPs is empty' };
  if (hasInvalidSelector) {
    const message = `${assigned}; the egressNodeSelector is invalid, so no address fails over`;
    return { status: 'False', reason: 'InvalidSelector', message };
  }
  if (items.length < all) return { status: 'False', reason: PENDING, message: assigned };
  return { status: 'True', reason: 'Assigned', message: assigned };
}

/** `203.0.113.1, 203.0.113.2: no node matches the egressNodeSelector`. */
function explain(refusals: readonly Refusal[]): string {
  const byText = Map.groupBy(refusals, (refusal) => texts[refusal.reason](refusal));
  const parts = [...byText].map(([text, those]) => {
    return `${list(those.map(({ address }) => address))}: ${text}`;
  });
  return printable(list(parts));
}

/**
 * What does not change with the condition of each node: otherwise the object would be written each
 * time. `sluice why` and the Events have the details.
 */
const texts: Readonly<Record<RefusalReason, (refusal: Refusal) => string>> = {
  DuplicateAddress: () => 'listed more than once',
  InvalidAddress: () => 'not a valid IP address',
  InvalidSelector: () => 'the egressNodeSelector is invalid',
  AddressInUse: ({ egressIP }) => `belongs to EgressIP ${egressIP}`,
  HostConflict: describeTaken,
  NoMatchingNode: () => 'no node matches the egressNodeSelector',
  NoAvailableNode: () => 'no matching node is available',
  NoNetwork: () => 'outside the networks of the available nodes',
  NodesFull: () => 'every available node on its network is full',
  NeedsAnotherNode: () => 'needs another node',
  NotAssigned: () => 'not assigned by the built-in controller',
};
