/** The machines of the lab: the outside host, nodes with Open vSwitch and OVN, and pods. */
import { join } from 'node:path';
import { type Box, startBox } from '../box.ts';
import type { Entrance } from '../namespaces.ts';
import {
  addressesOf,
  type Dual,
  lan,
  macOf,
  type NodeName,
  onNode,
  outside,
  podNetwork,
  secondLan,
} from './addresses.ts';

/** How daemons are started, as Debian's scripts do it. */
const daemon = '--detach --monitor --no-chdir -vconsole:off';

/** OVN's databases are on this node. */
const databases = `tcp:${addressesOf('control').own.ipv4}`;

export const newMachine = (ground: Entrance, folder: string, name: string): Promise<Box> => {
  const own = join(folder, name);
  const script = join(import.meta.dirname, 'machine.sh');
  return startBox(ground, { name, folder: own, script: [script] });
};

/** Runs commands of a shell in the machine; stops at the first that fails. */
export const shell = (box: Box, ...lines: readonly string[]): Promise<string> =>
  box.run('network', 'sh', '-ec', lines.join('\n'));

/**
 * A cable between two machines. Checksums are computed, since Open vSwitch in user space would pass
 * packets on without.
 */
async function connect(box: Box, port: string, to: Box, name: string, mac = ''): Promise<void> {
  const address = mac === '' ? '' : `address ${mac}`;
  // The kernel must read the process id as the host counts.
  const add = `ip link add ${port} type veth peer name ${name} netns ${to.pid} ${address}`;
  await box.run('wire', 'sh', '-ec', `${add}\nethtool -K ${port} tx off >/dev/null`);
  await shell(to, `ethtool -K ${name} tx off >/dev/null`, `ip link set ${name} up`);
}

/** The host that pods talk to, with the router of both host networks. */
export async function startOutside(ground: Entrance, folder: string): Promise<Box> {
  const box = await newMachine(ground, folder, 'outside');
  await shell(
    box,
    'sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1',
    'sysctl -qw net.ipv6.conf.default.accept_dad=0',
    `ip addr add ${outside.ipv4}/32 dev lo`,
    `ip addr add ${outside.ipv6}/128 dev lo`,
    'ip link add lan type bridge',
    'ip link add lan2 type bridge',
    'ip link set lan up',
    'ip link set lan2 up',
    `ip addr add ${lan.ipv4}/24 dev lan`,
    `ip addr add ${lan.ipv6}/64 dev lan nodad`,
    `ip addr add ${secondLan}/24 dev lan2`,
  );
  return box;
}

/** The kernel hears such a port too, and would answer a second time. */
function onlyOpenVSwitch(port: string): string {
  const hook = `type filter hook ingress device ${port} priority 0`;
  return `nft add chain netdev ovs ${port} '{ ${hook}; policy drop; }'`;
}

/** A node with its cables to both host networks. Its OVN waits for the databases. */
export async function startNode(
  ground: Entrance,
  folder: string,
  name: NodeName,
  to: Box,
): Promise<Box> {
  const box = await newMachine(ground, folder, name);
  const { management, number, own, second } = addressesOf(name);
  await connect(to, `${name}-0`, box, 'eth0', macOf(own));
  await connect(to, `${name}-1`, box, 'eth1');
  await shell(to, `ip link set ${name}-0 master lan up`, `ip link set ${name}-1 master lan2 up`);
  const log = (file: string): string => `${daemon} --pidfile --log-file=${box.folder}/${file}.log`;
  const external = [
    `system-id=${name}`,
    'ovn-bridge-datapath-type=netdev',
    'ovn-encap-type=geneve',
    `ovn-encap-ip=${own.ipv4}`,
    `ovn-remote=${databases}:6642`,
    'ovn-bridge-mappings=physnet:br-ex',
  ].map((setting) => `external_ids:${setting}`);
  await shell(
    box,
    'sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.default.accept_dad=0',
    'sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0',
    'nft add table netdev ovs',
    onlyOpenVSwitch('eth0'),
    `ip addr add ${second}/24 dev eth1`,
    `ovsdb-tool create ${box.folder}/conf.db /usr/share/openvswitch/vswitch.ovsschema`,
    `ovsdb-server ${box.folder}/conf.db --remote=punix:/run/openvswitch/db.sock ${log('ovsdb')}`,
    'ovs-vsctl --no-wait init',
    `ovs-vsctl --no-wait set Open_vSwitch . ${external.join(' ')}`,
  );
  await startSwitch(box);
  await shell(
    box,
    `ovs-vsctl add-br br-ex -- set bridge br-ex datapath_type=netdev fail_mode=standalone \\
      other-config:hwaddr=${macOf(own)} -- add-port br-ex eth0`,
  );
  await setBridgeAddress(box, name);
  await shell(
    box,
    `ip link add ovn-k8s-mp0 address ${macOf(management)} type veth peer name mp0`,
    'ethtool -K ovn-k8s-mp0 tx off >/dev/null',
    `ip addr add ${management.ipv4}/24 dev ovn-k8s-mp0`,
    `ip addr add ${management.ipv6}/64 dev ovn-k8s-mp0 nodad`,
    'ip link set ovn-k8s-mp0 up mtu 1400',
    `ip route add ${podNetwork.ipv4} via ${onNode(number, 1).ipv4}`,
    `ip route add ${podNetwork.ipv6} via ${onNode(number, 1).ipv6}`,
  );
  // First the bridge: ovn-controller would create it at the same moment.
  await addPort(box, 'mp0', `k8s-${name}`);
  await shell(box, `ovn-controller ${log('ovn-controller')}`);
  return box;
}

