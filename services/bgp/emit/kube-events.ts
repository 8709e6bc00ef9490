/** The Kubernetes Events of a decision: one per transition of the phase or of a condition. */
import { isProblemWhenTrue, isWarning } from '../../../core/conditions.ts';
import { type Condition, failureReasons, type Phase } from '../../../core/events/bgp.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';

interface ResourceStatus {
  readonly phase: Phase;
  readonly conditions: readonly Condition[];
}

/** The condition that explains the phase; undefined = the resource is Ready. */
export function mainProblemOf({ phase, conditions }: ResourceStatus): Condition | undefined {
  if (phase === 'Ready') return undefined;
  const firstWith = (status: Condition['status']): Condition | undefined =>
    conditions.find((one) => one.status === status && !isProblemWhenTrue(one) && !isWarning(one));
  return refusalIn(phase, conditions) ?? firstWith('False') ?? firstWith('Unknown');
}

/** A refused first config explains the phase, although an earlier step is still under way. */
export function refusalIn<T extends Pick<Condition, 'reason'>>(
  phase: string,
  conditions: readonly T[],
): T | undefined {
  if (phase !== 'Degraded' || !conditions.some(({ reason }) => reason === 'Patching'))
    return undefined;
  return conditions.find(({ reason }) => reason === failureReasons.FRRConfiguration);
}

export function kubeEventsOf(
  previous: ResourceStatus | undefined,
  now: ResourceStatus,
  deleting: boolean,
): readonly KubeEvent[] {
  if (deleting) return deletionEvents(previous, now);
  return [...transitionEvents(previous, now), ...warningEvents(previous, now)];
}

function warningEvents(
  previous: ResourceStatus | undefined,
  now: ResourceStatus,
): readonly KubeEvent[] {
  return now.conditions
    .filter((one) => isWarning(one) && !previous?.conditions.some(({ type }) => type === one.type))
    .map(({ reason, message }) => ({ reason, type: 'Warning', note: message }));
}

function transitionEvents(
  previous: ResourceStatus | undefined,
  now: ResourceStatus,
): readonly KubeEvent[] {
  if (previous?.phase !== now.phase) {
    const problem = mainProblemOf(now);
    const type = now.phase === 'Degraded' ? 'Warning' : 'Normal';
    if (problem === undefined) return [{ reason: 'Ready', type, note: readyNote(now) }];
    return [{ reason: problem.reason, type, note: problem.message }];
  }
  return now.conditions.flatMap((condition): readonly KubeEvent[] => {
    const { type, status, reason, message: note } = condition;
    const was = previous.conditions.find((one) => one.type === type)?.status;
    if (was === undefined || was === status || status === 'Unknown') return [];
    const isProblem = status === 'False' && !reasonsInProgress.has(reason);
    return [{ reason, type: isProblem ? 'Warning' : 'Normal', note }];
  });
}

/** One when the deletion begins. */
function deletionEvents(
  previous: ResourceStatus | undefined,
  { conditions }: ResourceStatus,
): readonly KubeEvent[] {
  const isDeletion = ({ reason }: Condition): boolean => deletionReasons.has(reason);
  const condition = conditions.find(isDeletion);
  if (condition === undefined || previous?.conditions.some(isDeletion) === true) return [];
  return [{ reason: 'Deleting', type: 'Normal', note: condition.message }];
}

const readyNote = ({ conditions }: ResourceStatus): string =>
  conditions.find(({ type }) => type === 'SessionsEstablished' || type === 'CUDNCreated')
    ?.message ?? 'Ready';

const reasonsInProgress = new Set([
  'Applying',
  'Creating',
  'Patching',
  'WaitingForAcceptance',
  'WaitingForFRR',
  'WaitingForNetwork',
]);

const deletionReasons = new Set([
  'RoutingCRsExist',
  'FRRConfigurationsExist',
  'AWSResourcesExist',
  'Withdrawing',
  'Deleting',
]);
