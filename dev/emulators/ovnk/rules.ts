/**
 * The rules of OVN-Kubernetes for RouteAdvertisements and ClusterUserDefinedNetworks (rule B10).
 */
import { familyOf, familyOfPrefix } from '../frrk8s/neighbor.ts';
import {
  FRR_NAMESPACE,
  type FrrConfiguration,
  type FrrSpec,
  type Neighbor,
  type Router,
} from '../frrk8s/objects.ts';
import { selectorOf, selects } from '../frrk8s/rules.ts';
import {
  type Condition,
  GENERATED,
  isPrimary,
  type Namespace,
  type Network,
  type Node,
  PRIMARY_LABEL,
  type RouteAdvertisements,
  subnetsOf,
} from './objects.ts';

export interface AdvertisedWorld {
  /** Those that exist in some namespace. */
  readonly networks: readonly Network[];
  readonly nodes: readonly Node[];
  /** All in the namespace of frr-k8s. */
  readonly configs: readonly FrrConfiguration[];
}

export interface Advertised {
  readonly condition: Condition;
  /**
   * The FRRConfigurations to generate, by `<advertisements>/<source>/<node>`; undefined = no
   * change.
   */
  readonly generated: ReadonlyMap<string, FrrSpec> | undefined;
}

const none: ReadonlyMap<string, FrrSpec> = new Map();

/** Waiting for something takes back what was advertised; a mistake leaves it. */
export function advertise(ra: RouteAdvertisements, state: AdvertisedWorld): Advertised {
  const networks = selectedBy(ra, state.networks);
  const nodes = state.nodes.filter(({ metadata }) =>
    selectorOf(ra.spec.nodeSelector).matches(metadata.labels ?? {}),
  );
  const selector = selectorOf(ra.spec.frrConfigurationSelector);
  const configs = state.configs.filter(
    ({ metadata }) =>
      !metadata.name.startsWith(GENERATED) && selector.matches(metadata.labels ?? {}),
  );
  if (networks.length === 0) return pending('no networks selected');
  if (nodes.length === 0) return pending('no nodes selected');
  if (configs.length === 0) return pending('no FRRConfigurations selected');
  const problem = configs.map(neighborProblem).find((found) => found !== undefined);
  if (problem !== undefined) return mistaken(problem);
  const generated = new Map<string, FrrSpec>();
  for (const node of nodes)
    for (const config of configs.filter((one) => selects(one, node.metadata.labels ?? {}))) {
      const spec = generatedFor(ra, networks, node, config);
      const names = [config.metadata.name, node.metadata.name];
      if (spec === undefined) return mistaken(noRouter(names[0] ?? '', names[1] ?? ''));
      if (spec.bgp?.routers?.length) generated.set([ra.metadata.name, ...names].join('/'), spec);
    }
  const accepted = conditionOf('True', 'Accepted', 'the resource is valid and is being applied');
  return { condition: accepted, generated };
}

