/** Which nodes can have Route Server peers, and with which address. */
import { contains, parseAddress, parseCidr } from '../../../core/address.ts';
import { HOSTNAME, ZONE } from '../../../core/annotations.ts';
import type { CloudInstance } from '../../../core/cloud-port.ts';
import type { InterfaceChange } from '../../../core/events/aws.ts';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import { traitsOf } from '../../../core/events/clouds.ts';
import type { Node } from '../../../core/events/fact.ts';
import { byName } from '../../../core/names.ts';
import { asksForForwarding } from '../../../core/routing/forwarding.ts';
import { matches } from '../../../core/routing/node-choice.ts';
import type { State } from '../state.ts';
import { instanceOf } from './instances.ts';
import type { Region } from './region.ts';

export interface RouterStatus {
  readonly node: Node;
  /** The host name, by which FRRConfigurations select it. */
  readonly host: string;
  readonly zone: string;
  readonly instance: string;
  /** The peer address; '' unless it is `ready`. */
  readonly address: string;
  /** The subnet of the primary interface; '' = not known. */
  readonly subnet: string;
  /**
   * `frozen`: it gets no new peers, but keeps those it has; `unseen`: the same until its instance
   * is discovered; `gone`: its instance is terminated or its Machine is being deleted, even if the
   * Node object still exists.
   */
  readonly state: 'ready' | 'frozen' | 'unseen' | 'gone';
  /** Why it is frozen, or that its Machine is being deleted. */
  readonly because: string;
}

export const hostnameOf = ({ labels, name }: Node): string => labels[HOSTNAME] ?? name;

function routerStatusOf(node: Node, region: Region): RouterStatus {
  const named = instanceOf(node.providerID);
  const base = {
    node,
    host: hostnameOf(node),
    zone: node.labels[ZONE] ?? named?.zone ?? '',
    instance: named?.id ?? '',
    address: '',
    subnet: '',
    because: '',
  };
  const frozen = (because: string): RouterStatus => ({ ...base, state: 'frozen', because });
  const { cloud, machine, compute } = region.traits;
  if (named?.cloud !== cloud)
    return frozen(node.providerID === '' ? 'has no providerID' : `is not ${machine}`);
  const addresses = ipv4AddressesOf(node);
  if (addresses.length === 0)
    return frozen(node.internalIPs.length > 0 ? 'has no IPv4 address' : 'has no InternalIP');
  if (region.instancesFailure !== undefined) return withoutInstance(base, addresses, region);
  const instance = region.instances.get(named.id);
  if (instance === undefined) {
    const state = region.requestedInstances.has(named.id) ? 'frozen' : 'unseen';
    const because = `has the instance ${named.id}, which was not found in ${compute}`;
    return { ...base, state, because };
  }
  return withInstance({ ...base, zone: base.zone || instance.zone }, addresses, instance, region);
}

function withInstance(
  base: Omit<RouterStatus, 'state'>,
  addresses: readonly string[],
  instance: CloudInstance,
  region: Region,
): RouterStatus {
  const { state, interface: id, subnet, zone } = instance;
  if (state === 'terminated' || state === 'shutting-down') return { ...base, state: 'gone' };
  const frozen = (because: string): RouterStatus => ({ ...base, subnet, state: 'frozen', because });
  if (state !== 'running')
    return frozen(`is ${state || 'in an unknown state'} in ${region.traits.compute}`);
  if (id === '') return frozen('has no primary network interface yet');
  const address = peerAddressOf(addresses, instance, region.subnets.get(subnet)?.cidr ?? '');
  if (address === '') return frozen('has no InternalIP in the subnet of its primary interface');
  return { ...base, zone: base.zone || zone, subnet, address, state: 'ready' };
}

