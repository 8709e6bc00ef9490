/** The state of the emulated AWS. Resources are immutable values. */
import type { Choose } from '../../every.ts';

export type Tags = Readonly<Record<string, string>>;

/** Regions find resources by the prefix of their id: `rsp-0123…`. */
interface Common {
  readonly id: string;
  readonly state: string;
  readonly tags: Tags;
}

export interface RouteServer extends Common {
  readonly vpcId: string;
  readonly asn: number;
  readonly state: 'pending' | 'available' | 'modifying' | 'deleting' | 'deleted';
  readonly persistRoutes: string;
  /** The keys are the IDs of route tables. */
  readonly propagations: Readonly<Record<string, 'pending' | 'available' | 'deleting'>>;
}

export interface Endpoint extends Common {
  readonly serverId: string;
  readonly vpcId: string;
  readonly subnetId: string;
  readonly state:
    | 'pending'
    | 'available'
    | 'deleting'
    | 'deleted'
    | 'failing'
    | 'failed'
    | 'delete-failed';
  readonly eniId: string;
  /** IPv4; replies leave it out while the endpoint is pending. */
  readonly address: string;
  readonly failureReason?: string;
}

export type PeerState = 'pending' | 'available' | 'deleting' | 'deleted' | 'failing' | 'failed';
export type Liveness = 'bfd' | 'bgp-keepalive';
export type Session = 'up' | 'down';

export interface Peer extends Common {
  readonly endpointId: string;
  readonly address: string;
  readonly asn: number;
  readonly liveness: Liveness;
  readonly state: PeerState;
  readonly failureReason?: string;
  /** Set by a test; otherwise derived from the services of the region. */
  readonly bgp?: Session | undefined;
  readonly bfd?: Session | undefined;
}

export interface Subnet extends Common {
  readonly vpcId: string;
  readonly cidr: string;
  readonly zone: string;
  readonly zoneId: string;
}

export interface Instance extends Common {
  readonly state: 'pending' | 'running' | 'stopping' | 'stopped' | 'shutting-down' | 'terminated';
  readonly vpcId: string;
  readonly subnetId: string;
  readonly zone: string;
  readonly launchedMs: number;
}

export interface NetworkInterface extends Common {
  readonly state: 'in-use' | 'available' | 'attaching' | 'detaching';
  readonly vpcId: string;
  readonly subnetId: string;
  readonly zone: string;
  readonly address: string;
  readonly instanceId: string;
  readonly deviceIndex: number;
  readonly cardIndex: number;
  /** Undefined = replies leave it out. */
  readonly sourceDestCheck: boolean | undefined;
}

export type Resource = RouteServer | Endpoint | Peer | Subnet | Instance | NetworkInterface;

/** A BGP service on a node. */
export interface Speaker {
  readonly asn: number;
  readonly bfd?: boolean;
  /** Addresses of the endpoints that are its neighbors; default all. */
  readonly neighbors?: readonly string[];
}

export interface EmulatedCloud {
  readonly options: CloudOptions;
  readonly accounts: Map<string, Account>;
  /** By access key id. */
  readonly keys: Map<string, Key>;
  readonly regions: Map<string, Region>;
  /** Faults that have not applied yet. */
  readonly faults: Fault[];
  readonly log: LoggedCall[];
  readonly records: Records;
  /** Whether a call was served: lagging replicas show what existed before the first one. */
  hasBegun: boolean;
  readonly random: Choose & { next(): number };
}

export interface Account {
  readonly id: string;
  /** Actions that IAM refuses: `ec2:CreateRouteServerPeer`. */
  readonly denied: Set<string>;
  readonly roles: Map<string, Role>;
  /** Audiences of the identity provider, by issuer. */
  readonly providers: Map<string, readonly string[]>;
}

export interface Role {
  readonly name: string;
  /** From its trust policy. */
  readonly issuer: string;
  readonly subjects: readonly string[];
  readonly audiences: readonly string[];
}

export interface Key {
  readonly id: string;
  readonly secret: string;
  /** Of temporary keys only. */
  readonly sessionToken: string;
  readonly account: string;
  readonly arn: string;
  readonly userId: string;
  readonly expiresMs: number;
}

export interface Region {
  readonly account: string;
  readonly name: string;
  /** Every call answers OptInRequired. */
  disabled: boolean;
  readonly servers: VersionedStore<RouteServer>;
  readonly endpoints: VersionedStore<Endpoint>;
  readonly peers: VersionedStore<Peer>;
  readonly subnets: VersionedStore<Subnet>;
  readonly instances: VersionedStore<Instance>;
  readonly interfaces: VersionedStore<NetworkInterface>;
  /** Changes of state that happen by themselves, by time. */
  readonly transitions: Transition[];
  readonly buckets: Map<string, Bucket>;
  readonly tokens: Map<string, Token>;
  /** By node address. */
  readonly speakers: Map<string, Speaker>;
  /** Peers at these addresses fail instead of becoming available, with this reason. */
  readonly failingAddresses: Map<string, string>;
}

export interface Transition {
  readonly dueMs: number;
  readonly id: string;
  /** It happens only in this state; '' = in any. */
  readonly from: string;
  /** '' = it disappears from the lists. Undefined = only tags are added. */
  readonly to?: string;
  readonly failureReason?: string;
  readonly tags?: Readonly<Record<string, string>>;
}

/** The meaning of a page token. */
export interface Token {
  readonly request: string;
  readonly rest: readonly string[];
  readonly empty: boolean;
  readonly dueMs: number;
}

