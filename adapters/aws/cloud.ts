/** AWS as the cloud provider: Route Servers, their peers, and the instances of nodes. */
import type {
  Answer,
  CloudChange,
  CloudPeer,
  CloudProvider,
  Failure,
} from '../../core/cloud-port.ts';
import { isOwnedBy } from '../../core/events/clouds.ts';
import { property } from '../../core/json.ts';
import type { Clock } from '../../core/ports.ts';
import { CallFailed } from '../cloud/call-failed.ts';
import { InvalidEnvironment } from '../cloud/network.ts';
import { ApiCaller, Limiter } from './api-caller.ts';
import { discover, listPeers, OWNER_TAG, peerOf } from './discover.ts';
import { type Connection, type Ec2, openEc2 } from './ec2.ts';
import { failureOf } from './failure.ts';
import { callerIdentity } from './sts.ts';

export interface AwsOptions {
  readonly clock: Clock;
  /** In [0, 1): spreads pauses after a refusal. */
  readonly random: () => number;
  /** The environment may have credentials. */
  readonly environment: boolean;
  /** Overrides the usual connection. */
  readonly connection?: Partial<Connection>;
  /** Whether this process may change anything; default: always. */
  readonly mayWrite?: () => boolean;
}

export interface AwsCloud extends CloudProvider {
  close(): void;
}

/** How long a call may take, and how long a connection. */
const REQUEST_MS = 20_000;
const CONNECTION_MS = 5_000;

/** A region in use: its client, its rate limits, and the zones of its subnets. */
interface Place {
  readonly limiter: Limiter;
  /** Subnets never change their zone. */
  readonly zones: Map<string, { readonly zone: string; readonly cidr: string }>;
  ec2: Promise<Ec2> | undefined;
}

/** Opens nothing before the first operation: without AWS, no credentials are needed. */
export function openAwsCloud(options: AwsOptions): AwsCloud {
  const places = new Map<string, Place>();
  const operate = async <T>(
    region: string,
    signal: AbortSignal,
    operation: (api: ApiCaller, ec2: Ec2, place: Place) => Promise<T>,
  ): Promise<Answer<T>> => {
    const place = placeOf(places, region, options);
    place.ec2 ??= openEc2(connectionOf(region, options));
    let ec2: Ec2;
    try {
      ec2 = await place.ec2;
    } catch (error) {
      if (!(error instanceof InvalidEnvironment)) throw error;
      place.ec2 = undefined;
      return { calls: [], queuedMs: 0, failure: failureOf(error, '*', options.environment) };
    }
    const api = new ApiCaller(place.limiter, options.environment, signal);
    const answer = await api.answer(() => operation(api, ec2, place));
    if ('failure' in answer && needsNewClient(answer.failure)) forget(place, ec2);
    return answer;
  };
  return {
    identify: (region, signal) =>
      operate(region, signal, async (api, { credentials }) => {
        const connection = connectionOf(region, options);
        const same = { ...connection, ...(credentials && { credentials }) };
        await api.count('GetCallerIdentity', () => callerIdentity(same, signal));
        return null;
      }),
    discover: (region, instances, signal, _owner, comparedServers) =>
      operate(region, signal, (api, ec2, { zones }) =>
        discover(api, ec2, zones, instances, comparedServers),
      ),
    list: (region, signal) =>
      operate<readonly CloudPeer[]>(region, signal, (api, ec2) => listPeers(api, ec2)),
    apply: (region, change, signal) =>
      operate(region, signal, (api, ec2) => applyChange(api, ec2, change)),
    close: () => {
      for (const { ec2 } of places.values()) void ec2?.then((open) => open.close());
    },
  };
}

const connectionOf = (region: string, { connection, mayWrite }: AwsOptions): Connection => ({
  mayWrite,
  requestTimeout: REQUEST_MS,
  connectionTimeout: CONNECTION_MS,
  ...connection,
  region,
});

function placeOf(places: Map<string, Place>, region: string, options: AwsOptions): Place {
  const known = places.get(region);
  if (known !== undefined) return known;
  const limiter = new Limiter(options.clock, options.random);
  const place: Place = { limiter, zones: new Map(), ec2: undefined };
  places.set(region, place);
  return place;
}