/** Without permission to read instances, the zone of the node decides. */
function withoutInstance(
  base: Omit<RouterStatus, 'state'>,
  addresses: readonly string[],
  region: Region,
): RouterStatus {
  const { forwardsFirst, compute } = region.traits;
  if (forwardsFirst) return { ...base, state: 'frozen', because: `cannot be read in ${compute}` };
  if (base.zone === '') return { ...base, state: 'frozen', because: 'has no zone' };
  const cidrs = [...region.usableEndpoints.values()]
    .filter(({ zone }) => zone === base.zone)
    .map(({ endpoint }) => region.subnets.get(endpoint.subnet)?.cidr ?? '');
  const inside = addresses.find((address) => cidrs.some((cidr) => isIn(cidr, address)));
  return { ...base, address: inside ?? addresses[0] ?? '', state: 'ready' };
}

/** The address of the primary interface, else one in its subnet. */
function peerAddressOf(
  addresses: readonly string[],
  instance: CloudInstance,
  cidr: string,
): string {
  if (addresses.includes(instance.address)) return instance.address;
  return addresses.find((address) => isIn(cidr, address)) ?? '';
}

function isIn(cidr: string, address: string): boolean {
  const network = parseCidr(cidr);
  const one = parseAddress(address);
  return network !== undefined && one !== undefined && contains(network, one);
}

/** Route Server peers support only IPv4. */
function ipv4AddressesOf({ internalIPs }: Node): readonly string[] {
  const read = internalIPs.map((text) => parseAddress(text));
  return read.flatMap((address) => (address?.family === 4 ? [address.text] : []));
}

/** The nodes that `routerNodeSelector` selects, sorted by name. */
export function routersOf(
  state: State,
  config: BgpConfig,
  region: Region,
): readonly RouterStatus[] {
  const routers = [...state.nodes.values()].filter((node) => isRouter(node, config));
  const sorted = routers.toSorted(byName);
  const leaving = leavingNodes(state, region);
  return sorted.map((node) => {
    const status = routerStatusOf(node, region);
    return leaving.has(node.name)
      ? { ...status, state: 'gone', because: 'its Machine is being deleted' }
      : status;
  });
}

function leavingNodes(state: State, region: Region): ReadonlySet<string> {
  const machines = region.traits.hookMs > 0 ? [...state.machines.values()] : [];
  return new Set(machines.filter(({ deletingMs }) => deletingMs > 0).map(({ node }) => node));
}

export const isGone = (state: State, region: Region, node: Node): boolean =>
  leavingNodes(state, region).has(node.name) || routerStatusOf(node, region).state === 'gone';

export const isRouter = (node: Node, { routerNodeSelector }: BgpConfig): boolean =>
  matches({ matchLabels: routerNodeSelector, hosts: [] }, node.name, node.labels);

/**
 * The checks that aws-sync has turned off, and those that it has failed to turn on again. A check
 * is restored only on a node that exists, so that of a deleted node waits until it registers again.
 */
export const unrestoredChanges = ({ interfaceChanges, nodes }: State): readonly InterfaceChange[] =>
  [...interfaceChanges.values()]
    .filter(({ change }) => nodes.has(change.node))
    .filter(({ change, result }) => change.sourceDestCheck === 'off' || !isSettled(result))
    .map(({ change }) => change);

const isSettled = (result: string): boolean => result === 'done' || result === 'gone';

/** The instances of all managed nodes, and those whose check may have to be restored. */
export function instancesToDiscover(
  state: State,
  config: BgpConfig,
  { traits }: Region,
): readonly string[] {
  const ids = new Set<string>();
  const scope = config.aws;
  for (const node of state.nodes.values()) {
    const isManaged = scope !== undefined && asksForForwarding(config, scope, node.labels);
    const named = isManaged ? instanceOf(node.providerID) : undefined;
    if (named?.cloud === traits.cloud) ids.add(named.id);
  }
  if (scope?.restoreSourceDestCheck === true)
    for (const change of unrestoredChanges(state))
      if (traitsOf(change.region).cloud === traits.cloud) ids.add(change.instance);
  return [...ids].sort();
}
