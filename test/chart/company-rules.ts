/** Admission rules as companies have them. */
import type { ApiObject } from '../../dev/controlplane/api.ts';

export const OWNER = 'corp.example/owner';
export const EDITOR = 'corp.example/changed-by';

interface Match {
  readonly operations: readonly string[];
  readonly resources: readonly string[];
}

const matching = ({ operations, resources }: Match): object => ({
  resourceRules: [{ apiGroups: ['*'], apiVersions: ['*'], operations, resources }],
});

const WRITES = ['CREATE', 'UPDATE'];
const ALL_BUT_NODES = ['egressips', 'egressipclaims', 'egressipranges'];

function mutation(apiVersion: string, name: string, match: Match, expression: string): ApiObject[] {
  const metadata = { name };
  const mutations = [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }];
  const spec = { matchConstraints: matching(match), reinvocationPolicy: 'Never', mutations };
  return [
    { apiVersion, kind: 'MutatingAdmissionPolicy', metadata, spec },
    { apiVersion, kind: 'MutatingAdmissionPolicyBinding', metadata, spec: { policyName: name } },
  ];
}

const setting = (fields: string): string => `Object{metadata: Object.metadata{${fields}}}`;

/** Each write of these objects leaves a label and an annotation. */
export const addOwner = (apiVersion: string): readonly ApiObject[] =>
  mutation(
    apiVersion,
    'add-owner',
    { operations: WRITES, resources: ALL_BUT_NODES },
    setting(`labels: {'${OWNER}': 'net'}, annotations: {'corp.example/ticket': '7'}`),
  );

/** Each write overwrites an annotation with the name of its client. */
export const stampEditor = (apiVersion: string, more: readonly string[] = []): ApiObject[] =>
  mutation(
    apiVersion,
    'stamp-editor',
    { operations: WRITES, resources: [...ALL_BUT_NODES, ...more] },
    setting(`annotations: {'${EDITOR}': request.userInfo.username}`),
  );

/** A new EgressIP is denied without the label. */
export function requireOwner(): readonly ApiObject[] {
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const metadata = { name: 'require-owner' };
  const matchConstraints = matching({ operations: ['CREATE'], resources: ['egressips'] });
  const validations = [{ expression: `object.metadata.?labels[?'${OWNER}'].hasValue()` }];
  const binding = { policyName: metadata.name, validationActions: ['Deny'] };
  const spec = { matchConstraints, validations };
  return [
    { apiVersion, kind: 'ValidatingAdmissionPolicy', metadata, spec },
    { apiVersion, kind: 'ValidatingAdmissionPolicyBinding', metadata, spec: binding },
  ];
}
