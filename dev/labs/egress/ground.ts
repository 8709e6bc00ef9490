/** Checks whether this machine has OVN and Open vSwitch, and the namespaces to simulate nodes. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Entrance, entrance, missingCommands } from '../namespaces.ts';

/** Files of Debian's packages. */
const packages: Readonly<Record<string, string>> = {
  '/usr/bin/ovn-northd': 'ovn-central',
  '/usr/bin/ovn-controller': 'ovn-host',
  '/usr/lib/openvswitch-switch/ovs-vswitchd': 'openvswitch-switch',
  '/usr/sbin/nft': 'nftables',
  '/usr/sbin/ethtool': 'ethtool',
};
const commands = ['unshare', 'nsenter', 'ip'];

let looked: Promise<Entrance | string> | undefined;

/** How to make the lab's machines, or the reason why this machine cannot. */
export function findEgressGround(): Promise<Entrance | string> {
  looked ??= look();
  return looked;
}

async function look(): Promise<Entrance | string> {
  if (process.env['OVN'] === 'off') return 'OVN=off';
  const missing = Object.keys(packages).filter((file) => !existsSync(file));
  if (missing.length > 0) {
    const names = missing.map((file) => packages[file]).join(' ');
    return `OVN is not installed (Debian: apt-get install ${names})`;
  }
  return missingCommands(commands) || (await entrance(join(import.meta.dirname, 'ground.sh')));
}