/**
 * After these failures, a new client reads the credentials again: somebody may have corrected them.
 */
const doubts: ReadonlySet<string> = new Set(['identity', 'environment']);

/**
 * After a timeout its connections may be dead, or it may wait for credentials for ever. After a
 * refused certificate, the CA bundle may have been renewed.
 */
const needsNewClient = ({ failureClass, code }: Failure): boolean =>
  doubts.has(failureClass) || code === 'TimeoutError' || /CERT|LEAF_SIGNATURE/.test(code);

function forget(place: Place, ec2: Ec2): void {
  place.ec2 = undefined;
  ec2.close();
}

/**
 * The peer afterwards, as AWS returns it. It is read first where the change could hit another one.
 * @throws CallFailed
 */
export async function applyChange(
  api: ApiCaller,
  ec2: Ec2,
  change: CloudChange,
): Promise<CloudPeer | null> {
  switch (change.kind) {
    case 'create':
      return create(api, ec2, change);
    case 'delete':
      return remove(api, ec2, change);
    case 'tag':
      return tag(api, ec2, change);
    case 'check':
      await api.call(ec2, 'ModifyNetworkInterfaceAttribute', {
        NetworkInterfaceId: change.interface,
        SourceDestCheck: { Value: change.sourceDestCheck === 'on' },
      });
      return null;
  }
}

type Of<Kind> = Extract<CloudChange, { kind: Kind }>;

async function create(api: ApiCaller, ec2: Ec2, change: Of<'create'>): Promise<CloudPeer> {
  const answer = await api.call(ec2, 'CreateRouteServerPeer', {
    RouteServerEndpointId: change.endpoint,
    PeerAddress: change.address,
    BgpOptions: { PeerAsn: change.asn, PeerLivenessDetection: change.liveness },
    TagSpecifications: [
      {
        ResourceType: 'route-server-peer',
        Tags: [{ Key: OWNER_TAG, Value: change.owner }],
      },
    ],
  });
  return peerOf(property(answer, 'RouteServerPeer'));
}

async function remove(api: ApiCaller, ec2: Ec2, change: Of<'delete'>): Promise<CloudPeer> {
  const peer = await fresh(api, ec2, change.id);
  if (['deleting', 'deleted'].includes(peer.state)) return peer;
  const isOurs = isOwnedBy(peer.owner, change.owner) || (change.isOurs && peer.owner === '');
  if (!isOurs) throw foreign('ec2:DeleteRouteServerPeer', peer);
  const input = { RouteServerPeerId: change.id };
  const answer = await api.call(ec2, 'DeleteRouteServerPeer', input);
  return { ...peer, ...peerOf(property(answer, 'RouteServerPeer')), owner: peer.owner };
}

async function tag(api: ApiCaller, ec2: Ec2, change: Of<'tag'>): Promise<CloudPeer> {
  const peer = await fresh(api, ec2, change.id);
  if (isOwnedBy(peer.owner, change.owner)) return peer;
  if (peer.owner !== '') throw foreign('ec2:CreateTags', peer);
  await api.call(ec2, 'CreateTags', {
    Resources: [change.id],
    Tags: [{ Key: OWNER_TAG, Value: change.owner }],
  });
  return { ...peer, owner: change.owner };
}

/** The peer as it is now. @throws CallFailed of class `gone` if there is none. */
async function fresh(api: ApiCaller, ec2: Ec2, id: string): Promise<CloudPeer> {
  const input = { RouteServerPeerIds: [id] };
  // Even one peer may come after empty pages.
  const items = await api.all(ec2, 'DescribeRouteServerPeers', input, 'RouteServerPeers');
  const peer = items.map(peerOf).find((one) => one.id === id);
  if (peer !== undefined) return peer;
  const action = 'ec2:DescribeRouteServerPeers';
  const message = `peer ${id} does not exist`;
  throw new CallFailed({ failureClass: 'gone', action, code: 'NotFound', message });
}

function foreign(action: string, { id, owner }: CloudPeer): CallFailed {
  const whose = owner === '' ? 'has no owner tag' : `belongs to ${owner}`;
  const message = `peer ${id} ${whose} now`;
  return new CallFailed({ failureClass: 'foreign', action, code: 'ForeignPeer', message });
}
