/** The two APIs of BGP routing: how their objects are told apart, and which config leads. */
import { ACCEPT_PREFIXES, BFD_PROFILE, PASSWORD_SECRET } from '../annotations.ts';
import { canonicalJson } from '../json.ts';
import type { Api, BgpConfig, BgpRouting, Resource } from './bgp.ts';
import { cloudPlaceOf } from './clouds.ts';

/** An object of either API, or an event about it. */
export interface Named {
  readonly name: string;
  readonly api?: Api | undefined;
}

/** The kinds by their topics. The finalizer of each is named after its topic. */
export const resourceKinds = {
  cudnbgpconfig: 'CUDNBgpConfig',
  cudnbgprouting: 'CUDNBgpRouting',
  bgpcloudconfiguration: 'BGPCloudConfiguration',
  bgprouting: 'BGPRouting',
} as const satisfies Record<Resource, string>;

export const isResource = (kind: string): kind is Resource => Object.hasOwn(resourceKinds, kind);

export const isRoutingTopic = (kind: string): boolean =>
  kind === 'cudnbgprouting' || kind === 'bgprouting';

export const isConfigTopic = (kind: string): boolean => isResource(kind) && !isRoutingTopic(kind);

export const configTopic = ({ api }: Pick<Named, 'api'>): Resource =>
  api === undefined ? 'cudnbgpconfig' : 'bgpcloudconfiguration';

export const routingTopic = ({ api }: Pick<Named, 'api'>): Resource =>
  api === undefined ? 'cudnbgprouting' : 'bgprouting';

/** For sentences: `CUDNBgpConfig` or `BGPCloudConfiguration`. */
export const configKindOf = (of: Pick<Named, 'api'>): string => resourceKinds[configTopic(of)];
export const routingKindOf = (of: Pick<Named, 'api'>): string => resourceKinds[routingTopic(of)];

/** To spread into an event: one about v1alpha1 has no such field. */
export const apiOf = ({ api }: Pick<Named, 'api'>): { readonly api?: Api } =>
  api === undefined ? {} : { api };

export const apiOfTopic = (kind: string): { readonly api?: Api } =>
  kind === 'bgpcloudconfiguration' || kind === 'bgprouting' ? { api: 'v1beta1' } : {};

/** The key among all configs, or among all routings: both APIs may have the same name. */
export const idOf = ({ name, api }: Named): string => (api === undefined ? name : `${api}/${name}`);

export const finalizerOf = (kind: Resource): string => `networking.openshift.io/${kind}`;

/** Ours, and that of the same kind in the other API, which a copied manifest may bring along. */
export const isOurFinalizer = (finalizer: string): boolean =>
  Object.keys(resourceKinds).some((kind) => finalizer === finalizerOf(kind as Resource));

/**
 * The config that counts: of those named `cluster` the older one. One that is being deleted hands
 * over to the other. If both are, each cleans up in turn.
 */
export function leadingConfig(configs: ReadonlyMap<string, BgpConfig>): BgpConfig | undefined {
  const older = configs.get('cluster');
  const newer = configs.get(idOf({ name: 'cluster', api: 'v1beta1' }));
  if (older === undefined || newer === undefined) return older ?? newer;
  const order = rankOf(older) - rankOf(newer) || older.createdMs - newer.createdMs;
  return order <= 0 ? older : newer;
}

const rankOf = ({ deleting, finalizers }: BgpConfig): number =>
  deleting ? (finalizers.some(isOurFinalizer) ? 1 : 2) : 0;

/** The first field in which a config asks for something else than the other; undefined = twins. */
export function differingField(config: BgpConfig, other: BgpConfig): string | undefined {
  const [ours, theirs] = [meaningOf(config), meaningOf(other)];
  const index = ours.findIndex(
    ([, , value], at) => canonicalJson(value) !== canonicalJson(theirs[at]?.[2]),
  );
  return ours[index]?.[config.api === undefined ? 0 : 1];
}

/** Every node has this label, so a selector means the same with and without it. */
export const EVERY_NODE = { 'kubernetes.io/os': 'linux' } as const;

const selected = (labels: Readonly<Record<string, string>>): object => ({
  ...EVERY_NODE,
  ...labels,
});

