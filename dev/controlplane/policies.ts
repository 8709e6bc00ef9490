/** Waits for the API server, which loads changed admission policies only once a second. */
import { randomUUID } from 'node:crypto';
import type { Api } from './api.ts';
import { eventually, MAX_WAIT_MS } from './wait.ts';

const apiVersion = 'admissionregistration.k8s.io/v1';
/** The name of the policy that shows the loading, and of its binding. It limits nothing else. */
export const LOADING_POLICY = 'test-policies-are-loaded';
const metadata = { name: LOADING_POLICY };

/** The `apiVersion` of MutatingAdmissionPolicy on this server, which is beta before 1.36. */
export async function mutatingPolicyVersion(api: Api): Promise<string> {
  const resources = (await api.get(`/apis/${apiVersion}`)).resources as { kind: string }[];
  const isStable = resources.some(({ kind }) => kind === 'MutatingAdmissionPolicy');
  return isStable ? apiVersion : `${apiVersion}beta1`;
}

/**
 * Resolves when all earlier changes of validating policies are in force. It changes a policy of its
 * own last, and waits until that one answers.
 */
export async function untilPoliciesApply(api: Api): Promise<void> {
  const message = randomUUID();
  const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'] };
  const resourceRules = [{ ...rule, resources: ['podtemplates'], resourceNames: [metadata.name] }];
  await api.apply({
    apiVersion,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata,
    spec: { policyName: metadata.name, validationActions: ['Deny'] },
  });
  await api.apply({
    apiVersion,
    kind: 'ValidatingAdmissionPolicy',
    metadata,
    spec: { matchConstraints: { resourceRules }, validations: [{ expression: 'false', message }] },
  });
  const trial = { metadata, template: { spec: { containers: [{ name: 'a', image: 'a' }] } } };
  const path = '/api/v1/namespaces/default/podtemplates?dryRun=All';
  const waiting = { withinMs: MAX_WAIT_MS, everyMs: 50 };
  await eventually('the admission policies are loaded', waiting, async () => {
    const { body } = await api.call('POST', path, trial);
    return String(body?.message).includes(message);
  });
}
