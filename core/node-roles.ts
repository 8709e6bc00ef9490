/** What the labels of a node say about its part in the cluster. */
import type { Labels } from './annotations.ts';
import type { Selector } from './selector.ts';

/** Clusters that were installed before OpenShift 4.12 may have only the role `master`. */
export const isControlPlane = (labels: Labels): boolean =>
  ['control-plane', 'master'].some((role) => `node-role.kubernetes.io/${role}` in labels);

/** In a compact cluster the nodes of the control plane are also workers. */
export const isOnlyControlPlane = (labels: Labels): boolean =>
  isControlPlane(labels) && !('node-role.kubernetes.io/worker' in labels);

/** `ovnkube-node` does not run on Windows. */
const isWindows = (labels: Labels): boolean => labels['kubernetes.io/os'] === 'windows';

/** Whether OVN-Kubernetes ignores the node (rule E5). `others` is SLUICE_NO_HOSTSUBNET_NODES. */
export const isExcluded = (labels: Labels, others: Selector | undefined): boolean =>
  isWindows(labels) || others?.matches(labels) === true;

/** The names of the nodes that can run pods of a routed network. */
export const linuxNodes = (nodes: ReadonlyMap<string, Labels>): readonly string[] =>
  [...nodes].filter(([, labels]) => !isWindows(labels)).map(([name]) => name);
