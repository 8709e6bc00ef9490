/** Namespaces, pods, and EgressIPs that select them. */
import type { Labels } from '../../core/annotations.ts';
import type { ApiObject } from '../../dev/controlplane/api.ts';

export const namespaceObject = (name: string, labels: Labels): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, labels },
});

export const podObject = (name: string, labels: Labels): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels },
  spec: { nodeName: 'one', containers: [{ name, image: 'none' }] },
});

export const tenantEgressIP = (name: string, address: string, tenant: string): ApiObject => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'EgressIP',
  metadata: { name },
  spec: {
    egressIPs: [address],
    namespaceSelector: { matchLabels: { tenant } },
    egressNodeSelector: {},
  },
});