/** What the checks of the invariants need to remember. */
export interface Records {
  readonly violations: string[];
  /** The last list of each client and kind. */
  readonly listings: Map<string, { complete: boolean; suspects: string[] }>;
  /** Values of the tag `managed-by` that the client has created resources with. */
  readonly ours: Set<string>;
  rest: { sinceMs: number; perHour: number; calls: number[] } | undefined;
}

export interface Fault {
  /** `DescribeRouteServerPeers`, or `*`. */
  readonly action: string;
  readonly kind: FaultKind;
  /** Required parameters, such as `{ NextToken: '*' }` for all pages but the first. */
  readonly when?: Readonly<Record<string, string>>;
  /** Defaults to all accounts and regions. */
  readonly account?: string;
  readonly region?: string;
  /** How many matching calls are served before the first fault; default 0. */
  skip?: number;
  /** How many calls fail; default 1. */
  times?: number;
  /** For `error`. */
  readonly code?: string;
  readonly message?: string;
  readonly status?: number;
  /** For `slow`: how long the reply takes, in milliseconds. */
  readonly ms?: number;
}

export type FaultKind =
  /** The call is refused and has no effect. */
  | 'throttle'
  | 'unavailable'
  | 'internal'
  | 'expired'
  | 'error'
  /** The call has no effect, and the connection is cut or stays open. */
  | 'cut'
  | 'hang'
  /** The call has its effect, and the client gets 500, a cut connection, or no answer. */
  | 'fail-after-apply'
  | 'lost-reply'
  | 'hang-after-apply'
  | 'slow';

export interface Bucket {
  tokens: number;
  atMs: number;
}

// Resources of one kind with their older versions, which lagging replicas show.

interface Version<T> {
  readonly fromMs: number;
  /** Undefined = deleted. */
  readonly value: T | undefined;
}

/** Number of versions that are kept. */
const KEPT = 32;

export class VersionedStore<T extends Resource> {
  readonly #versions = new Map<string, Version<T>[]>();

  /** `fromMs` = since when it is visible without lag. */
  put(value: T, fromMs: number): T {
    this.#add(value.id, { fromMs, value });
    return value;
  }

  remove(id: string, fromMs: number): void {
    this.#add(id, { fromMs, value: undefined });
  }

  #add(id: string, version: Version<T>): void {
    const known = this.#versions.get(id);
    if (known === undefined) this.#versions.set(id, [version]);
    else if (known.push(version) > KEPT) known.shift();
  }

  get(id: string): T | undefined {
    return this.#versions.get(id)?.at(-1)?.value;
  }

  at(id: string, asOfMs: number): T | undefined {
    return this.#versions.get(id)?.findLast(({ fromMs }) => fromMs <= asOfMs)?.value;
  }

  all(): T[] {
    return this.allAt(Infinity);
  }

  allAt(asOfMs: number): T[] {
    const seen = [...this.#versions.keys()].map((id) => this.at(id, asOfMs));
    return seen.filter((value) => value !== undefined);
  }
}

export interface LoggedCall {
  readonly atMs: number;
  readonly action: string;
  /** The error code; '' = success, even if the reply was lost. */
  readonly code: string;
  /** Whether the call changed something, whatever the client learned. */
  readonly applied: boolean;
}

/** Fields of a new resource; all have defaults. */
export type New<T> = Partial<Omit<T, 'id'>> & { readonly id?: string };

export interface NewInstance {
  readonly subnet: string;
  readonly id?: string;
  /** IPv4; default: the next free one of the subnet. */
  readonly address?: string;
  readonly state?: Instance['state'];
  /** Number of network interfaces besides the primary one; default 0. */
  readonly secondary?: number;
  /** Default true; 'unknown' = replies leave it out. */
  readonly sourceDestCheck?: boolean | 'unknown';
  readonly tags?: Tags;
}

/** An instance as a node of the cluster knows it. */
export interface Machine {
  readonly id: string;
  readonly address: string;
  readonly zone: string;
  readonly subnet: string;
  /** The primary network interface. */
  readonly eni: string;
  /** `aws:///us-east-1a/i-0123…`. */
  readonly providerID: string;
}

// Behaviour in which the real EC2 varies or is undocumented.

export interface CloudOptions {
  /** How long a new peer is `pending`. */
  pendingMs: number;
  deletingMs: number;
  /** Each read goes to a replica with one of these lags. */
  lagsMs: readonly number[];
  /** Whether a new peer gets the tags of its create call; sources disagree. */
  tagOnCreate: boolean;
  /** How long the tags of a new peer stay invisible. */
  tagDelayMs: number;
  /** What happens to a second peer with the same address on an endpoint. */
  duplicatePeers: 'accept' | 'reject';
  peersPerEndpoint: number;
  /** The largest page, whatever MaxResults says. */
  pageSize: number;
  /** Whether an empty page precedes each page but the first. */
  emptyPages: boolean;
  /** Whether each list begins with an empty page, also a list by id. */
  emptyFirstPage: boolean;
  /** The invariants that are checked. */
  invariants: readonly Invariant[];
}

export type Invariant = 'I1' | 'I2' | 'I3' | 'I5' | 'I6';

export const defaults: CloudOptions = {
  pendingMs: 5_000,
  deletingMs: 10_000,
  lagsMs: [0],
  tagOnCreate: true,
  tagDelayMs: 0,
  duplicatePeers: 'accept',
  peersPerEndpoint: 20,
  pageSize: 1_000,
  emptyPages: false,
  emptyFirstPage: false,
  invariants: ['I1', 'I2', 'I3', 'I5', 'I6'],
};
