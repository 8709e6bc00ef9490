/** The conditions and reasons of the original operator (rule B14), as data. */
import assert from 'node:assert/strict';
import type { Condition } from '../../../core/events/bgp.ts';

interface Reasons {
  readonly good: string;
  /** The reasons of the original operator for failures. */
  readonly failed: readonly string[];
  /** What it has no word for, because it does not wait: work that is under way. */
  readonly underWay: readonly string[];
}

export const seedReasons: Readonly<Record<string, Reasons>> = {
  NetworkOperatorPatched: {
    good: 'Patched',
    failed: ['PatchFailed', 'InvalidName'],
    underWay: ['Patching', 'Deleting'],
  },
  FRRNamespaceReady: { good: 'Ready', failed: ['WaitingForFRR'], underWay: [] },
  FRRConfigurationApplied: {
    good: 'Applied',
    failed: ['ApplyFailed'],
    underWay: [
      ...['Applying', 'Deleting', 'ReplacingSessions', 'KeepingSessions'],
      ...['RolloutStopped', 'RolloutHeld', 'RolloutBlocked'],
      ...['WaitingForNeighbors', 'WaitingForFRR'],
    ],
  },
  AWSEndpointsDiscovered: {
    good: 'Discovered',
    failed: ['AWSDiscoveryFailed', 'AWSCredentialsInvalid'],
    underWay: ['Discovering'],
  },
  AWSResourcesReconciled: {
    good: 'Reconciled',
    failed: ['AWSReconcileFailed'],
    underWay: ['Reconciling', 'NotDiscovered'],
  },
  CUDNCreated: {
    good: 'Created',
    failed: ['CUDNFailed', 'DuplicateNetwork', 'NamespaceNotReady'],
    underWay: [
      ...['Creating', 'Applying', 'Withdrawing', 'Deleting', 'Terminating'],
      ...['WaitingForConfig', 'WaitingForNetwork'],
    ],
  },
  RouteAdvertisementsCreated: {
    good: 'Created',
    failed: ['RAFailed'],
    underWay: ['Creating', 'Applying', 'WaitingForAcceptance', 'WaitingForCUDN'],
  },
};

/** Throws when a condition of the original operator has a reason that dashboards do not know. */
export function checkReason({ type, status, reason, message }: Condition): void {
  const known = seedReasons[type];
  // These need an object of v1beta1, which the original operator does not have.
  const ofBeta = ['Conflict', 'WaitingForCloudCredentials', 'RouteServerNotFound'];
  if (known === undefined || ofBeta.includes(reason)) return;
  const { good, failed, underWay } = known;
  const allowed = status === 'True' ? [good] : [...failed, ...underWay];
  assert.ok(allowed.includes(reason), `${type} is ${status} because of ${reason}: ${message}`);
}
