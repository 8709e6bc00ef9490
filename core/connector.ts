/**
 * How bgp-cloud-connector is recognised (ADR 61). Any tenant can copy the label of its Deployment,
 * but only an administrator can give a ServiceAccount its rights.
 */
import { accessReviewOf } from './access-review.ts';
import { property, textOf } from './json.ts';
import { kinds } from './kinds.ts';
import { integerOf } from './kube-object.ts';
import type { Collection, KubeObject, KubeRequest } from './ports.ts';

const SELECTOR = encodeURIComponent('app.kubernetes.io/name=openshift-bgp-cloud-connector');

export const SUCCESSORS: Collection = `/apis/apps/v1/deployments?labelSelector=${SELECTOR}`;

/** A Deployment with the connector's label. */
export interface Candidate {
  /** `namespace/name`. */
  readonly title: string;
  readonly namespace: string;
  /** The user name of its ServiceAccount. */
  readonly user: string;
  readonly isReady: boolean;
  readonly wantsPods: boolean;
}

export function candidateOf({ metadata, spec, status }: KubeObject): Candidate {
  const namespace = textOf(property(metadata, 'namespace'));
  const account = textOf(property(spec, 'template', 'spec', 'serviceAccountName')) || 'default';
  return {
    title: `${namespace}/${metadata.name}`,
    namespace,
    user: `system:serviceaccount:${namespace}:${account}`,
    isReady: integerOf(property(status, 'readyReplicas')) > 0,
    wantsPods: property(spec, 'replicas') !== 0,
  };
}

const MAX_REVIEWS_PER_NAMESPACE = 4;

/** A tenant with many copies can neither delay the search nor hide another namespace. */
export function withinLimit(candidates: readonly Candidate[]): readonly Candidate[] {
  const groups = Map.groupBy(candidates, ({ namespace }) => namespace);
  return [...groups.values()].flatMap((group) => group.slice(0, MAX_REVIEWS_PER_NAMESPACE));
}

/** Asks whether the candidate may write the status of the config, as only its operator does. */
export const connectorReviewOf = ({ user, namespace }: Candidate): KubeRequest =>
  accessReviewOf(user, namespace, {
    verb: 'update',
    group: 'networking.openshift.io',
    resource: kinds.BGPCloudConfiguration.plural,
    subresource: 'status',
    name: 'cluster',
  });
