/** What the real cluster manager needs in a cluster, beyond what the stand-ins need. */
import { BUILT_IN_ACCOUNT, BUILT_IN_NAMESPACE } from '../emulators/built-in/requests.ts';
import type { Api, ApiObject } from '../controlplane/api.ts';
import { eventually } from '../controlplane/wait.ts';

const rbac = 'rbac.authorization.k8s.io';
const name = `${BUILT_IN_ACCOUNT}-real`;

/** With these it also serves the default network. Its rights for EgressIPs are the stand-in's. */
const identity: readonly ApiObject[] = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: BUILT_IN_NAMESPACE } },
  {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRole',
    metadata: { name },
    rules: [
      { apiGroups: [''], resources: ['nodes', 'services'], verbs: ['get', 'list', 'watch'] },
      { apiGroups: [''], resources: ['nodes/status'], verbs: ['patch', 'update'] },
      { apiGroups: [''], resources: ['events'], verbs: ['create', 'patch'] },
      { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: ['list', 'watch'] },
      { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['get', 'update'] },
    ],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: { name },
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name },
    subjects: [{ kind: 'ServiceAccount', name: BUILT_IN_ACCOUNT, namespace: BUILT_IN_NAMESPACE }],
  },
];

export async function applyIdentity(api: Api): Promise<void> {
  for (const object of identity) await api.apply(object);
}

/** It watches these for networks. Sluice does not read them, so they need no schema. */
const networkKinds = [
  ['k8s.cni.cncf.io', 'NetworkAttachmentDefinition', 'network-attachment-definitions', 'v1'],
  ['k8s.cni.cncf.io', 'IPAMClaim', 'ipamclaims', 'v1alpha1'],
  ['k8s.ovn.org', 'UserDefinedNetwork', 'userdefinednetworks', 'v1'],
] as const;

export async function applyNetworkKinds(api: Api): Promise<void> {
  const schema = {
    openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  };
  for (const [group, kind, plural, version] of networkKinds) {
    const versions = [{ name: version, served: true, storage: true, schema }];
    await api.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
    });
    await eventually(`${plural} are served`, async () => {
      return (await api.call('GET', `/apis/${group}/${version}/${plural}`)).status === 200;
    });
  }
}
