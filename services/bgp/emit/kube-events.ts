/** The Kubernetes Events of a decision: one per transition of the phase or of a condition. */
import { isWarning, mainProblemOf, type ResourceStatus } from '../../../core/conditions.ts';
import type { Condition } from '../../../core/events/bgp.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';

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
