/** Objections to the first write: another EgressIP controller, or a CRD that is too old. */
import { hasField } from '../../../core/egressip-crd.ts';
import { property, textOf } from '../../../core/json.ts';
import type { KubeAnswer } from '../../../core/ports.ts';
import type { BuiltIn } from '../../../core/ways.ts';
import type { Objection } from '../state/standing.ts';
import { isSwitchedOff } from './built-in-feature.ts';
import { type Answers, infrastructurePath } from './refusals.ts';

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
/** A stopping leader leaves a lease of one second, and a standby tries every 26 to 57 s. */
const HAND_OVER_MS = 70_000;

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

export const managerPaths: readonly string[] = evidence.managers.flatMap(
  ({ deployment, lease, configMaps }) => [deployment, lease, ...configMaps],
);

/** On OpenShift, any tenant may create a project with the name of upstream's namespace. */
export function managersIn(answers: Answers): typeof evidence.managers {
  const exists = (path: string): boolean => answers.get(path)?.status === 200;
  const own = evidence.managers
    .slice(1)
    .filter(({ deployment, lease }) => exists(deployment) || exists(lease));
  return exists(infrastructurePath) && own.length > 0 ? own : evidence.managers;
}

/** All paths of the evidence. */
export const evidencePaths: readonly string[] = [evidence.crd, infrastructurePath, ...managerPaths];

/**
 * It shows no second writer. A rollout may only replace a cluster manager that is off by another.
 * With the old CRD, only EgressIPs without a selector have to wait.
 */
export const isDoubt = ({ kind }: Objection): boolean => kind !== 'controller' && kind !== 'lease';

export const objectionsText = (objections: readonly Objection[]): string =>
  objections.map(({ text }) => text).join('; ');

/**
 * `answers` has the answer for each path, success or not.
 * An old status is not evidence: a controller that has nothing to do writes nothing for weeks.
 */
export function objectionsOf(
  answers: ReadonlyMap<string, KubeAnswer>,
  nowMs: number,
): readonly Objection[] {
  const forbidden = evidencePaths.filter((path) => answers.get(path)?.status === 403);
  if (forbidden.length > 0)
    return [{ kind: 'unread', about: '', text: `not allowed to read ${forbidden.join(' and ')}` }];
  const found = (path: string): unknown => answers.get(path)?.body;
  const managers = managersIn(answers).map(({ namespace, deployment, lease }) =>
    answers.get(deployment)?.status === 200
      ? deploymentObjection(found(deployment), namespace, answers)
      : leaseObjection(found(lease), namespace, nowMs),
  );
  return [...managers, crdObjection(answers.get(evidence.crd))].filter((one) => one !== undefined);
}

function deploymentObjection(
  deployment: unknown,
  about: string,
  answers: ReadonlyMap<string, KubeAnswer>,
): Objection | undefined {
  const name = `Deployment ${about}/${MANAGER}`;
  const spec = property(deployment, 'spec');
  const status = property(deployment, 'status');
  const running = Number(property(status, 'replicas') ?? 0);
  if (property(spec, 'replicas') === 0 && running === 0) return undefined;
  if (isSwitchedOn(deployment, about, answers))
    return { kind: 'controller', about, text: `${name} also assigns egress IPs` };
  const updated = Number(property(status, 'updatedReplicas') ?? 0);
  const generation = Number(property(deployment, 'metadata', 'generation') ?? 0);
  const seen = Number(property(status, 'observedGeneration') ?? 0);
  if (seen >= generation && updated === running) return undefined;
  return { kind: 'rollout', about, text: `${name} is still being rolled out` };
}

const bodyAt = (answers: Answers, path: string): unknown =>
  answers.get(path)?.status === 200 ? answers.get(path)?.body : undefined;

const isSwitchedOn = (deployment: unknown, namespace: string, answers: Answers): boolean =>
  !isSwitchedOff(property(deployment, 'spec', 'template', 'spec'), (name) =>
    bodyAt(answers, configMapOf(namespace, name)),
  );

/** It runs if it has a ready pod, and its lease, if there is one, has not lapsed. */
export function builtInOf(answers: Answers, nowMs: number): BuiltIn {
  if (managerPaths.some((path) => answers.get(path)?.status === 403)) return 'unknown';
  const states = managersIn(answers).map((manager): BuiltIn => {
    const [deployment, lease] = [manager.deployment, manager.lease].map((at) =>
      bodyAt(answers, at),
    );
    if (deployment === undefined && lease === undefined) return 'absent';
    if (deployment !== undefined && !isSwitchedOn(deployment, manager.namespace, answers))
      return 'off';
    if (deployment !== undefined && !(Number(property(deployment, 'status', 'readyReplicas')) > 0))
      return 'down';
    const renewedMs = Date.parse(textOf(property(lease, 'spec', 'renewTime')));
    const lastsMs = 1_000 * Number(property(lease, 'spec', 'leaseDurationSeconds'));
    return nowMs - renewedMs > Math.max(lastsMs, HAND_OVER_MS) ? 'down' : 'runs';
  });
  return (['runs', 'down', 'off'] as const).find((one) => states.includes(one)) ?? 'absent';
}

/** Where the cluster manager runs in another cluster, only its lease is here. */
function leaseObjection(lease: unknown, about: string, nowMs: number): Objection | undefined {
  const renewedMs = Date.parse(textOf(property(lease, 'spec', 'renewTime')));
  if (Number.isNaN(renewedMs) || nowMs - renewedMs > STOPPED_MS) return undefined;
  const text = `a cluster manager of OVN-Kubernetes holds the Lease ${about}/${LEASE}`;
  return { kind: 'lease', about, text };
}

/** Without the field the API server drops the selector of every EgressIP without an error. */
function crdObjection(answer: KubeAnswer | undefined): Objection | undefined {
  if (answer?.status !== 200 || hasField(answer.body, 'spec', 'egressNodeSelector'))
    return undefined;
  const text = 'the CRD of EgressIP has no egressNodeSelector: the API server drops that field';
  return { kind: 'old-crd', about: '', text };
}

export const crdKeepsSelectors = (answers: Answers): boolean =>
  hasField(bodyAt(answers, evidence.crd), 'spec', 'egressNodeSelector');

/** Whether the status of an EgressIP can have conditions. If the CRD cannot be read, it cannot. */
export const crdKeepsConditions = ({ status, body }: KubeAnswer): boolean =>
  status === 200 && hasField(body, 'status', 'conditions');
