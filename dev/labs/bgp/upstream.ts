/** A router that the nodes speak BGP with: passive as a Route Server endpoint of AWS is. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startFrrBox } from './frr-box.ts';
import type { Ground } from './ground.ts';
import { type Neighbor, type NeighborOptions, type NeighborSpec, newNeighbor } from './neighbor.ts';

export interface UpstreamSpec extends NeighborSpec {
  /** The hold time that it offers; default 9. */
  readonly holdSeconds?: number;
  /** Whether its nodes may have any ASN but its own; by default it expects that of the rig. */
  readonly acceptsAnyAsn?: boolean;
}

/** A session as the upstream sees it. */
export interface UpstreamSession {
  /** `Established`, `Active`, … */
  readonly state: string;
  /** `Up`, `Down`, … */
  readonly bfdState: string;
  /** How often it was established: a reset adds one. */
  readonly connections: number;
  /** The hold time that both sides have agreed on. */
  readonly holdSeconds: number;
  readonly nodeAsn: number;
}

export interface Upstream extends Neighbor {
  /** Its session with the node of that address; by default with the first. */
  session(nodeAddress?: string): Promise<UpstreamSession>;
  /** The `state` of its first session. */
  sessionState(): Promise<string>;
  /** The `connections` of its first session. */
  connections(): Promise<number>;
  /** Sets the password for one node, until it is started anew. */
  setPassword(nodeAddress: string, password: string): Promise<void>;
  /** `show bgp summary`, as a person at the router sees it. */
  summary(): Promise<string>;
  /** The prefixes learned from the node that are in the kernel's table, sorted. */
  routes(): Promise<string[]>;
}

/** An upstream that is not started yet. */
export function newUpstream(
  ground: Ground,
  spec: UpstreamSpec,
  options: NeighborOptions,
): Upstream {
  const { folder, nodeAddresses } = options;
  const neighbor = newNeighbor(spec, options, () => {
    const etc = join(folder, 'etc');
    mkdirSync(etc, { recursive: true });
    writeFileSync(join(etc, 'frr.conf'), configuration(spec, options));
    return startFrrBox(ground, { name: spec.name, folder });
  });
  const show = (command: string): Promise<string> => neighbor.run('vtysh', '-c', command);
  const session = async (address = nodeAddresses[0] ?? ''): Promise<UpstreamSession> =>
    sessionOf(JSON.parse(await show('show bgp neighbors json'))[address]);
  return {
    ...neighbor,
    session,
    sessionState: async () => (await session()).state,
    connections: async () => (await session()).connections,
    setPassword: async (nodeAddress, password) => {
      const line = `neighbor ${nodeAddress} password ${password}`;
      await show(`configure terminal\nrouter bgp ${options.asn}\n${line}`);
    },
    summary: () => show('show bgp summary'),
    routes: async () => installed(JSON.parse(await show('show ip route bgp json'))),
  };
}

interface ShownNeighbor {
  readonly bgpState: string;
  readonly connectionsEstablished: number;
  readonly bgpTimerHoldTimeMsecs: number;
  readonly remoteAs: number;
  readonly peerBfdInfo?: { readonly status: string };
}

const sessionOf = (neighbor: ShownNeighbor | undefined): UpstreamSession => ({
  state: neighbor?.bgpState ?? 'none',
  bfdState: neighbor?.peerBfdInfo?.status ?? 'none',
  connections: neighbor?.connectionsEstablished ?? 0,
  holdSeconds: (neighbor?.bgpTimerHoldTimeMsecs ?? 0) / 1_000,
  nodeAsn: neighbor?.remoteAs ?? 0,
});

type Routes = Readonly<Record<string, readonly { readonly installed?: boolean }[]>>;

const installed = (routes: Routes): string[] =>
  Object.keys(routes)
    .filter((prefix) => routes[prefix]?.some((route) => route.installed === true))
    .sort();

function configuration(spec: UpstreamSpec, options: NeighborOptions): string {
  const { nodeAddresses, asn, nodeAsn, network } = options;
  const { holdSeconds = 9 } = spec;
  const lines = [
    `router bgp ${asn}`,
    ` bgp router-id ${spec.address}`,
    ' no bgp ebgp-requires-policy',
    ' no bgp network import-check',
    // The table then shows each node that advertises a prefix, also while their ASNs differ.
    ' bgp bestpath as-path multipath-relax',
    ...nodeAddresses.flatMap((address) => [
      ` neighbor ${address} remote-as ${spec.acceptsAnyAsn ? 'external' : nodeAsn}`,
      ` neighbor ${address} passive`,
      ` neighbor ${address} timers ${holdSeconds / 3} ${holdSeconds}`,
      ` neighbor ${address} bfd`,
    ]),
    ' address-family ipv4 unicast',
    `  network ${network}`,
  ];
  return `${lines.join('\n')}\n`;
}
