/** A router that the nodes speak BGP with: passive as a Route Server endpoint of AWS is. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Box } from '../box.ts';
import { startFrrBox } from './frr-box.ts';
import type { Ground } from './ground.ts';
import { plugIn } from './wire.ts';

export interface UpstreamSpec {
  readonly name: string;
  /** In the /24 of its node. */
  readonly address: string;
  /** The hold time that it offers; default 9. */
  readonly holdSeconds?: number;
}

export interface Upstream extends UpstreamSpec {
  /** The state of the only session: `Established`, `Active`, … */
  sessionState(): Promise<string>;
  /** How often the session was established: a reset adds one. */
  connections(): Promise<number>;
  /** Returns the hold time that the session has agreed on. */
  agreedHoldSeconds(): Promise<number>;
  /** Sets the password for its node, until it is started anew. */
  setPassword(password: string): Promise<void>;
  /** Runs lines of a shell in its network. */
  shell(...lines: readonly string[]): Promise<void>;
  /** `show bgp summary`, as a person at the router sees it. */
  summary(): Promise<string>;
  /** The prefixes learned from the node that are in the kernel's table, sorted. */
  routes(): Promise<string[]>;
  /** Whether its kernel has the prefix. This is cheap enough to be asked many times a second. */
  hasRoute(prefix: string): Promise<boolean>;
  /** Ends it and all its state, as when the service replaces it: its connections are closed. */
  kill(): Promise<void>;
  /** Starts it anew, with the same address. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

export interface UpstreamOptions {
  readonly folder: string;
  /** The node that it is connected to, and its address. */
  readonly node: () => Box;
  readonly nodeAddress: string;
  readonly asn: number;
  readonly nodeAsn: number;
  /** The network that it advertises to the nodes. */
  readonly network: string;
}

/** An upstream that is not started yet. */
export function newUpstream(
  ground: Ground,
  spec: UpstreamSpec,
  options: UpstreamOptions,
): Upstream {
  const { folder } = options;
  const cable = `v-${spec.name}`;
  let box: Box | undefined;
  const show = async (command: string): Promise<string> => {
    if (box === undefined) throw new Error(`${spec.name} is switched off`);
    return await box.run('network', 'vtysh', '-c', command);
  };
  const neighbor = async (): Promise<Neighbor | undefined> =>
    JSON.parse(await show('show bgp neighbors json'))[options.nodeAddress];
  const off = async (): Promise<void> => {
    const running = box;
    box = undefined;
    await running?.stop();
  };
  return {
    ...spec,
    sessionState: async () => (await neighbor())?.bgpState ?? 'none',
    connections: async () => (await neighbor())?.connectionsEstablished ?? 0,
    agreedHoldSeconds: async () => ((await neighbor())?.bgpTimerHoldTimeMsecs ?? 0) / 1_000,
    setPassword: async (password) => {
      const line = `neighbor ${options.nodeAddress} password ${password}`;
      await show(`configure terminal\nrouter bgp ${options.asn}\n${line}`);
    },
    shell: async (...lines) => {
      if (box === undefined) throw new Error(`${spec.name} is switched off`);
      await box.run('network', 'sh', '-ec', lines.join('\n'));
    },
    summary: () => show('show bgp summary'),
    routes: async () => installed(JSON.parse(await show('show ip route bgp json'))),
    hasRoute: async (prefix) => {
      try {
        return Boolean(await box?.run('wire', 'ip', 'route', 'show', prefix));
      } catch (error) {
        // It was switched off during the question.
        if (box === undefined) return false;
        throw error;
      }
    },
    kill: off,
    stop: off,
    async start() {
      const etc = join(folder, 'etc');
      mkdirSync(etc, { recursive: true });
      writeFileSync(join(etc, 'frr.conf'), configuration(spec, options));
      box = await startFrrBox(ground, { name: spec.name, folder });
      await plugIn({ cable, node: options.node(), box, address: spec.address });
    },
  };
}

interface Neighbor {
  readonly bgpState: string;
  readonly connectionsEstablished: number;
  readonly bgpTimerHoldTimeMsecs: number;
}

type Routes = Readonly<Record<string, readonly { readonly installed?: boolean }[]>>;

const installed = (routes: Routes): string[] =>
  Object.keys(routes)
    .filter((prefix) => routes[prefix]?.some((route) => route.installed === true))
    .sort();

function configuration(spec: UpstreamSpec, options: UpstreamOptions): string {
  const { nodeAddress, asn, nodeAsn, network } = options;
  const { holdSeconds = 9 } = spec;
  const lines = [
    `router bgp ${asn}`,
    ` bgp router-id ${spec.address}`,
    ' no bgp ebgp-requires-policy',
    ' no bgp network import-check',
    ` neighbor ${nodeAddress} remote-as ${nodeAsn}`,
    ` neighbor ${nodeAddress} passive`,
    ` neighbor ${nodeAddress} timers ${holdSeconds / 3} ${holdSeconds}`,
    ` neighbor ${nodeAddress} bfd`,
    ' address-family ipv4 unicast',
    `  network ${network}`,
  ];
  return `${lines.join('\n')}\n`;
}
