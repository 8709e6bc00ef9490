/** The emulated AWS over time: new regions, state changes that happen by themselves, sessions. */
import { seeded } from '../../every.ts';
import {
  type Account,
  type CloudOptions,
  defaults,
  type EmulatedCloud,
  type Endpoint,
  type Peer,
  type Region,
  type Resource,
  type Session,
  type Transition,
  VersionedStore,
} from './model.ts';
import { Refusal } from './request.ts';

export function newCloud(seed = 1, options: Partial<CloudOptions> = {}): EmulatedCloud {
  return {
    options: { ...defaults, ...options },
    accounts: new Map(),
    keys: new Map(),
    regions: new Map(),
    faults: [],
    log: [],
    records: {
      violations: [],
      listings: new Map(),
      ours: new Set(),
      rest: undefined,
    },
    hasBegun: false,
    random: seeded(seed),
  };
}

export function accountOf(cloud: EmulatedCloud, id: string): Account {
  const known = cloud.accounts.get(id);
  if (known !== undefined) return known;
  const account: Account = { id, denied: new Set(), roles: new Map(), providers: new Map() };
  cloud.accounts.set(id, account);
  return account;
}

export function regionOf(cloud: EmulatedCloud, account: string, name: string): Region {
  const place = `${account}/${name}`;
  const known = cloud.regions.get(place);
  if (known !== undefined) return known;
  const region: Region = {
    account,
    name,
    disabled: false,
    servers: new VersionedStore(),
    endpoints: new VersionedStore(),
    peers: new VersionedStore(),
    subnets: new VersionedStore(),
    instances: new VersionedStore(),
    interfaces: new VersionedStore(),
    transitions: [],
    buckets: new Map(),
    tokens: new Map(),
    speakers: new Map(),
    failingAddresses: new Map(),
  };
  cloud.regions.set(place, region);
  return region;
}

/** The store of the resource with this id. Throws InvalidID for an unknown prefix. */
export function storeOf(region: Region, id: string): VersionedStore<Resource> {
  const stores: Readonly<Record<string, unknown>> = {
    rs: region.servers,
    rse: region.endpoints,
    rsp: region.peers,
    subnet: region.subnets,
    i: region.instances,
    eni: region.interfaces,
  };
  const prefix = id.slice(0, Math.max(0, id.lastIndexOf('-')));
  const store = Object.hasOwn(stores, prefix) ? stores[prefix] : undefined;
  if (store === undefined) throw new Refusal('InvalidID', `The ID '${id}' is not valid`);
  return store as VersionedStore<Resource>;
}

/** A new id in EC2's form: `rsp-` and 17 hexadecimal digits. */
export function newId(cloud: EmulatedCloud, prefix: string): string {
  const digit = (): string => Math.floor(cloud.random.next() * 16).toString(16);
  return `${prefix}-0${Array.from({ length: 16 }, digit).join('')}`;
}

// Changes by time: pending peers become available, tombstones disappear.

/** How long a deleted peer or endpoint stays in the lists. */
const TOMBSTONE_MS = 240 * 60_000;
const SHUTTING_DOWN_MS = 30_000;
/** How long a terminated instance stays visible. */
const TERMINATED_MS = 60 * 60_000;

/** Carries out all changes that are due, in order. */
export function advanceTime(cloud: EmulatedCloud, nowMs: number): void {
  for (const region of cloud.regions.values()) advanceRegion(cloud, region, nowMs);
}

function advanceRegion(cloud: EmulatedCloud, region: Region, nowMs: number): void {
  for (;;) {
    const next = region.transitions[0];
    if (next === undefined || next.dueMs > nowMs) return;
    region.transitions.shift();
    carryOut(cloud, region, next);
  }
}

/** Transitions are sorted by time. */
export function schedule(region: Region, next: Transition): void {
  if (next.dueMs === Infinity) return;
  const after = region.transitions.findLastIndex(({ dueMs }) => dueMs <= next.dueMs);
  region.transitions.splice(after + 1, 0, next);
}

