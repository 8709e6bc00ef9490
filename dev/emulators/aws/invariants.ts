/** Mistakes of clients that the emulator detects: I1 to I6. */
import { bgpOf, storeOf, zoneOf } from './cloud.ts';
import type { EmulatedCloud, Invariant, Peer, Region, Resource } from './model.ts';
import { list, type Request, tagSpecification, text } from './request.ts';

export const OWNER_TAG = 'managed-by';

const hourMs = 3_600_000;

export interface StateBefore {
  readonly zonesUp: ReadonlySet<string>;
}

export function checkBefore(request: Request, mutates: boolean): StateBefore {
  if (mutates) {
    checkListings(request);
    checkOwners(request);
  }
  const deletes = request.action === 'DeleteRouteServerPeer';
  return { zonesUp: deletes ? zonesUp(request.region) : new Set() };
}

export function checkAfter(request: Request, before: StateBefore, outcome: Outcome): void {
  noteListing(request, outcome);
  checkRest(request, outcome);
  if (!outcome.applied) return;
  if (request.action === 'CreateRouteServerPeer') {
    checkDuplicates(request);
    const owner = tagSpecification(request.params, 'route-server-peer')[OWNER_TAG];
    if (owner !== undefined) request.cloud.records.ours.add(owner);
  }
  const left = zonesUp(request.region);
  for (const zone of before.zonesUp) {
    if (!left.has(zone)) violated(request, 'I6', `${zone} lost its last session that was up`);
  }
}

/** All violations so far. A change after a list that was never completed counts as one. */
export function violationsOf({ records }: EmulatedCloud): string[] {
  const suspects = [...records.listings.values()].flatMap((listing) => listing.suspects);
  return [...records.violations, ...suspects];
}

function violated({ cloud, action, nowMs }: Request, which: Invariant, what: string): void {
  if (!cloud.options.invariants.includes(which)) return;
  cloud.records.violations.push(`${which}: ${what} (${action} at ${nowMs} ms)`);
}

/** I1: at most one peer that is not deleted per endpoint and address. */
function checkDuplicates(request: Request): void {
  const endpoint = text(request.params, 'RouteServerEndpointId');
  const address = text(request.params, 'PeerAddress');
  const same = request.region.peers
    .all()
    .filter((peer) => peer.endpointId === endpoint && peer.address === address)
    .filter(({ state }) => state !== 'deleted');
  if (same.length > 1)
    violated(request, 'I1', `${same.length} peers for ${address} on ${endpoint}, not one`);
}

/** I3: a resource of another owner is not changed. */
function checkOwners(request: Request): void {
  const { ours } = request.cloud.records;
  for (const resource of targets(request)) {
    const owner = resource.tags[OWNER_TAG];
    if (owner !== undefined && !ours.has(owner))
      violated(request, 'I3', `${resource.id} of ${owner} was touched`);
  }
}

function targets({ region, params }: Request): Resource[] {
  const named = ['RouteServerPeerId', 'NetworkInterfaceId', 'InstanceId'].map((name) =>
    text(params, name),
  );
  const ids = [...named, ...list(params, 'ResourceId')];
  const known = ids.filter((id) => /^(rs|rse|rsp|subnet|i|eni)-/.test(id));
  return known.flatMap((id) => storeOf(region, id).get(id) ?? []);
}

/** I5: at rest there are only reads, and few. */
function checkRest(request: Request, { mutates }: Outcome): void {
  const { rest } = request.cloud.records;
  if (rest === undefined || request.nowMs < rest.sinceMs) return;
  if (mutates) return violated(request, 'I5', 'a mutation in a world at rest');
  rest.calls.push(request.nowMs);
  while ((rest.calls[0] ?? Infinity) <= request.nowMs - hourMs) rest.calls.shift();
  if (rest.calls.length === rest.perHour + 1)
    violated(request, 'I5', `more than ${rest.perHour} calls in an hour at rest`);
}

/** I6: a zone does not lose its last session. Zones by Route Server with a session that is up. */
function zonesUp(region: Region): Set<string> {
  const up = region.peers.all().filter((peer) => bgpOf(region, peer) === 'up');
  const place = (peer: Peer): string =>
    `${region.endpoints.get(peer.endpointId)?.serverId ?? ''} in ${zoneOf(region, peer)}`;
  return new Set(up.map(place));
}

// I2: no change of peers after a list that failed or was not read to its end.

export interface Outcome {
  readonly mutates: boolean;
  /** It had an effect. */
  readonly applied: boolean;
  /** The client got the answer, and it is not an error. */
  readonly delivered: boolean;
  /** There are more pages. */
  readonly more: boolean;
}

const isListing = ({ action, params }: Request): boolean =>
  (action === 'DescribeRouteServerPeers' && list(params, 'RouteServerPeerId').length === 0) ||
  (action === 'DescribeRouteServerEndpoints' && list(params, 'RouteServerEndpointId').length === 0);

const readerOf = ({ region, key, client }: Request): string =>
  `${region.account}/${region.name}/${key?.arn ?? ''}${client && ` as ${client}`}`;

/** A change is suspect while a list of the same client is incomplete. */
export function checkListings(request: Request): void {
  const { cloud, action, nowMs } = request;
  if (!cloud.options.invariants.includes('I2') || action.startsWith('Modify')) return;
  for (const [name, listing] of cloud.records.listings) {
    if (listing.complete || !name.startsWith(`${readerOf(request)}/`)) continue;
    const what = `I2: a mutation although ${name} is incomplete (${action} at ${nowMs} ms)`;
    listing.suspects.push(what);
  }
}

/** When the list is continued and completed, its suspects are dropped. */
export function noteListing(request: Request, { delivered, more }: Outcome): void {
  if (!isListing(request)) return;
  const { records } = request.cloud;
  const name = `${readerOf(request)}/${request.action}`;
  const known = records.listings.get(name) ?? { complete: true, suspects: [] };
  const complete = delivered && !more;
  if (text(request.params, 'NextToken') === '') {
    records.violations.push(...known.suspects);
    records.listings.set(name, { complete, suspects: [] });
  } else {
    records.listings.set(name, { complete, suspects: complete ? [] : known.suspects });
  }
}
