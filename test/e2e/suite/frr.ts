/** What frr-k8s and OVN-Kubernetes show of the routers. Sluice writes none of these reports. */
import { canonicalAddress, contains, familyOf, parseCidr } from '../../../core/address.ts';
import { BGP_MANAGER, MANAGED_BY, ROUTE_ADVERTISEMENTS } from '../../../core/annotations.ts';
import { listOf, property, textOf } from '../../../core/json.ts';
import { labelSelectorOf } from '../../../core/kube-object.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { isNoNatObject } from '../../../core/routing/no-nat.ts';
import { compile } from '../../../core/selector.ts';
import { frrPodOf } from '../../../services/watcher/objects/project-bgp.ts';
import { type Cluster, labelsOf, nameOf } from './cluster.ts';

/** It lists all namespaces, because that of frr-k8s differs by platform. */
const FRR: string = '/apis/frrk8s.metallb.io/v1beta1';

export interface Router {
  readonly node: KubeObject;
  /** The addresses with which it must have a session. */
  readonly neighbors: readonly string[];
}

/** FRR never loads the objects that keep NAT off, so they say nothing about a router. */
export async function frrConfigurations(cluster: Cluster): Promise<readonly KubeObject[]> {
  const all = await cluster.list(`${FRR}/frrconfigurations`);
  return all.filter((one) => !isNoNatObject(one));
}

const namespaceOf = (object: KubeObject | undefined): string =>
  textOf(property(object, 'metadata', 'namespace'));

export const frrPathOf = (object: KubeObject): string =>
  `${FRR}/namespaces/${namespaceOf(object)}/frrconfigurations/${nameOf(object)}`;

/** OVN-Kubernetes makes it, with the prefixes of RouteAdvertisements. */
const isCopy = (object: KubeObject): boolean => ROUTE_ADVERTISEMENTS in labelsOf(object);

export const isOfSluice = (object: KubeObject): boolean =>
  labelsOf(object)[MANAGED_BY] === BGP_MANAGER && !isCopy(object);

/** It is neither Sluice's, nor a copy for Sluice's RouteAdvertisements. */
export const isForeign = (object: KubeObject): boolean =>
  !isOfSluice(object) && !labelsOf(object)[ROUTE_ADVERTISEMENTS]?.startsWith('cudn-bgp-');

const selects = (configuration: KubeObject, node: KubeObject): boolean =>
  compile(labelSelectorOf(property(configuration.spec, 'nodeSelector'))).matches(labelsOf(node));

/** The routers that no foreign FRRConfiguration selects. Only these may be disturbed. */
export async function unshared(
  cluster: Cluster,
  routers: readonly Router[],
): Promise<readonly Router[]> {
  const foreign = (await frrConfigurations(cluster)).filter(isForeign);
  return routers.filter(({ node }) => !foreign.some((one) => selects(one, node)));
}

export interface FrrPod {
  readonly path: string;
  readonly uid: string;
  readonly ready: boolean;
}

/** By node, the pod of the frr-k8s that reads Sluice's FRRConfigurations. */
export async function frrPods(cluster: Cluster): Promise<ReadonlyMap<string, FrrPod>> {
  const namespace = namespaceOf((await frrConfigurations(cluster)).find(isOfSluice));
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const all = namespace === '' ? [] : await cluster.list(path);
  const isFrr = (pod: KubeObject): boolean => Object.values(labelsOf(pod)).includes('frr-k8s');
  const daemons = all.filter(isFrr).flatMap((pod) => frrPodOf(pod) ?? []);
  return new Map(daemons.map((pod) => [pod.node, { ...pod, path: `${path}/${pod.name}` }]));
}

/**
 * By `worker-1 to 203.0.113.1`, the state of each session that the routers need. With `pods`,
 * only the reports of those pods count, because the report of an earlier pod may linger.
 */
export async function sessionStates(
  cluster: Cluster,
  routers: readonly Router[],
  pods?: ReadonlyMap<string, FrrPod>,
): Promise<ReadonlyMap<string, string>> {
  const reported = new Map<string, string>();
  for (const { metadata, status } of await cluster.list(`${FRR}/bgpsessionstates`)) {
    const field = (name: string): string => textOf(property(status, name));
    const owners = listOf(property(metadata, 'ownerReferences'));
    const isCurrent = owners.some((one) => property(one, 'uid') === pods?.get(field('node'))?.uid);
    // frr-k8s writes an IPv6 address with dashes.
    const neighbor = canonicalAddress(field('peer').replaceAll('-', ':'));
    if (field('vrf') === '' && (pods === undefined || isCurrent))
      reported.set(`${field('node')} to ${neighbor}`, field('bgpStatus'));
  }
  const needed = routers.flatMap(({ node, neighbors }) =>
    neighbors.map((neighbor) => `${nameOf(node)} to ${canonicalAddress(neighbor)}`),
  );
  return new Map(needed.map((session) => [session, reported.get(session) || 'without a report']));
}

/** A sentence for each subnet that a router does not advertise to each neighbor of its family. */
export async function unadvertised(
  cluster: Cluster,
  routers: readonly Router[],
  subnets: readonly string[],
): Promise<readonly string[]> {
  const copies = (await frrConfigurations(cluster)).filter(isCopy);
  const states = await cluster.list(`${FRR}/frrnodestates`);
  return routers.flatMap(({ node, neighbors }) => {
    const own = copies.filter((copy) => selects(copy, node));
    const state = states.find((one) => nameOf(one) === nameOf(node));
    const running = textOf(property(state, 'status', 'runningConfig'));
    const inFrr = [...running.matchAll(/^ *network (\S+)/gm)].map(([, prefix = '']) => prefix);
    return subnets.flatMap((subnet) => {
      const peers = neighbors.filter((neighbor) => familyOf(neighbor) === familyOf(subnet));
      const lacking = peers.filter((peer) => !hasPartOf(subnet, prefixesFor(own, peer)));
      if (lacking.length > 0) return `${nameOf(node)} without ${subnet} for ${lacking.join(', ')}`;
      const isLoaded = peers.length === 0 || state === undefined || hasPartOf(subnet, inFrr);
      return isLoaded ? [] : `the running FRR of ${nameOf(node)} without ${subnet}`;
    });
  });
}

const prefixesFor = (copies: readonly KubeObject[], neighbor: string): readonly string[] =>
  copies
    .flatMap(({ spec }) => listOf(property(spec, 'bgp', 'routers')))
    .flatMap((router) => listOf(property(router, 'neighbors')))
    .filter(
      (one) => canonicalAddress(textOf(property(one, 'address'))) === canonicalAddress(neighbor),
    )
    .flatMap((one) => listOf(property(one, 'toAdvertise', 'allowed', 'prefixes')).map(textOf));

/** In a Layer3 network, a router advertises only its own part of the subnet. */
function hasPartOf(subnet: string, prefixes: readonly string[]): boolean {
  const whole = parseCidr(subnet);
  const parts = prefixes.flatMap((prefix) => parseCidr(prefix) ?? []);
  return parts.some(({ address }) => whole !== undefined && contains(whole, address));
}