function carryOut(
  cloud: EmulatedCloud,
  region: Region,
  { dueMs, id, from, to, ...with_ }: Transition,
): void {
  const store = storeOf(region, id);
  const resource = store.get(id);
  if (resource === undefined || (from !== '' && resource.state !== from)) return;
  if (to === '') return store.remove(id, dueMs);
  const { failureReason } = with_;
  const changed = {
    ...resource,
    ...(to === undefined ? {} : { state: to }),
    ...(failureReason === undefined ? {} : { failureReason }),
    tags: { ...with_.tags, ...resource.tags },
  } as Resource;
  store.put(changed, dueMs);
  scheduleNext(cloud, region, changed, dueMs);
}

/** Schedules what follows from the new state of a resource. */
export function scheduleNext(
  cloud: EmulatedCloud,
  region: Region,
  resource: Resource,
  nowMs: number,
): void {
  const { options } = cloud;
  const { id, state: from } = resource;
  const later = (ms: number, to: string, failureReason?: string): void => {
    const why = failureReason === undefined ? {} : { failureReason };
    schedule(region, { dueMs: nowMs + ms, id, from, to, ...why });
  };
  if (id.startsWith('rsp-') && from === 'pending') {
    const reason = region.failingAddresses.get((resource as { address?: string }).address ?? '');
    if (reason === undefined) later(options.pendingMs, 'available');
    else later(options.pendingMs, 'failed', reason);
  }
  if (id.startsWith('rse-') && from === 'pending') later(options.pendingMs, 'available');
  if (id.startsWith('i-') && from === 'pending') later(options.pendingMs, 'running');
  if (from === 'deleting') later(options.deletingMs, 'deleted');
  if (from === 'deleted') later(TOMBSTONE_MS, '');
  if (from === 'shutting-down') later(SHUTTING_DOWN_MS, 'terminated');
  if (from === 'terminated') {
    loseInterfaces(region, id, nowMs);
    later(TERMINATED_MS, '');
  }
}

/** A terminated instance stays listed without network interfaces. */
function loseInterfaces(region: Region, instanceId: string, nowMs: number): void {
  for (const eni of region.interfaces.all()) {
    if (eni.instanceId === instanceId) region.interfaces.remove(eni.id, nowMs);
  }
}

// BGP sessions as the Route Server reports them: up if both sides agree and the node runs.

export function bgpOf(region: Region, peer: Peer): Session {
  if (peer.state !== 'available' && peer.state !== 'failing') return 'down';
  if (peer.bgp !== undefined) return peer.bgp;
  const speaker = region.speakers.get(peer.address);
  const endpoint = region.endpoints.get(peer.endpointId);
  if (speaker === undefined || !isServing(endpoint)) return 'down';
  const dials = speaker.neighbors?.includes(endpoint.address) ?? true;
  return dials && speaker.asn === peer.asn && isAlive(region, peer.address) ? 'up' : 'down';
}

export function bfdOf(region: Region, peer: Peer): Session {
  if (peer.bfd !== undefined && peer.state === 'available') return peer.bfd;
  const able = peer.liveness === 'bfd' && region.speakers.get(peer.address)?.bfd === true;
  return able && bgpOf(region, peer) === 'up' ? 'up' : 'down';
}

const isServing = (endpoint: Endpoint | undefined): endpoint is Endpoint =>
  endpoint?.state === 'available' || endpoint?.state === 'failing';

function isAlive(region: Region, address: string): boolean {
  const eni = region.interfaces.all().find((one) => one.address === address);
  return region.instances.get(eni?.instanceId ?? '')?.state === 'running';
}

/** The zone of the peer's endpoint. */
export function zoneOf(region: Region, peer: Peer): string {
  const subnet = region.endpoints.get(peer.endpointId)?.subnetId ?? '';
  return region.subnets.get(subnet)?.zone ?? '';
}