/** Each field by its name in v1alpha1 and in v1beta1, with a value that ignores its spelling. */
function meaningOf(config: BgpConfig): readonly (readonly [string, string, unknown])[] {
  const { aws } = config;
  const sessions = config.zones.flatMap(({ nodeSelector, neighbors }) =>
    neighbors.map((neighbor) => canonicalJson([selected(nodeSelector), neighbor])),
  );
  const forwarding =
    aws?.sourceDestCheckScope === 'AllNodes' ? {} : aws?.forwardingNodeSelector?.matchLabels;
  const annotated = (field: string, key: string, value: unknown): [string, string, unknown] => [
    field,
    `the annotation ${key}`,
    value,
  ];
  return [
    ['spec.aws', 'spec.platform', aws === undefined ? 'none' : cloudPlaceOf(aws.region).cloud],
    ['spec.aws.region', 'spec.aws.region', aws?.region],
    ['spec.aws.routeServerIDs', 'spec.aws.routeServerIDs', aws?.routeServerIDs.toSorted()],
    ['spec.bgp.localASN', 'spec.bgp.localASN', config.localASN],
    ['spec.bgp.livenessDetection', 'spec.bgp.livenessDetection', config.livenessDetection],
    ['spec.bgp.availabilityZones', 'spec.bgp.peerGroups', sessions.toSorted()],
    ['spec.routerNodeSelector', 'spec.routerNodeSelector', selected(config.routerNodeSelector)],
    [
      'spec.aws.sourceDestCheckScope',
      'spec.forwardingNodeSelector',
      forwarding && selected(forwarding),
    ],
    annotated('spec.bgp.connectTime', settings.connectTime, config.connectTime),
    annotated('spec.bgp.holdTime', settings.holdTime, config.holdTime),
    annotated(`the annotation ${PASSWORD_SECRET}`, PASSWORD_SECRET, config.passwordSecret),
    ...[ACCEPT_PREFIXES, BFD_PROFILE].map((key) =>
      annotated(`the annotation ${key}`, key, config.annotations[key]),
    ),
    annotated('spec.allowedSubnets', settings.allowedSubnets, config.allowedSubnets.toSorted()),
    annotated('spec.aws.adoptionPolicy', settings.adoptionPolicy, aws?.adoptionPolicy),
    annotated('spec.aws.restoreSourceDestCheck', settings.restore, aws?.restoreSourceDestCheck),
  ];
}

/** The annotations of a BGPCloudConfiguration for what only Sluice has. */
export const settings = {
  connectTime: 'sluice.dev/connect-time',
  holdTime: 'sluice.dev/hold-time',
  allowedSubnets: 'sluice.dev/allowed-subnets',
  adoptionPolicy: 'sluice.dev/adoption-policy',
  restore: 'sluice.dev/restore-source-dest-check',
} as const;

/** Both ask for the same network, each in its API. */
export const areTwins = (a: BgpRouting, b: BgpRouting): boolean =>
  a.api !== b.api &&
  a.networkRef === undefined &&
  b.networkRef === undefined &&
  a.network === b.network &&
  a.subnets.toSorted().join() === b.subnets.toSorted().join();

/** Types and reasons of conditions as the log and v1alpha1 have them, and as v1beta1 does. */
const words: readonly (readonly [string, string])[] = [
  ['AWSEndpointsDiscovered', 'CloudEndpointsDiscovered'],
  ['AWSResourcesReconciled', 'CloudResourcesReconciled'],
  ['CUDNCreated', 'NetworkCreated'],
  ['NodeInventoryComplete', 'CompleteNodeInventory'],
  ['AWSCredentialsInvalid', 'CloudCredentialsInvalid'],
  ['AWSDiscoveryFailed', 'CloudDiscoveryFailed'],
  ['AWSReconcileFailed', 'CloudReconcileFailed'],
  ['AWSResourcesExist', 'CloudResourcesExist'],
];

interface Worded {
  readonly type: string;
  readonly reason: string;
}

const translation =
  (table: ReadonlyMap<string, string>) =>
  <T extends Worded>(api: Api | undefined, condition: T): T => {
    if (api === undefined) return condition;
    const { type, reason } = condition;
    return { ...condition, type: table.get(type) ?? type, reason: table.get(reason) ?? reason };
  };

/** A condition of the log in the words of that API, and back. */
export const toApi = translation(new Map(words));
export const fromApi = translation(new Map(words.map(([ours, theirs]) => [theirs, ours])));
