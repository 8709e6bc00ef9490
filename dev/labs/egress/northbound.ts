/** The logical network in OVN's northbound database, as OVN-Kubernetes lays it out. */
import { addressesOf, type Dual, lan, macOf, nodeNames, podNetwork } from './addresses.ts';

export const CLUSTER = 'ovn_cluster_router';
const both = (address: Dual, v4: number, v6 = 64): string[] => [
  `${address.ipv4}/${v4}`,
  `${address.ipv6}/${v6}`,
];

/** Connects a switch to a router. */
function connect(onSwitch: string, port: string, to: string): string[][] {
  return [
    ['lsp-add', onSwitch, port],
    ['lsp-set-type', port, 'router'],
    ['lsp-set-addresses', port, 'router'],
    ['lsp-set-options', port, `router-port=${to}`],
  ];
}

/** The commands of one call of `ovn-nbctl`. */
export function logicalNetwork(): string[] {
  const router: Dual = { ipv4: '100.64.0.1', ipv6: 'fd98::1' };
  return joined([
    ['lr-add', CLUSTER],
    ['lrp-add', CLUSTER, 'rtoj', macOf(router), ...both(router, 16)],
    ['ls-add', 'join'],
    ...connect('join', 'jtor', 'rtoj'),
    ...nodeNames.flatMap(nodeNetwork),
  ]);
}

/** A switch for the pods of a node, and a gateway router to the node network. */
function nodeNetwork(name: (typeof nodeNames)[number]): string[][] {
  const { number, gateway, join, management } = addressesOf(name);
  const first: Dual = { ipv4: `10.244.${number}.1`, ipv6: `fd00:244:${number}::1` };
  const outer = `ext_${name}`;
  const router = `GR_${name}`;
  const toLan = `rtoe-${router}`;
  return [
    ['ls-add', name],
    ['lrp-add', CLUSTER, `rtos-${name}`, macOf(first), ...both(first, 24)],
    ...connect(name, `stor-${name}`, `rtos-${name}`),
    ['lsp-add', name, `k8s-${name}`],
    [
      'lsp-set-addresses',
      `k8s-${name}`,
      `${macOf(management)} ${management.ipv4} ${management.ipv6}`,
    ],
    ['lr-add', router],
    ['set', 'logical_router', router, `options:chassis=${name}`],
    ['lrp-add', router, `rtoj-${router}`, macOf(join), ...both(join, 16)],
    ...connect('join', `jtor-${router}`, `rtoj-${router}`),
    ['ls-add', outer],
    ['lsp-add', outer, `br-ex_${name}`],
    ['lsp-set-type', `br-ex_${name}`, 'localnet'],
    ['lsp-set-addresses', `br-ex_${name}`, 'unknown'],
    ['lsp-set-options', `br-ex_${name}`, 'network_name=physnet'],
    ['lrp-add', router, toLan, macOf(gateway), ...both(gateway, 24)],
    ...connect(outer, `etor-${router}`, toLan),
    // Its addresses are announced to the node network.
    ['set', 'logical_switch_port', `etor-${router}`, 'options:nat-addresses=router'],
    ['lr-route-add', router, '0.0.0.0/0', lan.ipv4, toLan],
    ['lr-route-add', router, '::/0', lan.ipv6, toLan],
    ['lr-route-add', router, podNetwork.ipv4, '100.64.0.1'],
    ['lr-route-add', router, podNetwork.ipv6, 'fd98::1'],
    ['--policy=src-ip', 'lr-route-add', CLUSTER, `10.244.${number}.0/24`, join.ipv4],
    ['--policy=src-ip', 'lr-route-add', CLUSTER, `fd00:244:${number}::/64`, join.ipv6],
    ['lr-nat-add', router, 'snat', gateway.ipv4, podNetwork.ipv4],
    ['lr-nat-add', router, 'snat', gateway.ipv6, podNetwork.ipv6],
  ];
}

/** A pod's port on the switch of its node. */
export const podPort = (node: string, name: string, address: Dual): string[] =>
  joined([
    ['lsp-add', node, name],
    ['lsp-set-addresses', name, `${macOf(address)} ${address.ipv4} ${address.ipv6}`],
  ]);

/** An address that a pod has outside, and the node that hosts it. */
export interface Route {
  readonly pod: string;
  readonly egressIP: string;
  readonly node: string;
}

/** How a pod's packets reach the outside: through the gateway router of a node, or its kernel. */
export interface Hop {
  readonly nextHop: string;
  /** The router that translates the source address; undefined if the kernel does it. */
  readonly router: string | undefined;
}

export function addRoute({ pod, egressIP, node }: Route, { nextHop, router }: Hop): string[][] {
  const policy = ['lr-policy-add', CLUSTER, '100', matchOf(pod, node), 'reroute', nextHop];
  return router === undefined ? [policy] : [policy, ['lr-nat-add', router, 'snat', egressIP, pod]];
}

export function removeRoute({ pod, node }: Route, { router }: Hop): string[][] {
  const policy = ['lr-policy-del', CLUSTER, '100', matchOf(pod, node)];
  return router === undefined
    ? [policy]
    : [policy, ['--if-exists', 'lr-nat-del', router, 'snat', pod]];
}

/** The comment makes the policies of two nodes differ. */
function matchOf(pod: string, node: string): string {
  const [ip, network] = pod.includes(':') ? ['ip6', podNetwork.ipv6] : ['ip4', podNetwork.ipv4];
  return `${ip}.src == ${pod} && ${ip}.dst != ${network} /* ${node} */`;
}

/** `ovn-nbctl` runs commands that are separated by `--` in one transaction. */
export const joined = (commands: readonly (readonly string[])[]): string[] =>
  commands.flatMap((command) => ['--', ...command]).slice(1);
