/** Waits for the API server, which loads changed admission policies only once a second. */
import { randomUUID } from 'node:crypto';
import { type Api, EGRESS_IPS } from './api.ts';
import { eventually, MAX_WAIT_MS } from './wait.ts';

const apiVersion = 'admissionregistration.k8s.io/v1';
/** The name of the policies that show the loading, and of the only objects that they refuse. */
export const LOADING_POLICY = 'test-policies-are-loaded';
const metadata = { name: LOADING_POLICY };

/** The `apiVersion` of MutatingAdmissionPolicy on this server, which is beta before 1.36. */
export async function mutatingPolicyVersion(api: Api): Promise<string> {
  const resources = (await api.get(`/apis/${apiVersion}`)).resources as { kind: string }[];
  const isStable = resources.some(({ kind }) => kind === 'MutatingAdmissionPolicy');
  return isStable ? apiVersion : `${apiVersion}beta1`;
}

/**
 * Resolves when all earlier changes of admission policies are in force. It changes policies of its
 * own last, and waits until those answer.
 */
export async function untilPoliciesApply(api: Api): Promise<void> {
  await Promise.all([untilValidatingApply(api), untilMutatingApply(api)]);
}

async function untilValidatingApply(api: Api): Promise<void> {
  const message = randomUUID();
  await api.apply({
    apiVersion,
    kind: 'ValidatingAdmissionPolicy',
    metadata,
    spec: {
      matchConstraints: creationOf('', 'podtemplates'),
      validations: [{ expression: 'false', message }],
    },
  });
  await api.apply({
    apiVersion,
    kind: 'ValidatingAdmissionPolicyBinding',
    metadata,
    spec: { ...bindingFor(message), validationActions: ['Deny'] },
  });
  const template = { spec: { containers: [{ name: 'a', image: 'a' }] } };
  await untilRefused(api, '/api/v1/namespaces/default/podtemplates', { template }, message);
}

/**
 * A mutating policy also needs the schema of its kind, for which the server looks every 5 s. Until
 * then it refuses the write. So the trial is an EgressIP, the only kind that the chart mutates.
 */
async function untilMutatingApply(api: Api): Promise<void> {
  const version = await mutatingPolicyVersion(api);
  const bindings = await api.call('GET', `/apis/${version}/mutatingadmissionpolicybindings`);
  // A server without a binding is spared the wait. Ours stays, so that a removal is awaited too.
  if (bindings.status === 404 || bindings.body.items?.length === 0) return;
  if ((await api.call('GET', `${EGRESS_IPS}?limit=1`)).status === 404) return;
  const missingField = randomUUID();
  const expression = `[JSONPatch{op: 'remove', path: '/${missingField}'}]`;
  await api.apply({
    apiVersion: version,
    kind: 'MutatingAdmissionPolicy',
    metadata,
    spec: {
      matchConstraints: creationOf('k8s.ovn.org', 'egressips'),
      reinvocationPolicy: 'Never',
      mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression } }],
    },
  });
  await api.apply({
    apiVersion: version,
    kind: 'MutatingAdmissionPolicyBinding',
    metadata,
    spec: bindingFor(missingField),
  });
  const trial = { apiVersion: 'k8s.ovn.org/v1', kind: 'EgressIP' };
  await untilRefused(api, EGRESS_IPS, trial, missingField);
}

/**
 * The server lists the bindings, and then compiles the policies one by one. A new policy alone can
 * thus answer while the bindings are old, so each trial also needs a binding of its own.
 */
function bindingFor(trial: string): object {
  const objectSelector = { matchLabels: { trial } };
  return { policyName: metadata.name, matchResources: { objectSelector } };
}

function creationOf(group: string, resource: string): object {
  const rule = { apiGroups: [group], apiVersions: ['v1'], operations: ['CREATE'] };
  return { resourceRules: [{ ...rule, resources: [resource], resourceNames: [metadata.name] }] };
}

async function untilRefused(api: Api, path: string, given: object, text: string): Promise<void> {
  const trial = { ...given, metadata: { ...metadata, labels: { trial: text } } };
  let answer = '';
  const waiting = { withinMs: MAX_WAIT_MS, everyMs: 50, detail: () => `: ${answer}` };
  await eventually('the admission policies are loaded', waiting, async () => {
    const { body } = await api.call('POST', `${path}?dryRun=All`, trial);
    answer = String(body?.message);
    return answer.includes(text);
  });
}
