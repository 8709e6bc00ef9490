/** How conditions add up to the phase of a CUDNBgpConfig or CUDNBgpRouting. */
import type { Condition, Phase } from './events/bgp.ts';
import type { Failing } from './events/write-failure.ts';

/** The conditions of an EgressIP that Sluice writes. `Ready` is what GitOps tools look for. */
export const egressIPConditionTypes = ['Assigned', 'Ready'] as const;

export const isEgressIPCondition = ({ type }: Pick<Condition, 'type'>): boolean =>
  egressIPConditionTypes.some((one) => one === type);

/** From best to worst: Pending waits for something else, Degraded needs a person. */
export const phases: readonly Phase[] = ['Ready', 'Configuring', 'Pending', 'Degraded'];

export const worstPhase = (some: readonly Phase[]): Phase =>
  phases.findLast((phase) => some.includes(phase)) ?? 'Pending';

/** Only a routing is ever Pending: a CUDNBgpConfig waits for no other object (rule B14). */
export const configPhase = (phase: Phase): Phase => (phase === 'Pending' ? 'Configuring' : phase);

/** A refused write needs a person. All other failures pass, and the last good state still works. */
export const phaseOfFailure = (failing: Failing): Phase =>
  failing === 'denied' || failing === 'invalid' ? 'Degraded' : 'Ready';

const problemsWhenTrue = new Set(['DeletionBlocked', 'CleanupBlocked', 'ConflictingWriter']);

const warnings = new Set([
  'SubnetsExclusive',
  'AllZonesAdvertise',
  'AllNodesAdvertised',
  'AllRoutersUp',
  'AllRoutersAnswer',
]);

/** Such a condition exists only while it is False, and leaves the phase as it is. */
export const isWarning = ({ type }: Pick<Condition, 'type'>): boolean => warnings.has(type);

/** These only repeat the phase. The last three are those of v1beta1. */
export const repeatsPhase = ({ type }: Pick<Condition, 'type'>): boolean =>
  ['Ready', 'Available', 'Progressing', 'Degraded'].includes(type);

/** Most conditions report a problem when they are False, these when they are True. */
export const isProblemWhenTrue = ({ type }: Pick<Condition, 'type'>): boolean =>
  problemsWhenTrue.has(type);

const underWay: ReadonlySet<string> = new Set([
  'Applying',
  'Creating',
  'Patching',
  'Reconciling',
  'ReplacingSessions',
  'WaitingForAcceptance',
  'WaitingForFRR',
  'WaitingForNetwork',
]);

/** A step that is under way never makes a resource Degraded by itself. */
export const isUnderWay = ({ reason }: Pick<Condition, 'reason'>): boolean => underWay.has(reason);

export interface ResourceStatus {
  readonly phase: Phase;
  readonly conditions: readonly Condition[];
}

/** Returns the condition that explains the phase, or undefined if the resource is Ready. */
export function mainProblemOf({ phase, conditions }: ResourceStatus): Condition | undefined {
  if (phase === 'Ready') return undefined;
  const steps = conditions.filter((one) => !isProblemWhenTrue(one) && !isWarning(one));
  const unmet = steps.filter(({ status }) => status === 'False');
  const first = unmet[0] ?? steps.find(({ status }) => status === 'Unknown');
  if (phase !== 'Degraded') return first;
  const failure = unmet.find((one) => !isUnderWay(one));
  // Sessions depend on all earlier steps, so such a step says more than their loss.
  return failure === undefined || failure.type === 'SessionsEstablished' ? first : failure;
}
