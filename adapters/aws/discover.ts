/** Reads a region: servers, endpoints, peers, subnets and the instances of nodes. */
import type {
  CloudEndpoint,
  CloudInstance,
  CloudPeer,
  CloudPropagations,
  CloudServer,
  CloudSnapshot,
  CloudSubnet,
  Failure,
} from '../../core/cloud-port.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { CallFailed } from '../cloud/call-failed.ts';
import type { ApiCaller } from './api-caller.ts';
import type { Ec2 } from './ec2.ts';

/** The largest page that EC2's model allows. */
const PAGE = 1000;
/** The limit of all filters of one call. */
const FILTER_VALUES = 200;

type Zones = Map<string, { readonly zone: string; readonly cidr: string }>;

/**
 * Lists everything and filters here: EC2 rejects some filters of these calls, and an unknown id
 * fails the whole call. @throws CallFailed, and then nothing is known.
 */
export async function discover(
  api: ApiCaller,
  ec2: Ec2,
  zones: Zones,
  instances: readonly string[],
  comparedServers: readonly string[] = [],
): Promise<CloudSnapshot> {
  const MaxResults = PAGE;
  const servers = await api.all(ec2, 'DescribeRouteServers', { MaxResults }, 'RouteServers');
  const found = await api.all(
    ec2,
    ...(['DescribeRouteServerEndpoints', { MaxResults }, 'RouteServerEndpoints'] as const),
  );
  const endpoints = found.map(endpointOf);
  const peers = await listPeers(api, ec2);
  const dead = ['deleted', 'deleting'];
  const living = endpoints.filter(({ state }) => !dead.includes(state));
  await learnZones(api, ec2, zones, [...new Set(living.map(({ subnet }) => subnet))]);
  const looked = await look(api, ec2, instances);
  const subnets = [...zones].map(([id, known]): CloudSubnet => ({ id, ...known }));
  const propagations = await Promise.all(comparedServers.map((id) => propagationsOf(api, ec2, id)));
  return { servers: servers.map(serverOf), endpoints, subnets, peers, propagations, ...looked };
}

/** Only a move needs the answer, so no failure of this call fails the discovery. */
async function propagationsOf(api: ApiCaller, ec2: Ec2, id: string): Promise<CloudPropagations> {
  const input = { RouteServerId: id };
  const answer = await api.answer(() => api.call(ec2, 'GetRouteServerPropagations', input));
  if ('failure' in answer) return { id, routeTables: [], failure: answer.failure };
  const routeTables = listOf(property(answer.value, 'RouteServerPropagations'))
    .filter((item) => text(item, 'State') === 'available')
    .map((item) => text(item, 'RouteTableId'));
  return { id, routeTables };
}

/** @throws CallFailed */
export async function listPeers(api: ApiCaller, ec2: Ec2): Promise<readonly CloudPeer[]> {
  const input = { MaxResults: PAGE };
  const peers = await api.all(ec2, 'DescribeRouteServerPeers', input, 'RouteServerPeers');
  return peers.map(peerOf);
}

/** Only for subnets that are not known yet; by filter, as one may be gone (rule A8). */
async function learnZones(
  api: ApiCaller,
  ec2: Ec2,
  zones: Zones,
  subnets: readonly string[],
): Promise<void> {
  for (const Values of chunks(subnets.filter((id) => id !== '' && !zones.has(id)))) {
    const input = { Filters: [{ Name: 'subnet-id', Values }], MaxResults: PAGE };
    const items = await api.all(ec2, 'DescribeSubnets', input, 'Subnets');
    for (const { id, zone, cidr } of items.map(subnetOf))
      if (zone !== '') zones.set(id, { zone, cidr });
  }
}

/** By filter: one missing id would fail all others (rule A8). */
async function look(
  api: ApiCaller,
  ec2: Ec2,
  ids: readonly string[],
): Promise<{ instances: readonly CloudInstance[]; instancesFailure: Failure | undefined }> {
  const instances: CloudInstance[] = [];
  try {
    for (const Values of chunks(ids)) {
      const input = { Filters: [{ Name: 'instance-id', Values }], MaxResults: 1000 };
      const items = await api.all(ec2, 'DescribeInstances', input, 'Reservations');
      instances.push(...items.flatMap(instancesOf));
    }
  } catch (error) {
    if (!(error instanceof CallFailed) || error.failure.failureClass !== 'permission') throw error;
    return { instances: [], instancesFailure: error.failure };
  }
  return { instances, instancesFailure: undefined };
}

