/** A routing says on which nodes its pods have NAT. */
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { shapeOf } from '../../../core/routing/networks.ts';
import { type Nat, NAT_REASON, natOf, natText } from '../networks/nat.ts';
import { TYPE } from '../networks/no-nat.ts';
import { type ConditionResult, failed, inProgress, type PendingTimes } from '../state/condition.ts';
import type { Coverage, State } from '../state/state.ts';

/** A routing that was Ready stays so for this long. The copy of a new node needs less. */
const DEBOUNCE_MS = 10_000;
/** A router that changes its neighbors needs less. */
const MAX_FAULT_MS = 60_000;
/** The webhook of frr-k8s takes its time for the copies of 500 nodes. */
const MAX_PASS_MS = 300_000;

interface Routed {
  readonly network: ManagedObject | undefined;
  readonly coverage: Coverage | undefined;
  readonly wasReady: boolean;
}

/** It is shown only while it lasts. Another condition reports a network without any route. */
export function natConditions(
  state: State,
  { network, coverage, wasReady }: Routed,
  pendingTimes: PendingTimes,
): readonly ConditionResult[] {
  if (network === undefined || coverage === undefined) return [];
  if (coverage.missing.length === coverage.expected.length) return [];
  const all = natOf(state, { object: network, ...shapeOf(network) });
  const unexpected = all.filter((nat) => !isExpected(nat));
  const isHidden = unexpected.length > 0 && wasReady && !pendingTimes.isOver(TYPE, DEBOUNCE_MS);
  const shown = isHidden ? all.filter(isExpected) : all;
  if (shown.length === 0) return [];
  const message = shown.map((nat) => natText(nat)).join('; ');
  if (shown.every(isExpected)) return [{ ...failed(TYPE, NAT_REASON, message), phase: 'Ready' }];
  const patienceMs = shown.some((nat) => nat.state === 'fault') ? MAX_FAULT_MS : MAX_PASS_MS;
  const result = pendingTimes.isOver(TYPE, patienceMs) ? failed : inProgress;
  return [result(TYPE, NAT_REASON, message)];
}

const isExpected = ({ state }: Nat): boolean => state === 'expected';
