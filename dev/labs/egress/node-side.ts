/**
 * Simulates what ovnkube does on the nodes for egress IPs: each item of a status becomes a route
 * and a translation of the source address, in OVN or in the kernel of the node.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import type { EgressIP, Labels } from '../../cluster/objects.ts';
import type { Box } from '../box.ts';
import { addressesOf, type Dual, nodeNames, secondLan } from './addresses.ts';
import { shell } from './machines.ts';
import { addRoute, type Hop, joined, removeRoute, type Route } from './northbound.ts';

interface Selecting {
  readonly namespaceSelector?: { readonly matchLabels?: Labels };
  readonly podSelector?: { readonly matchLabels?: { readonly app?: string } };
}

/** The second host network is the one that OVN does not know. */
const isSecond = (egressIP: string): boolean => egressIP.startsWith('192.0.2.');

export interface NodeSide {
  stop(): Promise<void>;
}

/** `pods` by their label `app`. Without a pod selector, a namespace has the pod of its name. */
export function startNodeSide(
  cluster: Cluster,
  boxes: ReadonlyMap<string, Box>,
  pods: ReadonlyMap<string, Dual>,
): NodeSide {
  const done = new Map<string, Route>();
  let running: Promise<void> | undefined;
  let isStale = false;
  const update = async (): Promise<void> => {
    while (isStale) {
      isStale = false;
      const desired = new Map(
        [...cluster.egressIPs.objects.values()]
          .flatMap((object) => routesOf(object, pods))
          .map((route) => [JSON.stringify(route), route]),
      );
      const gone = [...done].filter(([key]) => !desired.has(key));
      const added = [...desired].filter(([key]) => !done.has(key));
      await change(boxes, valuesOf(gone), valuesOf(added));
      for (const [key] of gone) done.delete(key);
      for (const [key, route] of added) done.set(key, route);
    }
    running = undefined;
  };
  const unsubscribe = cluster.egressIPs.onChange(() => {
    isStale = true;
    running ??= update();
  });
  return {
    stop: async () => {
      unsubscribe();
      await running;
    },
  };
}

const valuesOf = (entries: readonly (readonly [string, Route])[]): Route[] =>
  entries.map(([, route]) => route);

function routesOf({ spec, status }: EgressIP, pods: ReadonlyMap<string, Dual>): Route[] {
  const { namespaceSelector, podSelector } = spec as Selecting;
  const namespace = namespaceSelector?.matchLabels?.['kubernetes.io/metadata.name'];
  const pod = pods.get(podSelector?.matchLabels?.app ?? namespace ?? '');
  if (pod === undefined) return [];
  return (status?.items ?? []).map(({ egressIP, node }) => {
    return { pod: egressIP.includes(':') ? pod.ipv6 : pod.ipv4, egressIP, node };
  });
}

/** One transaction in OVN, so that no packet finds half of it. */
async function change(
  boxes: ReadonlyMap<string, Box>,
  gone: readonly Route[],
  added: readonly Route[],
): Promise<void> {
  const isInKernel = ({ egressIP }: Route): boolean => isSecond(egressIP);
  await Promise.all(added.filter(isInKernel).map((route) => inKernel(boxes, route, 'add')));
  const commands = [
    ...gone.flatMap((route) => removeRoute(route, hopOf(route))),
    ...added.flatMap((route) => addRoute(route, hopOf(route))),
  ];
  const database = boxes.get('control');
  if (commands.length > 0) await database?.run('network', 'ovn-nbctl', ...joined(commands));
  await Promise.all(gone.filter(isInKernel).map((route) => inKernel(boxes, route, 'del')));
}

function hopOf({ pod, egressIP, node }: Route): Hop {
  const name = nodeNames.find((one) => one === node);
  if (name === undefined) throw new Error(`the lab has no node ${node}`);
  const { join, management } = addressesOf(name);
  if (isSecond(egressIP)) return { nextHop: management.ipv4, router: undefined };
  return { nextHop: pod.includes(':') ? join.ipv6 : join.ipv4, router: `GR_${node}` };
}

/** On a second network, the kernel of the node routes the packets and translates their source. */
async function inKernel(
  boxes: ReadonlyMap<string, Box>,
  { pod, egressIP, node }: Route,
  what: 'add' | 'del',
): Promise<void> {
  const box = boxes.get(node);
  if (box === undefined) return;
  const table = 1000;
  const address = `ip addr ${what} ${egressIP}/32 dev eth1`;
  const rule = `ip rule ${what} from ${pod} lookup ${table}`;
  if (what === 'del') {
    await shell(box, 'nft delete table ip egress', rule, address);
    return;
  }
  await shell(
    box,
    address,
    `ip route replace default via ${secondLan} dev eth1 table ${table}`,
    'nft add table ip egress',
    `nft add chain ip egress out '{ type nat hook postrouting priority 100; }'`,
    `nft add rule ip egress out oifname eth1 ip saddr ${pod} snat to ${egressIP}`,
    rule,
    // The kernel announces its addresses by ARP when that of the card is set.
    'sysctl -qw net.ipv4.conf.eth1.arp_notify=1',
    `ip link set eth1 address $(ip -o link show eth1 | grep -o 'ether [0-9a-f:]*' | cut -d' ' -f2)`,
  );
}
