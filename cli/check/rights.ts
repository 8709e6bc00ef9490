/** Asks the API server whether the watcher and the publisher may do their work. */
import { type Finding, ok, problem, type Setup, unread } from '../../analysis/check.ts';
import { accessReviewOf } from '../../core/access-review.ts';
import { EGRESSIP_CRD_NAME } from '../../core/egressip-crd.ts';
import { property } from '../../core/json.ts';
import { FRR_NAMESPACE, type Kind, kind as kindOf, kinds, withFrrIn } from '../../core/kinds.ts';
import type { Cluster, KubeRequest } from '../../core/ports.ts';
import { NO_NAT_SHARED } from '../../core/routing/no-nat.ts';
import { list } from '../../core/sentences.ts';
import type { Written } from '../../core/ways.ts';
import { type Release, userOf } from '../shared/release.ts';
import { isOfOlm } from './olm.ts';

/** With a name, the right is needed only for that object. */
type Target = Kind & { readonly name?: string };

type Right = readonly [component: string, verb: string, kind: Target, subresource?: string];

const NO_NAT_COPIES: Kind = { ...kinds.NoNatCopy, plural: kinds.FRRConfiguration.plural };
const NO_NAT_ADVERTISEMENTS: Target = { ...kinds.RouteAdvertisements, name: NO_NAT_SHARED };

const egressWatches: readonly Right[] = [
  ['watcher', 'watch', kinds.Node],
  ['watcher', 'watch', kinds.EgressIP],
  ['watcher', 'watch', kinds.Namespace],
];

const bgpWatches: readonly Right[] = [
  ['watcher', 'watch', kinds.CUDNBgpRouting],
  ['watcher', 'watch', kinds.BGPRouting],
  ['watcher', 'watch', kinds.BGPSessionState],
  ['watcher', 'watch', kinds.FRRNodeState],
  ['watcher', 'watch', NO_NAT_COPIES],
  // Without these, the watcher would miss bgp-cloud-connector.
  ['watcher', 'watch', kindOf('apps/v1', 'deployments', '')],
  ['watcher', 'create', kindOf('authorization.k8s.io/v1', 'subjectaccessreviews', '')],
];

const writeRights: Readonly<Record<Written, readonly Right[]>> = {
  statuses: [
    ['publisher', 'patch', kinds.EgressIP],
    ['publisher', 'patch', kinds.EgressIP, 'status'],
  ],
  cloud: [['publisher', 'create', kinds.CloudPrivateIPConfig]],
  labels: [
    ['publisher', 'patch', kinds.Node],
    ['publisher', 'patch', kinds.EgressIP],
  ],
  claims: [
    ['publisher', 'patch', kinds.EgressIPRange, 'status'],
    ['publisher', 'patch', kinds.EgressIPClaim, 'status'],
    ['publisher', 'patch', kinds.EgressIPRange],
    ['publisher', 'patch', kinds.EgressIPClaim],
    ['publisher', 'create', kinds.EgressIP],
    ['publisher', 'delete', kinds.EgressIP],
  ],
  routing: [
    ['publisher', 'patch', kinds.CUDNBgpRouting, 'status'],
    ['publisher', 'patch', kinds.BGPRouting, 'status'],
    ['publisher', 'create', kinds.ClusterUserDefinedNetwork],
    ['publisher', 'create', kinds.FRRConfiguration],
    ['publisher', 'create', NO_NAT_COPIES],
    ['publisher', 'patch', NO_NAT_ADVERTISEMENTS],
  ],
};

const claimWatches: readonly Right[] = [
  ['watcher', 'watch', kinds.EgressIPRange],
  ['watcher', 'watch', kinds.EgressIPClaim],
];

const crdKind: Target = {
  ...kindOf('apiextensions.k8s.io/v1', 'customresourcedefinitions', ''),
  name: EGRESSIP_CRD_NAME,
};

/** Without it, assist does not learn that OVN-Kubernetes obeys selectors. */
const crdWatch: Right = ['watcher', 'watch', crdKind];

const eventRight: Right = ['publisher', 'create', kinds.Event];

/** An installation may do without it (ADR 63). */
const referenceRight: Right = ['publisher', 'delete', kinds.RouteAdvertisements];

export async function rightsFinding(
  cluster: Cluster,
  release: Release,
  setup: Setup,
  frrNamespace: string,
  signal: AbortSignal,
  hasClaims = false,
): Promise<Finding> {
  const check = 'rights';
  const absent = ['watcher', 'publisher'].find((one) => userOf(release, one) === '');
  if (absent !== undefined)
    return { check, state: 'unknown', detail: `the ${absent} has no pod`, advice: '' };
  const hasBgp = userOf(release, 'bgp') !== '';
  const writes = setup.way.writes.filter(
    (what) => (hasBgp || what !== 'routing') && (hasClaims || what !== 'claims'),
  );
  const rights = [
    ...egressWatches,
    ...(setup.way.name === 'assist' ? [crdWatch] : []),
    ...(hasBgp ? bgpWatches : []),
    ...writes.flatMap((what) => writeRights[what]),
    ...(hasClaims ? claimWatches : []),
    ...(setup.way.isShadow ? [] : [eventRight]),
  ];
  const asked = writes.includes('routing') ? [...rights, referenceRight] : rights;
  const answers = await Promise.all(
    asked.map((right) => cluster.request(reviewOf(release, right, frrNamespace), signal)),
  );
  const failed = answers.find(({ status }) => status !== 201);
  if (failed !== undefined) return unread(check, failed);
  const missing = rights
    .filter((_, index) => property(answers[index]?.body, 'status', 'allowed') !== true)
    .map(([component, verb, kind, subresource]) => {
      const what = subresource ? `${kind.plural}/${subresource}` : kind.plural;
      const which = kind.name === undefined ? '' : ` ${kind.name}`;
      const where = kind === NO_NAT_COPIES ? ` in ${kind.namespace}` : '';
      return `the ${component} may not ${verb} ${what}${which}${where}`;
    });
  const remedy = isOfOlm(release)
    ? 'apply olm/publisher-policies.yaml (docs/install/olm.md)'
    : 'run helm upgrade, which restores the roles and bindings';
  if (missing.length > 0) return problem(check, list(missing), remedy);
  if (answers.every(({ body }) => property(body, 'status', 'allowed') === true))
    return ok(
      check,
      `the watcher may read${setup.way.isShadow ? '' : ', the publisher may write'}`,
    );
  const detail = 'the publisher may not withdraw a networkRef, so it advertises none';
  return { check, state: 'warning', detail, advice: 'give it that right (docs/guide/bgp.md)' };
}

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
  const { name } = kind;
  const attributes = { verb, group, resource, subresource, namespace, ...(name && { name }) };
  return accessReviewOf(userOf(release, component), release.namespace, attributes);
}
