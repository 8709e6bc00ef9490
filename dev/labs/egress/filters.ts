/** Faults that drop only some packets: broken tunnels, and firewalls on nodes. */
import type { Box } from '../box.ts';
import { addressesOf, type NodeName, nodeNames } from './addresses.ts';
import { shell } from './machines.ts';

const GENEVE: string = 'udp dport 6081';

export class Filters {
  readonly #boxOf: (name: string) => Box;

  constructor(boxOf: (name: string) => Box) {
    this.#boxOf = boxOf;
  }

  /** The hosts still reach each other. */
  async breakTunnels(node: NodeName, peers: readonly NodeName[] = nodeNames): Promise<void> {
    const others = peers.filter((other) => other !== node);
    const both = others.flatMap((peer) => [dropTunnel(node, peer), dropTunnel(peer, node)]);
    await this.#load('outside', both);
  }

  /** Only the host `control`, which runs the cluster manager, still reaches the health port. */
  async closeHealthPort(node: NodeName): Promise<void> {
    const { ipv4, ipv6 } = addressesOf('control').management;
    await this.#load(node, [
      dropIn('ip', 'input', 'input', `ip saddr != ${ipv4} tcp dport 9107`),
      dropIn('ip6', 'input', 'input', `ip6 saddr != ${ipv6} tcp dport 9107`),
    ]);
  }

  /** All rules take effect at the same moment. */
  async #load(machine: string, tables: readonly string[]): Promise<void> {
    await shell(this.#boxOf(machine), "nft -f - <<'END'", ...tables, 'END');
  }
}

function dropTunnel(from: NodeName, to: NodeName): string {
  const match = `ip daddr ${addressesOf(to).own.ipv4} ${GENEVE}`;
  return dropIn('netdev', `${from}-${to}`, `ingress device "${from}-0"`, match);
}

const dropIn = (family: string, chain: string, hook: string, match: string): string =>
  `table ${family} faults {
    chain in-${chain} { type filter hook ${hook} priority 0; ${match} drop; }
  }`;
