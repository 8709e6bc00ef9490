/** Settings of nodes that defeat an assigned egress IP. Only the listed objects show them. */
import {
  type Address,
  canonicalAddress,
  contains,
  familyOf,
  parseAddress,
  parseCidr,
} from '../../core/address.ts';
import { HOST_CIDRS, PRIMARY_IFADDR } from '../../core/annotations.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { integerOf, textsOf } from '../../core/kube-object.ts';
import { hostCidrs, primaryIfaddr } from '../../core/node-annotations.ts';
import type { KubeObject } from '../../core/ports.ts';
import type { Snapshot } from '../snapshot.ts';
import type { NodeWarning } from './mismatches.ts';

const MAIN_TABLE = 254;

export interface HostWarning extends Omit<NodeWarning, 'reason'> {
  readonly reason:
    | NodeWarning['reason']
    | 'ForwardingOff'
    | 'NoGateway'
    | 'NotAdvertised'
    | 'ReportedAsNodeAddress';
}

interface Hosted {
  readonly egressIP: string;
  readonly address: Address;
  readonly node: string;
}

export const hasListedNodes = (snapshot: Snapshot): boolean =>
  snapshot.rawObjects('nodes') !== undefined;

function hostedIn(snapshot: Snapshot, asked?: string): readonly Hosted[] {
  if (!hasListedNodes(snapshot)) return [];
  const { egressIPs } = snapshot.assigner;
  return [...(asked === undefined ? egressIPs.keys() : [asked])].flatMap((egressIP) =>
    (egressIPs.get(egressIP)?.observed?.items ?? []).flatMap(({ egressIP: text, node }) => {
      const address = parseAddress(text);
      return address === undefined || node === '' ? [] : { egressIP, address, node };
    }),
  );
}

/** A cloud has no secondary host networks. */
export const onSecondaryNetworks = (snapshot: Snapshot, egressIP?: string): readonly Hosted[] =>
  hostedIn(snapshot, egressIP).filter(({ address, node }) => {
    const { cloud, nodes } = snapshot.assigner;
    return !cloud && nodes.get(node)?.networkOf(address)?.kind === 'secondary';
  });

const about = ({
  egressIP,
  address,
  node,
}: Hosted): Pick<HostWarning, 'node' | 'addresses' | 'egressIPs'> => ({
  node,
  addresses: [address.text],
  egressIPs: [egressIP],
});

/** Without `egressIP`, the warnings about all. */
export function settingWarnings(snapshot: Snapshot, egressIP?: string): readonly HostWarning[] {
  const states = new Map(
    snapshot
      .rawObjects('nodenetworkstates')
      ?.map(({ metadata, status }) => [metadata.name, property(status, 'currentState')]),
  );
  return [
    ...onSecondaryNetworks(snapshot, egressIP).flatMap((hosted) => [
      ...forwardingWarnings(snapshot, hosted, states.get(hosted.node)),
      ...gatewayWarnings(hosted, states.get(hosted.node)),
    ]),
    ...ownAddressWarnings(snapshot, hostedIn(snapshot, egressIP)),
  ];
}

/** The interface of a NodeNetworkState whose network has the address, by the longest prefix. */
function interfaceFor(state: unknown, address: Address): unknown {
  const candidates = listOf(property(state, 'interfaces')).flatMap((link) =>
    listOf(property(link, `ipv${address.family}`, 'address')).flatMap((entry) => {
      const bits = integerOf(property(entry, 'prefix-length'));
      const cidr = parseCidr(`${textOf(property(entry, 'ip'))}/${bits}`);
      return cidr !== undefined && contains(cidr, address) ? { link, bits } : [];
    }),
  );
  return candidates.toSorted((a, b) => b.bits - a.bits)[0]?.link;
}

