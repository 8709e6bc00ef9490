/** Admission control that stops all changes of EgressIPs. The EgressIP `web` must exist. */
import { type ApiObject, pathOf } from '../../../dev/controlplane/api.ts';
import { untilPoliciesApply } from '../../../dev/controlplane/policies.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { egressIPs } from '../../../dev/cluster/objects.ts';
import type { System } from '../../../dev/cluster/system.ts';

const apiVersion = 'admissionregistration.k8s.io/v1';
const metadata = { name: 'freeze' };
const rule = {
  apiGroups: ['k8s.ovn.org'],
  apiVersions: ['*'],
  operations: ['UPDATE'],
  resources: ['egressips', 'egressips/status'],
};

export const changeFreeze: readonly ApiObject[] = [
  {
    apiVersion,
    kind: 'ValidatingAdmissionPolicy',
    metadata,
    spec: {
      matchConstraints: { resourceRules: [rule] },
      validations: [{ expression: 'false', message: 'change freeze until Monday' }],
    },
  },
  {
    apiVersion,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata,
    spec: { policyName: metadata.name, validationActions: ['Deny'] },
  },
];

const webhook = {
  name: 'audit.example.com',
  clientConfig: { url: 'https://127.0.0.1:9/' },
  rules: [rule],
  sideEffects: 'None',
  admissionReviewVersions: ['v1'],
};

export const deadWebhook: readonly ApiObject[] = [
  { apiVersion, kind: 'ValidatingWebhookConfiguration', metadata, webhooks: [webhook] },
];

const anyChange = { metadata: { labels: { changed: 'true' } } };

export async function blockWrites(system: System, blocker: readonly ApiObject[]): Promise<void> {
  system.plane.expectRefusal(/sluice-publisher .*change freeze until Monday/);
  for (const object of blocker) await system.api.apply(object);
  await untilAllowed(system, 'web', anyChange, false);
}

export async function allowWrites(system: System): Promise<void> {
  for (const object of [...changeFreeze, ...deadWebhook])
    await system.api.call('DELETE', pathOf(object));
  await untilAllowed(system, 'web', anyChange, true);
}

/** As in a cluster without the chart's policy, anybody may then write any mark. */
export async function allowAnyMark({ api }: System): Promise<void> {
  await api.delete(`/apis/${apiVersion}/validatingadmissionpolicies/sluice-egressip-mark`);
  await untilPoliciesApply(api);
}

/** Waits until the server has compiled a policy, and allows or denies this patch. */
async function untilAllowed(
  { api }: System,
  name: string,
  patch: object,
  isAllowed: boolean,
): Promise<void> {
  const path = `${egressIPs}/${name}?dryRun=All`;
  const what = `changes of ${name} are ${isAllowed ? 'allowed' : 'denied'}`;
  await eventually(what, { everyMs: 50 }, async () => {
    const { status } = await api.call('PATCH', path, patch, 'application/merge-patch+json');
    return status < 400 === isAllowed;
  });
}
