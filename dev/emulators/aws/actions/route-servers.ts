/** Route Servers, their endpoints and their peers. */
import { parseAddress } from '../../../../core/address.ts';
import { bfdOf, bgpOf, newId, schedule, scheduleNext } from '../cloud.ts';
import type { Endpoint, Liveness, Peer, Region, RouteServer } from '../model.ts';
import { type Listing, page } from '../page.ts';
import {
  invalidValue,
  mutation,
  read,
  Refusal,
  type Request,
  required,
  tagSpecification,
  text,
  unknownId,
} from '../request.ts';
import type { XmlObject } from '../xml.ts';
import { checkTagCount, tagSet } from './instances.ts';

const servers = ({ region }: Request): Listing<RouteServer> => ({
  store: region.servers,
  prefix: 'rs',
  idParam: 'RouteServerId',
  facetsOf: ({ state }) => ({ state: [state] }),
  filterNames: ['state'],
});

export const describeRouteServers = read(['RouteServerId'], (request) => {
  const { items, nextToken } = page(request, servers(request));
  return { routeServerSet: items.map(serverItem), nextToken };
});

const serverItem = (server: RouteServer): XmlObject => ({
  routeServerId: server.id,
  amazonSideAsn: server.asn,
  state: server.state,
  persistRoutesState: server.persistRoutes,
  snsNotificationsEnabled: false,
  tagSet: tagSet(server.tags),
});

export const getRouteServerPropagations = read(['RouteServerId'], ({ region, params }) => {
  const routeServerId = required(params, 'RouteServerId');
  const server = region.servers.get(routeServerId);
  if (server === undefined) throw unknownId('rs', [routeServerId]);
  const routeServerPropagationSet = Object.entries(server.propagations).map(
    ([routeTableId, state]) => ({ routeServerId, routeTableId, state }),
  );
  return { routeServerPropagationSet };
});

const endpoints = ({ region }: Request): Listing<Endpoint> => ({
  store: region.endpoints,
  prefix: 'rse',
  idParam: 'RouteServerEndpointId',
  facetsOf: ({ state }) => ({ state: [state] }),
  filterNames: ['state'],
});

export const describeRouteServerEndpoints = read(['RouteServerEndpointId'], (request) => {
  const { items, nextToken } = page(request, endpoints(request));
  return { routeServerEndpointSet: items.map(endpointItem), nextToken };
});

/** A pending endpoint has no address yet. */
function endpointItem(endpoint: Endpoint): XmlObject {
  const pending = endpoint.state === 'pending';
  return {
    routeServerId: endpoint.serverId,
    routeServerEndpointId: endpoint.id,
    vpcId: endpoint.vpcId,
    subnetId: endpoint.subnetId,
    eniId: pending ? undefined : endpoint.eniId,
    eniAddress: pending ? undefined : endpoint.address,
    state: endpoint.state,
    failureReason: endpoint.failureReason,
    tagSet: tagSet(endpoint.tags),
  };
}

// Peers cannot be changed, and stay listed long after they are deleted.

const peers = ({ region }: Request): Listing<Peer> => ({
  store: region.peers,
  prefix: 'rsp',
  idParam: 'RouteServerPeerId',
  facetsOf: ({ state }) => ({ state: [state] }),
  filterNames: ['state'],
});

export const describeRouteServerPeers = read(['RouteServerPeerId'], (request) => {
  const { items, nextToken } = page(request, peers(request));
  return { routeServerPeerSet: items.map((peer) => peerItem(request.region, peer)), nextToken };
});

function peerItem(region: Region, peer: Peer): XmlObject {
  const endpoint = region.endpoints.get(peer.endpointId);
  return {
    routeServerPeerId: peer.id,
    routeServerEndpointId: peer.endpointId,
    routeServerId: endpoint?.serverId,
    vpcId: endpoint?.vpcId,
    subnetId: endpoint?.subnetId,
    state: peer.state,
    failureReason: peer.failureReason,
    endpointEniId: endpoint?.eniId,
    endpointEniAddress: endpoint?.address,
    peerAddress: peer.address,
    bgpOptions: { peerAsn: peer.asn, peerLivenessDetection: peer.liveness },
    bgpStatus: { status: bgpOf(region, peer) },
    bfdStatus: { status: bfdOf(region, peer) },
    tagSet: tagSet(peer.tags),
  };
}

