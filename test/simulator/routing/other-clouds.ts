/** Azure and Google Cloud in the simulation: the emulators, as checks and faults see them. */
import { openAzureCloud } from '../../../adapters/azure/cloud.ts';
import type { Login, Transport } from '../../../adapters/cloud/json-client.ts';
import { openGcpCloud } from '../../../adapters/gcp/cloud.ts';
import type { CloudProvider } from '../../../core/cloud-port.ts';
import { type JsonObject, property, textOf } from '../../../core/json.ts';
import type { Clock } from '../../../core/ports.ts';
import { PLACE as AZURE, AzureEmulator } from '../../../dev/emulators/azure/azure.ts';
import { PLACE as GOOGLE } from '../../../dev/emulators/gcp/conventions.ts';
import { GcpEmulator } from '../../../dev/emulators/gcp/gcp.ts';
import type { Machine, Reply, Request } from '../../../dev/emulators/https.ts';

export interface Peer {
  readonly name: string;
  readonly address: string;
  readonly asn: number;
  /** Those with which it gives its node a session now. */
  readonly neighbors: readonly string[];
}

export interface Wiring {
  readonly clock: Clock;
  readonly login: Login;
  readonly transport: Transport;
  readonly mayWrite: () => boolean;
}

export interface OtherCloud {
  readonly emulator: {
    readonly tokens: Set<string>;
    serve(request: Request): Reply;
    machine(name: string, address: string): Machine;
  };
  /** Its part of the spec of a BGPCloudConfiguration. */
  readonly spec: JsonObject;
  readonly neighbors: readonly string[];
  readonly asn: number;
  open(wiring: Wiring): CloudProvider;
  /** Also the members of spokes, which have no neighbors. */
  peers(): readonly Peer[];
  addForeign(name: string, address: string): void;
  remove(name: string): void;
}

export const isOurPeer = ({ name }: Peer): boolean => /^(sim-bgp|prod)-/.test(name);

function azure(nowMs: () => number): OtherCloud {
  const emulator = new AzureEmulator(nowMs);
  const { subscription: subscriptionID, resourceGroup, routeServer: routeServerName } = AZURE;
  const neighbors = ['10.0.1.4', '10.0.1.5'];
  const env = { AZURE_RESOURCE_MANAGER_ENDPOINT: 'https://arm.test' };
  // So that ten writes fit into the time that a simulation has to come to rest.
  emulator.writeMs = 60_000;
  return {
    emulator,
    neighbors,
    asn: 65_515,
    spec: { platform: 'Azure', azure: { subscriptionID, resourceGroup, routeServerName } },
    open: (wiring) => openAzureCloud({ ...wiring, env }),
    peers: () =>
      [...emulator.connections.values()].map(({ name, peerIp, peerAsn }) => ({
        name,
        address: peerIp,
        asn: peerAsn,
        neighbors: emulator.working.some((one) => one.name === name) ? neighbors : [],
      })),
    addForeign: (name, address) => void emulator.connect(name, address),
    remove: (name) => void emulator.connections.delete(name),
  };
}

function google(nowMs: () => number): OtherCloud {
  const emulator = new GcpEmulator(nowMs);
  const { project, region, router: cloudRouterName, hub: hubName, spokePrefix } = GOOGLE;
  const gcp = { project, region, cloudRouterName, ncc: { hubName, spokePrefix } };
  const env = { GOOGLE_API_ENDPOINT: 'https://google.test' };
  const peers = (): readonly Peer[] => {
    emulator.operations.settle();
    const members = [...emulator.spokes.all].flatMap(([id, spoke]) =>
      spoke.members.map((member) => {
        const address = textOf(property(member, 'ipAddress'));
        return { name: `${id}/${address}`, address, asn: 0, neighbors: [] };
      }),
    );
    const listed = emulator.peers.map((peer) => ({
      name: textOf(peer['name']),
      address: textOf(peer['peerIpAddress']),
      asn: Number(peer['peerAsn']),
      neighbors: [textOf(peer['ipAddress'])],
    }));
    return [...listed, ...members];
  };
  return {
    emulator,
    peers,
    neighbors: ['10.0.0.5', '10.0.0.6'],
    asn: 64_512,
    spec: { platform: 'GCP', gcp },
    open: (wiring) => openGcpCloud({ ...wiring, env, random: Math.random }),
    addForeign: (name, peerIpAddress) => {
      const own = { interfaceName: 'if-0', ipAddress: '10.0.0.5', peerAsn: 65_001 };
      emulator.peers = [...emulator.peers, { name, peerIpAddress, ...own }];
    },
    remove: (name) => {
      emulator.peers = emulator.peers.filter((peer) => peer['name'] !== name);
    },
  };
}

/** Two peers of others are there from the start: a write of theirs could be lost on Google. */
export const FOREIGN = { terraform: '10.0.9.1', 'sim-bgp2-10-0-9-2': '10.0.9.2' } as const;

export function otherCloudOf(name: string, nowMs: () => number): OtherCloud | undefined {
  const cloud = name === 'azure' ? azure(nowMs) : name === 'gcp' ? google(nowMs) : undefined;
  for (const [peer, address] of Object.entries(FOREIGN)) cloud?.addForeign(peer, address);
  return cloud;
}
