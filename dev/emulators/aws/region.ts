/** A region of the emulated EC2: tests create, change and inspect its resources here. */
import { addressAt, parseCidr } from '../../../core/address.ts';
import { assert, must } from '../../../core/assert.ts';
import { interfacesOf, primaryOf } from './actions/instances.ts';
import { advanceTime, bfdOf, bgpOf, newId, scheduleNext, storeOf } from './cloud.ts';
import type {
  EmulatedCloud,
  Endpoint,
  Instance,
  Machine,
  NetworkInterface,
  New,
  NewInstance,
  Peer,
  Region,
  Resource,
  RouteServer,
  Session,
  Speaker,
  Subnet,
} from './model.ts';

export class RegionControl {
  readonly state: Region;
  readonly cloud: EmulatedCloud;
  readonly now: () => number;
  readonly vpc: string;
  /** The last host number given, by subnet. */
  readonly #hosts = new Map<string, number>();

  constructor(cloud: EmulatedCloud, region: Region, now: () => number) {
    this.cloud = cloud;
    this.state = region;
    this.now = now;
    this.vpc = newId(cloud, 'vpc');
  }

  subnet(given: New<Subnet> = {}): Subnet {
    const count = this.state.subnets.all().length;
    const zone = `${this.state.name}${'abcdef'.charAt(count % 6)}`;
    const base: Subnet = {
      id: this.#id('subnet'),
      state: 'available',
      vpcId: this.vpc,
      cidr: `10.0.${count + 1}.0/24`,
      zone,
      zoneId: `${this.state.name.replace(/^(\w\w)-(\w)\w+-(\d)$/, '$1$2$3')}-az${(count % 6) + 1}`,
      tags: {},
    };
    return this.state.subnets.put({ ...base, ...given }, this.#since());
  }

  routeServer(given: New<RouteServer> = {}): RouteServer {
    const base: RouteServer = {
      id: this.#id('rs'),
      state: 'available',
      vpcId: this.vpc,
      asn: 65_000,
      persistRoutes: 'disabled',
      propagations: { 'rtb-00000000000000001': 'available' },
      tags: {},
    };
    return this.state.servers.put({ ...base, ...given }, this.#since());
  }

  setPropagations(id: string, propagations: RouteServer['propagations']): void {
    const server = this.state.servers.get(id);
    assert(server !== undefined, `${id} does not exist`);
    this.state.servers.put({ ...server, propagations }, this.now());
  }

  /** `server` and `subnet` are ids. */
  endpoint(server: string, subnet: string, given: New<Endpoint> = {}): Endpoint {
    const base: Endpoint = {
      id: this.#id('rse'),
      state: 'available',
      serverId: server,
      vpcId: this.vpc,
      subnetId: subnet,
      eniId: this.#id('eni'),
      address: this.#freeAddress(subnet),
      tags: {},
    };
    const made = this.state.endpoints.put({ ...base, ...given }, this.#since());
    scheduleNext(this.cloud, this.state, made, this.now());
    return made;
  }

  /** An existing peer: available, AS 65001, with keepalives. */
  peer(endpoint: string, address: string, given: New<Peer> = {}): Peer {
    const base: Peer = {
      id: this.#id('rsp'),
      state: 'available',
      endpointId: endpoint,
      address,
      asn: 65_001,
      liveness: 'bgp-keepalive',
      tags: {},
    };
    const made = this.state.peers.put({ ...base, ...given }, this.#since());
    scheduleNext(this.cloud, this.state, made, this.now());
    return made;
  }

  instance(given: NewInstance): Machine {
    const subnet = must(this.state.subnets.get(given.subnet), `subnet ${given.subnet}`);
    const instance: Instance = {
      id: given.id ?? this.#id('i'),
      state: given.state ?? 'running',
      vpcId: subnet.vpcId,
      subnetId: subnet.id,
      zone: subnet.zone,
      launchedMs: this.now(),
      tags: given.tags ?? {},
    };
    this.state.instances.put(instance, this.#since());
    scheduleNext(this.cloud, this.state, instance, this.now());
    const check = given.sourceDestCheck ?? true;
    const address = given.address ?? this.#freeAddress(subnet.id);
    const eni = this.#attach(instance, 0, address, check === 'unknown' ? undefined : check);
    for (let device = 1; device <= (given.secondary ?? 0); device++)
      this.#attach(instance, device, this.#freeAddress(subnet.id), true);
    const { id, zone } = instance;
    const providerID = `aws:///${zone}/${id}`;
    return { id, address, zone, subnet: subnet.id, eni: eni.id, providerID };
  }

  #attach(
    instance: Instance,
    deviceIndex: number,
    address: string,
    sourceDestCheck: boolean | undefined,
  ): NetworkInterface {
    const eni: NetworkInterface = {
      id: this.#id('eni'),
      state: 'in-use',
      vpcId: instance.vpcId,
      subnetId: instance.subnetId,
      zone: instance.zone,
      address,
      instanceId: instance.id,
      deviceIndex,
      cardIndex: 0,
      sourceDestCheck,
      tags: {},
    };
    return this.state.interfaces.put(eni, this.#since());
  }

  /** Lagging replicas, too, show what existed before the first call. */
  #since(): number {
    return this.cloud.hasBegun ? this.now() : -Infinity;
  }

  #id(prefix: string): string {
    return newId(this.cloud, prefix);
  }

  /** The next free address of the subnet; AWS reserves the first four. */
  #freeAddress(subnet: string): string {
    const cidr = must(parseCidr(this.state.subnets.get(subnet)?.cidr ?? ''), `CIDR of ${subnet}`);
    const host = (this.#hosts.get(subnet) ?? 3) + 1;
    assert(host < 2 ** (32 - cidr.bits) - 1, `${subnet} has no address left`);
    this.#hosts.set(subnet, host);
    return addressAt(cidr, BigInt(host)).text;
  }

  /** Terminates an instance and starts another one in its subnet. */
  replace(id: string, { sameAddress = false } = {}): Machine {
    const old = must(this.state.instances.get(id), `instance ${id}`);
    const address = primaryOf(interfacesOf(this.state, id, Infinity))?.address;
    this.setInstance(id, { state: 'terminated' });
    const keep = sameAddress && address !== undefined ? { address } : {};
    return this.instance({ subnet: old.subnetId, tags: old.tags, ...keep });
  }

  setServer = (id: string, change: Partial<RouteServer>): RouteServer => this.#set(id, change);
  setEndpoint = (id: string, change: Partial<Endpoint>): Endpoint => this.#set(id, change);
  setPeer = (id: string, change: Partial<Peer>): Peer => this.#set(id, change);
  setInstance = (id: string, change: Partial<Instance>): Instance => this.#set(id, change);
  setInterface = (id: string, change: Partial<NetworkInterface>): NetworkInterface =>
    this.#set(id, change);

  #set<T extends Resource>(id: string, change: Partial<T>): T {
    const nowMs = this.now();
    advanceTime(this.cloud, nowMs);
    const store = storeOf(this.state, id);
    const changed = { ...must(store.get(id), id), ...change } as T;
    store.put(changed, nowMs);
    if (change.state !== undefined) scheduleNext(this.cloud, this.state, changed, nowMs);
    return changed;
  }

  /** Changes the source/destination check of the instance's primary interface. */
  sourceDestCheck(instance: string, check: boolean): void {
    const eni = primaryOf(interfacesOf(this.state, instance, Infinity));
    this.setInterface(must(eni, `primary interface of ${instance}`).id, { sourceDestCheck: check });
  }

  /** Removes a resource from all lists at once, as AWS does with old tombstones. */
  forget(id: string): void {
    storeOf(this.state, id).remove(id, this.now());
  }

  /** Sets the BGP service at the address of a node; undefined = none. */
  setSpeaker(address: string, speaker: Speaker | undefined): void {
    if (speaker === undefined) this.state.speakers.delete(address);
    else this.state.speakers.set(address, speaker);
  }

  /** New peers at this address become `failed` with this reason; undefined = available again. */
  failPeersAt(address: string, reason: string | undefined): void {
    if (reason === undefined) this.state.failingAddresses.delete(address);
    else this.state.failingAddresses.set(address, reason);
  }

  get endpoints(): readonly Endpoint[] {
    return this.#settled().endpoints.all();
  }
  get peers(): readonly Peer[] {
    return this.#settled().peers.all();
  }
  get interfaces(): readonly NetworkInterface[] {
    return this.#settled().interfaces.all();
  }

  /** Peers that are not `deleted`, with their sessions. */
  livePeers(): (Peer & { readonly session: Session; readonly bfdSession: Session })[] {
    const live = this.peers.filter(({ state }) => state !== 'deleted');
    return live.map((peer) => ({
      ...peer,
      session: bgpOf(this.state, peer),
      bfdSession: bfdOf(this.state, peer),
    }));
  }

  #settled(): Region {
    advanceTime(this.cloud, this.now());
    return this.state;
  }
}

export interface Topology {
  readonly server: RouteServer;
  readonly subnets: readonly Subnet[];
  readonly endpoints: readonly Endpoint[];
  readonly nodes: readonly Machine[];
}

export interface TopologySize {
  readonly zones?: number;
  /** In total, spread over the zones. */
  readonly nodes?: number;
  readonly endpointsPerZone?: number;
  readonly asn?: number;
}

/** A Route Server with two endpoints and one node in each of three zones, by default. */
export function topology(region: RegionControl, size: TopologySize = {}): Topology {
  const { zones = 3, nodes = 3, endpointsPerZone = 2, asn = 65_000 } = size;
  const server = region.routeServer({ asn });
  // A /24 unless the nodes of a zone need more.
  const wide = nodes / zones > 200;
  const subnets = Array.from({ length: zones }, (_, zone) =>
    region.subnet(wide ? { cidr: `10.${zone + 1}.0.0/16` } : {}),
  );
  const endpoints = subnets.flatMap((subnet) =>
    Array.from({ length: endpointsPerZone }, () => region.endpoint(server.id, subnet.id)),
  );
  const machines = Array.from({ length: nodes }, (_, index) =>
    region.instance({ subnet: subnets[index % zones]?.id ?? '' }),
  );
  return { server, subnets, endpoints, nodes: machines };
}