const creates = ['RouteServerEndpointId', 'PeerAddress', 'BgpOptions', 'TagSpecification'];

export const createRouteServerPeer = mutation(creates, (request) => {
  const { cloud, region, params, nowMs } = request;
  const endpoint = usableEndpoint(region, required(params, 'RouteServerEndpointId'));
  const address = addressIn(required(params, 'PeerAddress'));
  const asn = asnIn(required(params, 'BgpOptions.PeerAsn'));
  const liveness = livenessIn(text(params, 'BgpOptions.PeerLivenessDetection'));
  const tags = tagSpecification(params, 'route-server-peer');
  checkTagCount(tags);
  checkQuota(request, endpoint, address);
  const visible = cloud.options.tagOnCreate && cloud.options.tagDelayMs === 0 ? tags : {};
  const id = newId(cloud, 'rsp');
  const peer: Peer = {
    id,
    endpointId: endpoint.id,
    address,
    asn,
    liveness,
    state: 'pending',
    tags: visible,
  };
  region.peers.put(peer, nowMs);
  if (cloud.options.tagOnCreate && cloud.options.tagDelayMs > 0)
    schedule(region, { dueMs: nowMs + cloud.options.tagDelayMs, id, from: '', tags });
  scheduleNext(cloud, region, peer, nowMs);
  return { routeServerPeer: peerItem(region, peer) };
});

function usableEndpoint(region: Region, id: string): Endpoint {
  const endpoint = region.endpoints.get(id);
  if (endpoint === undefined) throw unknownId('rse', [id]);
  if (endpoint.state !== 'available')
    throw new Refusal('IncorrectState', `${id} is in state ${endpoint.state}`);
  return endpoint;
}

function addressIn(value: string): string {
  const address = parseAddress(value);
  if (address?.family !== 4 || address.text !== value)
    throw invalidValue('PeerAddress', value, 'It must be an IPv4 address.');
  return value;
}

function asnIn(value: string): number {
  const asn = Number(value);
  if (!Number.isInteger(asn) || asn < 1 || asn > 4_294_967_295)
    throw invalidValue('PeerAsn', value, 'It must be between 1 and 4294967295.');
  return asn;
}

function livenessIn(value: string): Liveness {
  if (value === '' || value === 'bgp-keepalive') return 'bgp-keepalive';
  if (value === 'bfd') return value;
  throw invalidValue('PeerLivenessDetection', value);
}

/** All peers that are not `deleted` count against the quota. */
function checkQuota({ cloud, region }: Request, endpoint: Endpoint, address: string): void {
  const { options } = cloud;
  const existing = region.peers
    .all()
    .filter((peer) => peer.endpointId === endpoint.id && peer.state !== 'deleted');
  const same = existing.find((peer) => peer.address === address);
  if (same !== undefined && options.duplicatePeers === 'reject')
    throw new Refusal(
      'RouteServerPeerAlreadyExists',
      `A peer with the address ${address} exists on ${endpoint.id}: ${same.id}`,
    );
  if (existing.length >= options.peersPerEndpoint)
    throw new Refusal(
      'RouteServerPeerLimitExceeded',
      `You have reached the limit of ${options.peersPerEndpoint} peers on ${endpoint.id}`,
    );
}

export const deleteRouteServerPeer = mutation(['RouteServerPeerId'], (request) => {
  const { cloud, region, params, nowMs } = request;
  const id = required(params, 'RouteServerPeerId');
  const peer = region.peers.get(id);
  if (peer === undefined) throw unknownId('rsp', [id]);
  if (!['available', 'failing', 'failed'].includes(peer.state))
    throw new Refusal('IncorrectState', `${id} is in state ${peer.state}`);
  const leaving = region.peers.put({ ...peer, state: 'deleting' }, nowMs);
  scheduleNext(cloud, region, leaving, nowMs);
  return { routeServerPeer: peerItem(region, leaving) };
});
