/** Asks the API server whether the watcher and the publisher may do their work. */
import { type Finding, ok, problem, type Setup, unread } from '../../analysis/check.ts';
import { property } from '../../core/json.ts';
import { FRR_NAMESPACE, type Kind, kinds, withFrrIn } from '../../core/kinds.ts';
import type { Cluster, KubeRequest } from '../../core/ports.ts';
import { list } from '../../core/sentences.ts';
import { type Release, userOf } from '../shared/release.ts';

type Right = readonly [component: string, verb: string, kind: Kind, subresource?: string];

const statusRights: readonly Right[] = [
  ['publisher', 'patch', kinds.EgressIP],
  ['publisher', 'patch', kinds.EgressIP, 'status'],
];

/** The rights that egress IPs need. */
const egressRightsOf = (setup: Setup): readonly Right[] => [
  ['watcher', 'watch', kinds.Node],
  ['watcher', 'watch', kinds.EgressIP],
  ['watcher', 'watch', kinds.Namespace],
  ...writesOf(setup),
  ['publisher', 'create', kinds.Event],
];

function writesOf({ way, isShadow }: Setup): readonly Right[] {
  if (way === 'assist') return isShadow === true ? [] : [['publisher', 'patch', kinds.Node]];
  if (way === 'pools') return statusRights;
  return [...statusRights, ['publisher', 'create', kinds.CloudPrivateIPConfig]];
}

const bgpRights: readonly Right[] = [
  ['watcher', 'watch', kinds.CUDNBgpRouting],
  ['watcher', 'watch', kinds.BGPRouting],
  ['watcher', 'watch', kinds.BGPSessionState],
  ['publisher', 'patch', kinds.CUDNBgpRouting, 'status'],
  ['publisher', 'patch', kinds.BGPRouting, 'status'],
  ['publisher', 'create', kinds.ClusterUserDefinedNetwork],
  ['publisher', 'create', kinds.FRRConfiguration],
];

/** An installation may do without it (ADR 63). */
const referenceRight: Right = ['publisher', 'delete', kinds.RouteAdvertisements];

export async function rightsFinding(
  cluster: Cluster,
  release: Release,
  setup: Setup,
  frrNamespace: string,
  signal: AbortSignal,
): Promise<Finding> {
  const check = 'rights';
  const absent = ['watcher', 'publisher'].find((one) => userOf(release, one) === '');
  if (absent !== undefined)
    return { check, state: 'unknown', detail: `the ${absent} has no pod`, advice: '' };
  const egressRights = egressRightsOf(setup);
  const rights = userOf(release, 'bgp') === '' ? egressRights : [...egressRights, ...bgpRights];
  const asked = rights === egressRights ? rights : [...rights, referenceRight];
  const answers = await Promise.all(
    asked.map((right) => cluster.request(reviewOf(release, right, frrNamespace), signal)),
  );
  const failed = answers.find(({ status }) => status !== 201);
  if (failed !== undefined) return unread(check, failed);
  const missing = rights
    .filter((_, index) => property(answers[index]?.body, 'status', 'allowed') !== true)
    .map(([component, verb, { plural }, subresource]) => {
      return `the ${component} may not ${verb} ${plural}${subresource ? `/${subresource}` : ''}`;
    });
  if (missing.length > 0)
    return problem(check, list(missing), 'run helm upgrade, which restores the roles and bindings');
  if (answers.every(({ body }) => property(body, 'status', 'allowed') === true))
    return ok(check, 'the watcher may read, the publisher may write');
  const detail = 'the publisher may not withdraw a networkRef, so it advertises none';
  return { check, state: 'warning', detail, advice: 'give it that right (docs/guide/bgp.md)' };
}

/** A SubjectAccessReview is a question: the API server stores nothing. */
function reviewOf(
  release: Release,
  [component, verb, kind, subresource]: Right,
  frrNamespace: string,
): KubeRequest {
  const {
    apiVersion,
    plural: resource,
    namespace,
  } = withFrrIn(frrNamespace || FRR_NAMESPACE, kind);
  const group = apiVersion.split('/').at(-2) ?? '';
  const accounts = 'system:serviceaccounts';
  const spec = {
    user: userOf(release, component),
    groups: ['system:authenticated', accounts, `${accounts}:${release.namespace}`],
    resourceAttributes: { verb, group, resource, subresource, namespace },
  };
  return {
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/subjectaccessreviews',
    contentType: 'application/json',
    body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec },
  };
}
