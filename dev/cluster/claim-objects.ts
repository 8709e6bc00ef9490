/** Ranges and claims as their authors write them, and the login of a tenant. */
import { type Api, type ApiObject, openApi, pathOf } from '../controlplane/api.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { tokenOf } from '../controlplane/rights.ts';
import { eventually } from '../controlplane/wait.ts';

const apiVersion = 'sluice.dev/v1alpha1';
export const ranges = `/apis/${apiVersion}/egressipranges`;
export const claimsIn = (namespace: string): string =>
  `/apis/${apiVersion}/namespaces/${namespace}/egressipclaims`;

/** One group, which every namespace may claim from, unless `more` says otherwise. */
export function rangeObject(name: string, addresses: readonly string[], more = {}): ApiObject {
  const spec = { groups: [{ name: 'main', addresses }], namespaceSelector: {}, ...more };
  return { apiVersion, kind: 'EgressIPRange', metadata: { name }, spec };
}

export function claimObject(namespace: string, name: string, spec: object): ApiObject {
  return { apiVersion, kind: 'EgressIPClaim', metadata: { name, namespace }, spec };
}

/**
 * Creates a namespace, and returns a client with the rights that the chart gives its administrator.
 * No controller aggregates roles here, so the role is bound directly. The caller closes the client.
 */
export async function openTenant(plane: ControlPlane, namespace: string): Promise<Api> {
  const rbac = 'rbac.authorization.k8s.io';
  const metadata = { name: 'tenant', namespace };
  await plane.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  await plane.api.apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata });
  await plane.api.apply({
    apiVersion: `${rbac}/v1`,
    kind: 'RoleBinding',
    metadata,
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: 'sluice-claims-edit' },
    subjects: [{ kind: 'ServiceAccount', ...metadata }],
  });
  const token = await tokenOf(plane.api, namespace, metadata.name);
  const api = openApi({ server: plane.server, token, ca: () => plane.ca });
  await eventually(`${namespace} may list its claims`, async () => {
    return (await api.call('GET', claimsIn(namespace))).status === 200;
  });
  return api;
}

/** Waits until the condition Ready of a claim has this reason, and returns its addresses. */
export async function untilClaim(
  api: Api,
  claim: ApiObject,
  reason = 'Assigned',
): Promise<readonly string[]> {
  let status: { addresses?: string[]; conditions?: { type: string; reason: string }[] } = {};
  const waiting = { everyMs: 50, detail: () => JSON.stringify(status) };
  await eventually(`the claim ${claim.metadata.name} is ${reason}`, waiting, async () => {
    status = (await api.get(pathOf(claim))).status ?? {};
    return status.conditions?.find(({ type }) => type === 'Ready')?.reason === reason;
  });
  return status.addresses ?? [];
}
