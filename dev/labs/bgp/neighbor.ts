/** A router beside the nodes, as far as it is the same for each routing daemon. */
import type { Box } from '../box.ts';
import { hasRoute, nextHops } from './kernel-routes.ts';
import { plugIn } from './wire.ts';

export interface NeighborSpec {
  readonly name: string;
  /** In the /24 of its node. */
  readonly address: string;
}

export interface NeighborOptions {
  readonly folder: string;
  /** The node or the switch that it is connected to. */
  readonly link: () => Box;
  /** The addresses of the nodes on that link. */
  readonly nodeAddresses: readonly string[];
  readonly asn: number;
  readonly nodeAsn: number;
  /** The network that it advertises to the nodes. */
  readonly network: string;
}

export interface Neighbor extends NeighborSpec {
  readonly nodeAddresses: readonly string[];
  /** Runs a command in its network, and returns the output. */
  run(...command: readonly string[]): Promise<string>;
  /** Runs lines of a shell in its network. */
  shell(...lines: readonly string[]): Promise<void>;
  /** Whether its kernel has the prefix. This is cheap enough to be asked many times a second. */
  hasRoute(prefix: string): boolean;
  /** The addresses to which its kernel sends the prefix. */
  nextHops(prefix: string): readonly string[];
  /** Ends it and all its state, as when the service replaces it: its connections are closed. */
  kill(): Promise<void>;
  /** Starts it anew, with the same address. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** A neighbor that is not started yet. `boot` starts the box with its routing daemon. */
export function newNeighbor(
  { name, address }: NeighborSpec,
  { link, nodeAddresses }: NeighborOptions,
  boot: () => Promise<Box>,
): Neighbor {
  let box: Box | undefined;
  const run = async (...command: readonly string[]): Promise<string> => {
    if (box === undefined) throw new Error(`${name} is switched off`);
    return await box.run('network', ...command);
  };
  const off = async (): Promise<void> => {
    const running = box;
    box = undefined;
    await running?.stop();
  };
  return {
    name,
    address,
    nodeAddresses,
    run,
    shell: async (...lines) => {
      await run('sh', '-ec', lines.join('\n'));
    },
    hasRoute: (prefix) => box !== undefined && hasRoute(box, prefix),
    nextHops: (prefix) => (box === undefined ? [] : nextHops(box, prefix)),
    kill: off,
    stop: off,
    async start() {
      box = await boot();
      await plugIn({ cable: `v-${name}`, node: link(), box, address });
    },
  };
}
