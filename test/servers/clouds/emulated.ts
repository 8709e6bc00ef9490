/** The three emulated clouds, as far as a cluster and its tests need the same from each. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { textOf } from '../../../core/json.ts';
import { openAws } from '../../../dev/emulators/aws/open.ts';
import type { RegionControl } from '../../../dev/emulators/aws/region.ts';
import { type AzureEmulator, PLACE as AZURE } from '../../../dev/emulators/azure/azure.ts';
import { openAzure, PROOF } from '../../../dev/emulators/azure/open.ts';
import { PLACE as GOOGLE } from '../../../dev/emulators/gcp/conventions.ts';
import type { GcpEmulator } from '../../../dev/emulators/gcp/gcp.ts';
import { openGcp } from '../../../dev/emulators/gcp/open.ts';
import type { Machine } from '../../../dev/emulators/https.ts';

type Strings = Readonly<Record<string, string>>;

export interface Cloud<Emulator = unknown> {
  readonly name: 'aws' | 'azure' | 'gcp';
  readonly emulator: Emulator;
  /** For aws-sync, with a login. */
  readonly env: Strings;
  /** What OpenShift would answer to a CredentialsRequest. */
  readonly secret: Strings;
  /** The cloud's part of the config. */
  readonly spec: Readonly<Record<string, unknown>>;
  machine(name: string, address: string, zone: number): Machine;
  /** Whether the neighbor accepts a session of this node. */
  answers(node: string, address: string, neighbor: string): boolean;
  /** Everything in the cloud that belongs to a node, as the text of its address. */
  addresses(): readonly string[];
  /** How many changes were asked for. */
  writes(): number;
  /** As an administrator would. */
  addPeer(address: string): void;
  deletePeers(address: string): void;
  /** Makes the login fail; returns the Secret that goes with that. */
  breakLogin(): Strings;
  close(): Promise<void>;
}

export async function aws(folder: string): Promise<Cloud<RegionControl>> {
  const { cloud, url, key, close } = await openAws({ options: { invariants: [] } });
  const env = {
    AWS_ENDPOINT_URL: url,
    AWS_ROLE_ARN: cloud.role(),
    AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'aws-token'),
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  writeFileSync(env.AWS_WEB_IDENTITY_TOKEN_FILE, cloud.token());
  const region = cloud.region('us-east-1');
  const server = region.routeServer().id;
  const subnet = region.subnet({ cidr: '10.0.2.0/24' }).id;
  const first = region.endpoint(server, subnet, { address: '10.0.2.251' }).id;
  region.endpoint(server, subnet, { address: '10.0.2.252' });
  const secret = {
    credentials: `[default]\naws_access_key_id=${key.id}\naws_secret_access_key=${key.secret}\n`,
  };
  const at = (address: string) => region.livePeers().filter((peer) => peer.address === address);
  return {
    name: 'aws',
    emulator: region,
    env,
    secret,
    spec: { platform: 'AWS', aws: { region: 'us-east-1', routeServerIDs: [server] } },
    machine: (_, address) => region.instance({ subnet, address }),
    answers: (_, address, neighbor) => {
      const id = region.endpoints.find((endpoint) => endpoint.address === neighbor)?.id;
      return at(address).some(
        ({ state, endpointId }) => state === 'available' && endpointId === id,
      );
    },
    addresses: () => region.livePeers().map(({ address }) => address),
    writes: () => cloud.mutations().length,
    addPeer: (address) => region.peer(first, address, { asn: 65_900 }),
    deletePeers: (address) => {
      for (const { id } of at(address)) region.setPeer(id, { state: 'deleted' });
    },
    breakLogin: () => {
      cloud.state.keys.delete(key.id);
      return secret;
    },
    close,
  };
}

/** Writes take half a second until a test says otherwise. */
export async function azure(folder: string): Promise<Cloud<AzureEmulator>> {
  const { cloud, env, close } = await openAzure(folder);
  Object.assign(cloud, { writeMs: 500, interfaceWriteMs: 500 });
  const { subscription: subscriptionID, resourceGroup, routeServer: routeServerName } = AZURE;
  const secret = {
    azure_tenant_id: env['AZURE_TENANT_ID'] ?? '',
    azure_client_id: env['AZURE_CLIENT_ID'] ?? '',
    azure_client_secret: PROOF,
  };
  const all = () => [...cloud.connections.values()];
  return {
    name: 'azure',
    emulator: cloud,
    env,
    secret,
    spec: { platform: 'Azure', azure: { subscriptionID, resourceGroup, routeServerName } },
    machine: (name, address, zone) => cloud.machine(name, address, `${zone}`),
    answers: (_, address) => cloud.working.some(({ peerIp }) => peerIp === address),
    addresses: () => all().map(({ peerIp }) => peerIp),
    writes: () => cloud.writes.length,
    addPeer: (address) => cloud.connect('by-hand', address, 65_900),
    deletePeers: (address) => {
      for (const { name, peerIp } of all()) if (peerIp === address) cloud.connections.delete(name);
    },
    breakLogin: () => {
      cloud.tokens.clear();
      return { ...secret, azure_client_secret: 'wrong' };
    },
    close,
  };
}

/** Writes take half a second at most until a test says otherwise. */
export async function gcp(folder: string): Promise<Cloud<GcpEmulator>> {
  const { cloud, env, files, close } = await openGcp(folder);
  cloud.writeMs = 200;
  Object.assign(cloud.spokes, { createMs: 500, updateMs: 500 });
  const { project, region, router: cloudRouterName, hub: hubName, spokePrefix } = GOOGLE;
  const place = { project, region, cloudRouterName, ncc: { hubName, spokePrefix } };
  const file = readFileSync(env['GOOGLE_APPLICATION_CREDENTIALS'] ?? '', 'utf8');
  const secret = { 'service_account.json': file };
  return {
    name: 'gcp',
    emulator: cloud,
    env,
    secret,
    spec: { platform: 'GCP', gcp: place },
    machine: (name, address) => cloud.machine(name, address),
    answers: (node, address, neighbor) => {
      cloud.operations.settle();
      const spoke = cloud.spokes.all.get(cloud.spokes.of(node) ?? '');
      return (
        (spoke?.state === 'ACTIVE' || spoke?.state === 'UPDATING') &&
        cloud.instances.get(node)?.['status'] === 'RUNNING' &&
        cloud.peers.some((one) => one['peerIpAddress'] === address && one['ipAddress'] === neighbor)
      );
    },
    addresses: () => {
      cloud.operations.settle();
      const all = JSON.stringify([cloud.peers, [...cloud.spokes.all.values()]]);
      return all.match(/10\.0\.2\.\d+/g) ?? [];
    },
    writes: () => cloud.writes.length,
    addPeer: (peerIpAddress) => {
      const name = `by-hand-${cloud.peers.length}`;
      const at = { interfaceName: 'if-0', ipAddress: '10.0.0.5', enableIpv4: true };
      cloud.peers = [...cloud.peers, { name, ...at, peerIpAddress, peerAsn: 65_900, later: [1] }];
    },
    deletePeers: (address) => {
      cloud.peers = cloud.peers.filter((one) => textOf(one['peerIpAddress']) !== address);
    },
    breakLogin: () => {
      writeFileSync(files.token, 'wrong');
      cloud.tokens.clear();
      return secret;
    },
    close,
  };
}
