/** The network between boxes: upstreams are connected to a bridge, eth0 of their node. */
import { join } from 'node:path';
import { type Box, startBox } from '../box.ts';
import type { Entrance } from '../namespaces.ts';

/** Gives a node its eth0 with an address. */
export async function newBridge(node: Box, address: string): Promise<void> {
  const lines = [
    'ip link add eth0 type bridge',
    `ip addr add ${address}/24 dev eth0`,
    'ip link set eth0 up',
  ];
  await node.run('network', 'sh', '-ec', lines.join('\n'));
}

export interface Plug {
  /** The name of the cable's end at the node; at most 15 characters. */
  readonly cable: string;
  readonly node: Box;
  readonly box: Box;
  readonly address: string;
}

/** Connects a box to the bridge of a node. */
export async function plugIn(plug: Plug): Promise<void> {
  const { cable, node, box, address } = plug;
  const lay = [
    `ip link add ${cable} type veth peer name eth0 netns ${box.pid}`,
    `ip link set ${cable} master eth0 up`,
  ];
  // The kernel must read the process id as the host counts.
  await node.run('wire', 'sh', '-ec', lay.join('\n'));
  const own = [`ip addr add ${address}/24 dev eth0`, 'ip link set eth0 up'];
  await box.run('network', 'sh', '-ec', own.join('\n'));
}

/** A box with only a bridge, for a link that outlasts each of its nodes. */
export async function startSwitch(ground: Entrance, folder: string): Promise<Box> {
  const script = [join(import.meta.dirname, 'plain.sh')] as const;
  const box = await startBox(ground, { name: 'switch', folder, script });
  await box.run('network', 'ip', 'link', 'add', 'eth0', 'up', 'type', 'bridge');
  return box;
}

/** Connects the bridge of a node to that of a switch. */
export async function joinBridges(host: Box, guest: Box): Promise<void> {
  const cable: string = `v-${guest.name}`;
  const lay: readonly string[] = [
    `ip link add ${cable} type veth peer name uplink netns ${guest.pid}`,
    `ip link set ${cable} master eth0 up`,
  ];
  await host.run('wire', 'sh', '-ec', lay.join('\n'));
  await guest.run('wire', 'ip', 'link', 'set', 'uplink', 'master', 'eth0', 'up');
}
