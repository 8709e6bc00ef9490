/** Objections to the first write: another EgressIP controller, or a CRD that is too old. */
import { listOf, property, textOf } from '../../../core/json.ts';
import type { KubeAnswer } from '../../../core/ports.ts';
import { isSwitchedOff } from './built-in-feature.ts';
import { infrastructurePath } from './refusals.ts';

/** Where OVN-Kubernetes runs: upstream and on OpenShift. */
const NAMESPACES = ['ovn-kubernetes', 'openshift-ovn-kubernetes'];
const MANAGER = 'ovnkube-control-plane';
/** The shared configuration, and a copy for the control plane alone. */
const CONFIG_MAPS = ['ovnkube-config', 'ovnkube-control-plane-config'];
const LEASE = 'ovn-kubernetes-master';
/**
 * A lease is given back when its holder is replaced and renewed every 26 s after that. After this
 * time the holder has not been replaced, but stopped.
 */
const STOPPED_MS = 600_000;

const UNREAD = 'not allowed to read';
const ROLLING = 'is still being rolled out';
const OLD_CRD = 'the CRD of EgressIP has no egressNodeSelector: the API server drops that field';

const configMapOf = (namespace: string, name: string): string =>
  `/api/v1/namespaces/${namespace}/configmaps/${name}`;

/** The objects that are read, by name: the publisher needs no other rights to look. */
export const evidence = {
  crd: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/egressips.k8s.ovn.org',
  managers: NAMESPACES.map((namespace) => ({
    namespace,
    deployment: `/apis/apps/v1/namespaces/${namespace}/deployments/${MANAGER}`,
    lease: `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${LEASE}`,
    configMaps: CONFIG_MAPS.map((name) => configMapOf(namespace, name)),
  })),
} as const;

/** All paths of the evidence. */
export const evidencePaths: readonly string[] = [
  evidence.crd,
  infrastructurePath,
  ...evidence.managers.flatMap((one) => [one.deployment, one.lease, ...one.configMaps]),
];

export const isUnread = (objection: string): boolean => objection.startsWith(UNREAD);

/** A rollout may only replace a cluster manager that is off by another. */
export const isRollout = (objection: string): boolean => objection.endsWith(ROLLING);

/** It shows no second writer. With the old CRD, only EgressIPs without a selector are held. */
export const isDoubt = (objection: string): boolean =>
  isUnread(objection) || isRollout(objection) || objection === OLD_CRD;

/**
 * One sentence for each objection. `answers` has the answer for each path, success or not.
 * An old status is not evidence: a controller that has nothing to do writes nothing for weeks.
 */
export function objectionsOf(
  answers: ReadonlyMap<string, KubeAnswer>,
  nowMs: number,
): readonly string[] {
  const forbidden = evidencePaths.filter((path) => answers.get(path)?.status === 403);
  if (forbidden.length > 0) return [`${UNREAD} ${forbidden.join(' and ')}`];
  const found = (path: string): unknown => answers.get(path)?.body;
  const managers = evidence.managers.map(({ namespace, deployment, lease }) =>
    answers.get(deployment)?.status === 200
      ? deploymentObjection(found(deployment), namespace, answers)
      : leaseObjection(found(lease), namespace, nowMs),
  );
  return [...managers, crdObjection(answers.get(evidence.crd))].filter((one) => one !== '');
}

function deploymentObjection(
  deployment: unknown,
  namespace: string,
  answers: ReadonlyMap<string, KubeAnswer>,
): string {
  const name = `Deployment ${namespace}/${MANAGER}`;
  const spec = property(deployment, 'spec');
  const status = property(deployment, 'status');
  const running = Number(property(status, 'replicas') ?? 0);
  if (property(spec, 'replicas') === 0 && running === 0) return '';
  const configMaps = (own: string): unknown => {
    const answer = answers.get(configMapOf(namespace, own));
    return answer?.status === 200 ? answer.body : undefined;
  };
  if (!isSwitchedOff(property(spec, 'template', 'spec'), configMaps))
    return `${name} also assigns egress IPs`;
  const updated = Number(property(status, 'updatedReplicas') ?? 0);
  const generation = Number(property(deployment, 'metadata', 'generation') ?? 0);
  const seen = Number(property(status, 'observedGeneration') ?? 0);
  return seen >= generation && updated === running ? '' : `${name} ${ROLLING}`;
}

/** Where the cluster manager runs in another cluster, only its lease is here. */
function leaseObjection(lease: unknown, namespace: string, nowMs: number): string {
  const renewedMs = Date.parse(textOf(property(lease, 'spec', 'renewTime')));
  if (Number.isNaN(renewedMs) || nowMs - renewedMs > STOPPED_MS) return '';
  return `a cluster manager of OVN-Kubernetes holds the Lease ${namespace}/${LEASE}`;
}

/** Without the field the API server drops the selector of every EgressIP without an error. */
function crdObjection(answer: KubeAnswer | undefined): string {
  if (answer?.status !== 200 || hasField(answer.body, 'spec', 'egressNodeSelector')) return '';
  return OLD_CRD;
}

/** Whether the status of an EgressIP can have conditions. If the CRD cannot be read, it cannot. */
export const crdKeepsConditions = ({ status, body }: KubeAnswer): boolean =>
  status === 200 && hasField(body, 'status', 'conditions');

/** Whether the API server stores this field of a custom resource. */
function hasField(crd: unknown, part: 'spec' | 'status', field: string): boolean {
  const versions = listOf(property(crd, 'spec', 'versions'));
  const served = versions.find((version) => property(version, 'served') === true);
  const schema = property(served, 'schema', 'openAPIV3Schema', 'properties', part);
  const keepsAll = property(schema, 'x-kubernetes-preserve-unknown-fields') === true;
  return keepsAll || property(schema, 'properties', field) !== undefined;
}