/** OVN-Kubernetes turns forwarding on only for its own bridges and management ports. */
function forwardingWarnings(
  snapshot: Snapshot,
  hosted: Hosted,
  state: unknown,
): readonly HostWarning[] {
  const { address, node } = hosted;
  const operator = snapshot
    .rawObjects('networks')
    ?.find(({ metadata }) => metadata.name === 'cluster');
  const gateway = property(
    operator?.spec,
    'defaultNetwork',
    'ovnKubernetesConfig',
    'gatewayConfig',
  );
  const isRestricted = operator !== undefined && property(gateway, 'ipForwarding') !== 'Global';
  const reported = property(interfaceFor(state, address), `ipv${address.family}`, 'forwarding');
  if (reported === true || (reported !== false && !isRestricted)) return [];
  const evidence =
    reported === false ? 'NMState shows that it is off' : 'ipForwarding of OpenShift is not Global';
  const message =
    `${address.text} is in a secondary host network of ${node}, ` +
    `which needs IP forwarding, but ${evidence}`;
  const global = 'set gatewayConfig.ipForwarding to Global in network.operator/cluster';
  const alternative = isRestricted ? `, or ${global}` : '';
  const local = `see that forwarding is on for that interface${alternative}`;
  // Only recent kernels can forward IPv6 by interface. On others, a packet filter restricts it.
  const advice = address.family === 6 && isRestricted ? global : local;
  return [{ ...about(hosted), reason: 'ForwardingOff', message, advice }];
}

/**
 * OVN-Kubernetes copies the routes of the interface from the main table, or from that of its VRF.
 * The default route that it adds has no gateway.
 */
function gatewayWarnings(hosted: Hosted, state: unknown): readonly HostWarning[] {
  const { address, node } = hosted;
  const name = textOf(property(interfaceFor(state, address), 'name'));
  const routes = property(state, 'routes', 'running');
  if (name === '' || !Array.isArray(routes)) return [];
  const vrf = listOf(property(state, 'interfaces')).find((link) =>
    listOf(property(link, 'vrf', 'port')).includes(name),
  );
  const table = integerOf(property(vrf, 'vrf', 'route-table-id')) || MAIN_TABLE;
  const hasGateway = listOf(routes).some(
    (route) =>
      property(route, 'next-hop-interface') === name &&
      (integerOf(property(route, 'table-id')) || MAIN_TABLE) === table &&
      familyOf(textOf(property(route, 'destination'))) === address.family &&
      !['', '0.0.0.0', '::'].includes(textOf(property(route, 'next-hop-address'))),
  );
  if (hasGateway) return [];
  const message =
    `${address.text} may reach only its own network: ` +
    `NMState shows no IPv${address.family} gateway for ${name} of ${node}`;
  const where = table === MAIN_TABLE ? 'the main table' : `table ${table}`;
  const advice = `add a route with a gateway on ${name} to ${where}`;
  return [{ ...about(hosted), reason: 'NoGateway', message, advice }];
}

/** The addresses that a node calls its own, each with the field that has it. */
function ownAddressesOf({ metadata, status }: KubeObject): ReadonlyMap<string, string> {
  const annotations = textsOf(property(metadata, 'annotations'));
  const fields = new Map<string, string>();
  const internal = listOf(property(status, 'addresses'))
    .filter((entry) => property(entry, 'type') === 'InternalIP')
    .map((entry) => canonicalAddress(textOf(property(entry, 'address'))));
  // A cloud may list each address of the interface. Only the first of a family is used.
  for (const [first = ''] of Map.groupBy(internal, familyOf).values())
    fields.set(first, 'status.addresses');
  for (const cidr of primaryIfaddr(annotations).value?.cidrs ?? [])
    fields.set(cidr.address.text, PRIMARY_IFADDR);
  for (const { cidr } of hostCidrs(annotations).value ?? [])
    fields.set(cidr.address.text, HOST_CIDRS);
  return fields;
}

function ownAddressWarnings(snapshot: Snapshot, all: readonly Hosted[]): readonly HostWarning[] {
  const byAddress = new Map(all.map((hosted) => [hosted.address.text, hosted]));
  return (snapshot.rawObjects('nodes') ?? []).flatMap((object) =>
    [...ownAddressesOf(object)].flatMap(([address, field]): readonly HostWarning[] => {
      const hosted = byAddress.get(address);
      if (hosted === undefined) return [];
      const node = object.metadata.name;
      const isConflict = field === HOST_CIDRS;
      const effect = isConflict ? 'it cannot be assigned again' : 'traffic for the node follows it';
      const message = `${node} reports ${address} as its own address in ${field}, so ${effect}`;
      const repair = isConflict ? 'remove it from the interface' : "set the kubelet's --node-ip";
      const advice =
        `if it is the node's, choose another egress IP; else ${repair}, ` +
        'and restart ovnkube-node there';
      return [{ ...about(hosted), node, reason: 'ReportedAsNodeAddress', message, advice }];
    }),
  );
}