/** The networks that it selects, by name. */
export function selectedBy(ra: RouteAdvertisements, all: readonly Network[]): Network[] {
  const selectors = ra.spec.networkSelectors.flatMap((one) =>
    one.clusterUserDefinedNetworkSelector === undefined
      ? []
      : [selectorOf(one.clusterUserDefinedNetworkSelector.networkSelector)],
  );
  const selected = all.filter(({ metadata }) =>
    selectors.some((selector) => selector.matches(metadata.labels ?? {})),
  );
  return selected.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

const conditionOf = (status: Condition['status'], reason: string, message: string): Condition => ({
  type: 'Accepted',
  status,
  reason,
  message,
});

const pending = (message: string): Advertised => ({
  condition: conditionOf('False', 'ConfigurationPending', message),
  generated: none,
});

export const mistaken = (message: string, reason = 'ConfigurationError'): Advertised => ({
  condition: conditionOf('False', reason, message),
  generated: undefined,
});

const noRouter = (config: string, node: string): string =>
  `FRRConfiguration "${config}" selected for node "${node}" has no VRF matching the ` +
  'RouteAdvertisements target VRF or any selected network';

/** Older releases refuse disableMP false, newer ones refuse both families on one session. */
function neighborProblem({ metadata, spec }: FrrConfiguration): string | undefined {
  const neighbors = spec?.bgp?.routers?.flatMap((router) => router.neighbors ?? []) ?? [];
  const at = ({ address }: Neighbor): string =>
    `not supported, seen on FRRConfiguration ${FRR_NAMESPACE}/${metadata.name} ` +
    `neighbor ${address ?? ''}`;
  const multi = neighbors.find((neighbor) => neighbor.disableMP !== true);
  if (multi !== undefined) return `DisableMP==false ${at(multi)}`;
  const dual = neighbors.find((neighbor) => neighbor.dualStackAddressFamily === true);
  return dual === undefined ? undefined : `DualStackAddressFamily==true ${at(dual)}`;
}

/** The source with other routers; undefined when it has none in the target VRF. */
function generatedFor(
  ra: RouteAdvertisements,
  networks: readonly Network[],
  node: Node,
  { spec = {} }: FrrConfiguration,
): FrrSpec | undefined {
  const vrf = ra.spec.targetVRF ?? '';
  const sources = spec.bgp?.routers?.filter((router) => (router.vrf ?? '') === vrf) ?? [];
  if (sources.length === 0) return undefined;
  const prefixes = networks.flatMap(subnetsOf).sort();
  const own = node.status?.addresses?.map(({ address }) => address) ?? [];
  const routers = sources.flatMap((source): Router[] => {
    const neighbors = (source.neighbors ?? [])
      .filter(({ address }) => !own.includes(address ?? ''))
      .flatMap((neighbor) => advertisedTo(neighbor, prefixes));
    if (neighbors.length === 0) return [];
    const imports = [{ vrf: vrf === '' ? 'default' : vrf }];
    const importing = networks.map((network) => ({
      asn: source.asn,
      vrf: vrfOf(network),
      imports,
    }));
    return [{ ...source, neighbors, prefixes }, ...importing];
  });
  // A node is known by its host name there.
  const hostname = node.metadata.labels?.['kubernetes.io/hostname'] ?? node.metadata.name;
  return {
    ...spec,
    nodeSelector: { matchLabels: { 'kubernetes.io/hostname': hostname } },
    bgp: { ...spec.bgp, routers },
  };
}

/** A neighbor gets the prefixes of its own address family only. */
function advertisedTo(neighbor: Neighbor, all: readonly string[]): Neighbor[] {
  const family = familyOf(neighbor);
  const prefixes = all.filter((prefix) => family === 'dual' || familyOfPrefix(prefix) === family);
  if (prefixes.length === 0) return [];
  return [{ ...neighbor, toAdvertise: { allowed: { mode: 'filtered', prefixes } } }];
}

/** The name of the network where it fits the kernel. */
const vrfOf = ({ metadata: { name, uid } }: Network): string =>
  name.length <= 15 ? name : `mp${Number.parseInt(uid.slice(0, 4), 16)}-udn-vrf`;

// ClusterUserDefinedNetworks.

export interface Served {
  /** Where there is a NetworkAttachmentDefinition of the network, in order of name. */
  readonly namespaces: readonly string[];
  readonly condition: Condition;
}

/** One namespace that cannot be served does not keep the network from the others. */
export function serve(
  network: Network,
  all: readonly Network[],
  namespaces: readonly Namespace[],
): Served {
  const matching = matchingOf(network, namespaces);
  const problems = new Map<string, string>();
  for (const namespace of matching) {
    const problem = problemOf(network, all, namespace);
    if (problem !== undefined) problems.set(namespace.metadata.name, problem);
  }
  const names = matching.map(({ metadata }) => metadata.name).sort();
  const served = names.filter((name) => !problems.has(name));
  const words = names.flatMap((name) => problems.get(name) ?? []);
  const condition: Condition =
    words.length === 0
      ? {
          type: 'NetworkCreated',
          status: 'True',
          reason: 'NetworkAttachmentDefinitionCreated',
          message: `${created}: [${served.join(', ')}]`,
        }
      : notCreated(words.join('\n'));
  return { namespaces: served, condition };
}

const created = 'NetworkAttachmentDefinition has been created in following namespaces';

export const notCreated = (
  message: string,
  reason = 'NetworkAttachmentDefinitionSyncError',
): Condition => ({ type: 'NetworkCreated', status: 'False', reason, message });

function matchingOf(network: Network, namespaces: readonly Namespace[]): Namespace[] {
  const selector = selectorOf(network.spec.namespaceSelector);
  return namespaces.filter(({ metadata }) => {
    return metadata.deletionTimestamp === undefined && selector.matches(metadata.labels ?? {});
  });
}

/** A namespace has one primary network: that of the older object. */
function problemOf(
  network: Network,
  all: readonly Network[],
  namespace: Namespace,
): string | undefined {
  if (!isPrimary(network)) return undefined;
  const { name, labels = {} } = namespace.metadata;
  if (!Object.hasOwn(labels, PRIMARY_LABEL))
    return `namespace ${name}: the label ${PRIMARY_LABEL} that a primary network needs is missing`;
  const rival = all.find(
    (other) =>
      isPrimary(other) && isOlder(other, network) && matchingOf(other, [namespace]).length > 0,
  );
  if (rival === undefined) return undefined;
  return `namespace ${name}: primary network already exists: ${rival.metadata.name}`;
}

function isOlder(a: Network, b: Network): boolean {
  const ageOf = ({ metadata }: Network): string => `${metadata.creationTimestamp} ${metadata.name}`;
  return ageOf(a) < ageOf(b);
}