/** Cuts or repairs the cables of nodes; one `ip` for all, so that they are cut together. */
export async function setCables(
  router: Box,
  names: readonly NodeName[],
  state: 'up' | 'down',
): Promise<void> {
  const ports = names.flatMap((name) => [`${name}-0`, `${name}-1`]);
  const lines = ports.map((port) => `link set ${port} ${state}`);
  await shell(router, `ip -batch - <<'END'`, ...lines, 'END');
}

async function addPort(node: Box, port: string, logical: string): Promise<void> {
  await shell(
    node,
    `ip link set ${port} up`,
    onlyOpenVSwitch(port),
    `ovs-vsctl --may-exist add-br br-int \\
      -- set bridge br-int datapath_type=netdev fail_mode=secure \\
      -- add-port br-int ${port} -- set interface ${port} external_ids:iface-id=${logical}`,
  );
}

const startSwitch = (box: Box): Promise<string> =>
  shell(box, `ovs-vswitchd ${daemon} --pidfile --log-file=${box.folder}/vswitchd.log`);

async function setBridgeAddress(box: Box, name: NodeName): Promise<void> {
  const { own } = addressesOf(name);
  await shell(
    box,
    'until ip link set br-ex up 2>/dev/null; do sleep 0.02; done',
    `ip addr replace ${own.ipv4}/24 dev br-ex`,
    `ip addr replace ${own.ipv6}/64 dev br-ex nodad`,
    `ip route replace default via ${lan.ipv4}`,
  );
}

/** Restarts Open vSwitch on a node. It takes longer than with a datapath in the kernel. */
export async function restartSwitch(box: Box, name: NodeName): Promise<void> {
  await shell(
    box,
    'pid=$(cat /run/openvswitch/ovs-vswitchd.pid)',
    'kill $pid',
    // A process that has ended may wait for its parent to notice.
    `while grep -q '^State:.[^Z]' /proc/$pid/status 2>/dev/null; do sleep 0.02; done`,
  );
  await startSwitch(box);
  await setBridgeAddress(box, name);
}

/** OVN's databases and ovn-northd. */
export async function startDatabases(box: Box): Promise<void> {
  const { ipv4 } = addressesOf('control').own;
  const database = (name: 'nb' | 'sb', port: number): string[] => [
    `ovsdb-tool create ${box.folder}/${name}.db /usr/share/ovn/ovn-${name}.ovsschema`,
    `ovsdb-server ${box.folder}/${name}.db --remote=punix:/run/ovn/ovn${name}_db.sock \\
      --remote=ptcp:${port}:${ipv4} --pidfile=/run/ovn/${name}.pid \\
      --unixctl=/run/ovn/${name}.ctl --log-file=${box.folder}/${name}.log ${daemon}`,
  ];
  await shell(
    box,
    ...database('nb', 6641),
    ...database('sb', 6642),
    'ovn-nbctl init',
    'ovn-sbctl init',
    `ovn-northd --pidfile --log-file=${box.folder}/northd.log ${daemon}`,
  );
}

/** A pod on a node, with its port in Open vSwitch. */
export async function startPod(
  ground: Entrance,
  folder: string,
  node: Box,
  name: string,
  address: Dual,
): Promise<Box> {
  const box = await newMachine(ground, folder, name);
  const { number } = addressesOf(node.name as NodeName);
  await connect(node, `v-${name}`, box, 'eth0', macOf(address));
  await shell(
    box,
    'sysctl -qw net.ipv6.conf.default.accept_dad=0',
    'ip link set eth0 mtu 1400',
    `ip addr add ${address.ipv4}/24 dev eth0`,
    `ip addr add ${address.ipv6}/64 dev eth0 nodad`,
    `ip route add default via ${onNode(number, 1).ipv4}`,
    `ip -6 route add default via ${onNode(number, 1).ipv6}`,
  );
  await addPort(node, `v-${name}`, name);
  return box;
}

/**
 * Open vSwitch 3.1.0 of Debian 12 aborts once a connection with NAT has expired: none may expire.
 * It knows the datapath as soon as `ovn-controller` has worked.
 */
export async function keepConnections(box: Box): Promise<void> {
  const tcp = ['tcp_syn_sent', 'tcp_syn_recv', 'tcp_fin_wait', 'tcp_time_wait', 'tcp_close'];
  const times = ['udp_first', 'udp_single', 'udp_multiple', 'icmp_first', 'icmp_reply', ...tcp];
  const policy = times.map((time) => `${time}=86400`).join(' ');
  const zones = Array.from(
    { length: 41 },
    (_, zone) => `add-zone-tp netdev zone=${zone} ${policy}`,
  );
  await shell(box, `ovs-vsctl ${zones.join(' -- ')}`);
}