function* chunks(ids: readonly string[]): Generator<string[]> {
  for (let from = 0; from < ids.length; from += FILTER_VALUES)
    yield ids.slice(from, from + FILTER_VALUES);
}

// EC2's answers as plain values: what is missing is '', and never guessed.

const text = (value: unknown, key: string): string => textOf(property(value, key));

const at = (value: unknown, ...keys: readonly string[]): unknown =>
  keys.reduce<unknown>((inner, key) => property(inner, key), value);

const numberOf = (value: unknown): number => (typeof value === 'number' ? value : 0);

const persisting: readonly string[] = ['enabled', 'enabling', 'resetting', 'modifying'];

const serverOf = (item: unknown): CloudServer => ({
  id: text(item, 'RouteServerId'),
  state: text(item, 'State'),
  asn: numberOf(property(item, 'AmazonSideAsn')),
  persistRoutes: persisting.includes(text(item, 'PersistRoutesState')),
});

export const endpointOf = (item: unknown): CloudEndpoint => ({
  id: text(item, 'RouteServerEndpointId'),
  server: text(item, 'RouteServerId'),
  state: text(item, 'State'),
  subnet: text(item, 'SubnetId'),
  address: text(item, 'EniAddress'),
  because: text(item, 'FailureReason'),
});

const subnetOf = (item: unknown): CloudSubnet => ({
  id: text(item, 'SubnetId'),
  zone: text(item, 'AvailabilityZone'),
  cidr: text(item, 'CidrBlock'),
});

export const peerOf = (item: unknown): CloudPeer => ({
  id: text(item, 'RouteServerPeerId'),
  server: text(item, 'RouteServerId'),
  endpoint: text(item, 'RouteServerEndpointId'),
  address: text(item, 'PeerAddress'),
  asn: numberOf(at(item, 'BgpOptions', 'PeerAsn')),
  // What EC2 leaves out is its default.
  liveness: textOf(at(item, 'BgpOptions', 'PeerLivenessDetection')) || 'bgp-keepalive',
  state: text(item, 'State'),
  bgp: textOf(at(item, 'BgpStatus', 'Status')),
  bfd: textOf(at(item, 'BfdStatus', 'Status')),
  owner: ownerOf(listOf(property(item, 'Tags'))),
  because: text(item, 'FailureReason'),
});

/** The key of the tag that names the owner of a peer (rule B1). */
export const OWNER_TAG = 'managed-by';

/** Tags of another cluster or of a stack also name an owner; other tags do not. */
const ownership = /^(kubernetes\.io\/cluster\/.+|aws:cloudformation:stack-name)$/;

function ownerOf(tags: readonly unknown[]): string {
  const owner = tags.find((tag) => text(tag, 'Key') === OWNER_TAG);
  if (owner !== undefined) return text(owner, 'Value') || OWNER_TAG;
  return tags.map((tag) => text(tag, 'Key')).find((key) => ownership.test(key)) ?? '';
}

/** All instances of the reservations of a page. */
const instancesOf = (reservation: unknown): readonly CloudInstance[] =>
  listOf(property(reservation, 'Instances')).map(instanceOf);

function instanceOf(item: unknown): CloudInstance {
  const primary = listOf(property(item, 'NetworkInterfaces')).find(isPrimary);
  const check = property(primary, 'SourceDestCheck');
  return {
    id: text(item, 'InstanceId'),
    state: textOf(at(item, 'State', 'Name')),
    zone: textOf(at(item, 'Placement', 'AvailabilityZone')),
    interface: text(primary, 'NetworkInterfaceId'),
    subnet: text(primary, 'SubnetId') || text(item, 'SubnetId'),
    address: text(primary, 'PrivateIpAddress'),
    sourceDestCheck: check === true ? 'on' : check === false ? 'off' : '',
  };
}

/** Device 0 of card 0: some instance types have a device 0 on each card (rule A8). */
function isPrimary(item: unknown): boolean {
  const attachment = property(item, 'Attachment');
  const card = property(attachment, 'NetworkCardIndex') ?? 0;
  const state = text(attachment, 'Status');
  return (
    property(attachment, 'DeviceIndex') === 0 && card === 0 && ['attached', ''].includes(state)
  );
}
