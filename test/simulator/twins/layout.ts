/** The cluster of a pair of twins: its nodes, its EgressIPs, and who runs where. */
import type { JsonObject } from '../../../core/json.ts';
import { ASSIGNABLE, AVOID, egressIPSpec } from '../objects.ts';

/** A node without a role is a worker that hosts no egress IP. */
export type Role = 'egress' | 'control' | 'windows';

export interface Machine {
  readonly name: string;
  /** This is the last part of its addresses. */
  readonly host: number;
  readonly site: number;
  readonly roles: readonly Role[];
  readonly hasSecondary?: boolean;
  /** This is the node pool of an egress node. */
  readonly pool?: string;
  /** It lacks the egress label. */
  readonly isOnlyInPool?: boolean;
}

export interface Layout {
  /** If none has the role `control`, the API server is outside the cluster and never fails. */
  readonly machines: readonly Machine[];
  /** Each site has a subnet of its own. Otherwise the sites are racks in one subnet. */
  readonly isRouted?: boolean;
  readonly isDualStack?: boolean;
  /** Each runs a NATS server, and the first two run the components. The small size has one. */
  readonly sluiceNodes: readonly string[];
  readonly managerNode: string;
  /** These are the addresses of each EgressIP. */
  readonly egressIPs: readonly (readonly string[])[];
  /**
   * With these, OVN-Kubernetes is 1.5, and otherwise 1.3. They are the pool of each EgressIP;
   * undefined = it has the default selector.
   */
  readonly pools?: readonly (string | undefined)[];
  /** They are created when the manager knows all nodes. At its start, the first node gets most. */
  readonly isBalanced?: boolean;
  /** Each call of the cloud takes this long; absent = there is no cloud. */
  readonly cloudCallMs?: number;
  readonly drainsOnCordon?: boolean;
  /** The default is assist. */
  readonly way?: 'assist' | 'pools' | 'takeover';
}

/** The secondary host network is 10.1.0.0/24. */
export const SECONDARY: number = 1;

/** Returns the second number of the site's IPv4 subnet. */
export const subnetOf = ({ isRouted }: Pick<Layout, 'isRouted'>, site: number): number =>
  isRouted ? 10 * site : 0;

export const addressIn = (subnet: number, host: number, family: 4 | 6 = 4): string =>
  family === 4 ? `10.${subnet}.0.${host}` : `fd00:${subnet + 1}::${host}`;

export const namesOf = (machines: readonly Machine[], role: Role): readonly string[] =>
  machines.filter(({ roles }) => roles.includes(role)).map(({ name }) => name);

export const labelsOf = ({ roles, pool, isOnlyInPool }: Machine): JsonObject => ({
  'kubernetes.io/os': roles.includes('windows') ? 'windows' : 'linux',
  ...(roles.includes('egress') && !isOnlyInPool && { [ASSIGNABLE]: '' }),
  ...(pool !== undefined && { pool }),
  ...(roles.includes('control') && { 'node-role.kubernetes.io/control-plane': '' }),
});

/** The selector of a pool has the line that the manual asks for. */
export function specOf({ egressIPs, pools }: Layout, index: number): JsonObject {
  const spec = egressIPSpec(egressIPs[index] ?? [], 'default');
  const pool = pools?.[index];
  if (pool === undefined) return spec;
  const matchExpressions = [{ key: AVOID, operator: 'DoesNotExist' }];
  return { ...spec, egressNodeSelector: { matchLabels: { pool }, matchExpressions } };
}

/** A node has these once it has joined. `ovnkube-node` does not run on Windows. */
export function annotationsOf(layout: Layout, machine: Machine): JsonObject {
  const { site, host, roles, hasSecondary } = machine;
  if (roles.includes('windows')) return {};
  const subnet = subnetOf(layout, site);
  const both = (ipv4: string, ipv6: string) => ({ ipv4, ...(layout.isDualStack && { ipv6 }) });
  const cidrsOf = (last: number) =>
    both(`${addressIn(subnet, last)}/24`, `${addressIn(subnet, last, 6)}/64`);
  const pods = both(`10.128.${host}.0/24`, `fd01:0:0:${host}::/64`);
  const secondary = hasSecondary ? [`${addressIn(SECONDARY, host)}/24`] : [];
  const cloud = JSON.stringify([{ ifaddr: cidrsOf(0), capacity: { ip: 20 } }]);
  return {
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify(cidrsOf(host)),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: Object.values(pods) }),
    'k8s.ovn.org/host-cidrs': JSON.stringify([...Object.values(cidrsOf(host)), ...secondary]),
    ...(layout.cloudCallMs && { 'cloud.network.openshift.io/egress-ipconfig': cloud }),
  };
}
