/** What the labels of a node say about its part in the cluster. */
import type { Labels } from './annotations.ts';
import type { Selector } from './selector.ts';

/** Clusters that were installed before OpenShift 4.12 may have only the role `master`. */
export const isControlPlane = (labels: Labels): boolean =>
  ['control-plane', 'master'].some((role) => `node-role.kubernetes.io/${role}` in labels);

/**
 * Whether OVN-Kubernetes ignores the node (rule E5). `ovnkube-node` does not run on Windows, and
 * `others` is the selector of SLUICE_NO_HOSTSUBNET_NODES.
 */
export const isExcluded = (labels: Labels, others: Selector | undefined): boolean =>
  labels['kubernetes.io/os'] === 'windows' || others?.matches(labels) === true;
