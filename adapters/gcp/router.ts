/** A Cloud Router. Its peers are one list, which each write replaces without a lock. */
import { createHash } from 'node:crypto';
import type {
  CloudChange,
  CloudEndpoint,
  CloudPeer,
  CloudSnapshot,
} from '../../core/cloud-port.ts';
import { endpointID, gcpPlaceOf, infrastructureNameOf } from '../../core/events/clouds.ts';
import { type JsonObject, listOf, property, textOf } from '../../core/json.ts';
import { failed } from '../cloud/json-client.ts';
import { type Google, instanceIn, isOf, linkOf, pathOf, subnetIn, unreadable } from './google.ts';
import { isBeingWritten, otherWritersOf } from './other-writers.ts';

const GET = 'compute.routers.get';
const UPDATE = 'compute.routers.update';
const LONGEST_PREFIX = 34;
/** Two writers that have undone each other must not try again at the same moment. */
const SPREAD_MS = 3_000;
/** A change that has waited this long for another write is planned anew, since it may be stale. */
const MAX_WAIT_MS: number = 30_000;
const POLL_MS: number = 5_000;

/** As openshift/bgp-cloud-connector names them, so that each knows the peers of the other. */
function prefixOf(owner: string): string {
  const cluster = infrastructureNameOf(owner);
  if (`${cluster}-bgp`.length <= LONGEST_PREFIX) return `${cluster}-bgp-`;
  const hash = createHash('sha256').update(cluster).digest('hex').slice(0, 8);
  return `${cluster.slice(0, 25)}-${hash}-`;
}

/** The rest must be an address and an index: else the cluster `a` would claim those of `a-bgp`. */
function isOurs(name: string, owner: string): boolean {
  const prefix = prefixOf(owner);
  return name.startsWith(prefix) && /^\d+(-\d+){4}$/.test(name.slice(prefix.length));
}

const addressOf = (face: unknown): string =>
  textOf(property(face, 'privateIpAddress') ?? property(face, 'ipRange')).split('/')[0] ?? '';

type Of<Kind> = Extract<CloudChange, { kind: Kind }>;

export class Router {
  readonly #key: string;
  readonly #name: string;
  readonly #scope: string;
  readonly #random: () => number;
  /** The name of our last operation. */
  #operation = '';
  /** Our last write, or that of the process before this one, was not seen to succeed. */
  #mayBeWriting: boolean = true;

  constructor(key: string, random: () => number) {
    const { project, region, router } = gcpPlaceOf(key);
    this.#key = key;
    this.#name = router;
    this.#scope = pathOf('projects', project, 'regions', region);
    this.#random = random;
  }

  /** A router that Google says does not exist has no peers. */
  async read(
    google: Google,
    owner: string,
  ): Promise<Pick<CloudSnapshot, 'servers' | 'endpoints' | 'peers'>> {
    const router = await this.#get(google).catch((error: unknown) => {
      if (isOf('gone', error)) return undefined;
      throw error;
    });
    if (router === undefined) return { servers: [], endpoints: [], peers: [] };
    // The other interfaces belong to tunnels and interconnects.
    const faces = listOf(router['interfaces']).filter((face) => property(face, 'subnetwork'));
    const endpoints = faces.map((face): CloudEndpoint => {
      const id = this.#endpointOf(property(face, 'name'));
      return {
        id,
        server: this.#name,
        state: 'available',
        subnet: subnetIn(property(face, 'subnetwork')),
        address: addressOf(face),
        because: '',
      };
    });
    const asn = Number(property(router, 'bgp', 'asn')) || 0;
    const lack =
      listOf(router['interfaces']).length === 0
        ? 'interfaces, like a router for NAT'
        : 'interface in a subnet, like a router for a VPN';
    const problem = `has no ${lack}: check spec.gcp.cloudRouterName`;
    const server = { id: this.#name, state: 'available', asn, persistRoutes: false };
    const peers = listOf(router['bgpPeers']).map((peer) => this.#peerOf(peer, router, owner));
    return { servers: [{ ...server, ...(faces.length === 0 && { problem }) }], endpoints, peers };
  }

  async create(google: Google, change: Of<'create'>): Promise<CloudPeer> {
    const { endpoint, address, asn, owner, instance = '' } = change;
    const { router, readMs } = await this.#getToWrite(google);
    const faces = listOf(router['interfaces']);
    const index = faces.findIndex((face) => this.#endpointOf(property(face, 'name')) === endpoint);
    if (index < 0) throw failed('gone', UPDATE, 'NoInterface', 'the interface no longer exists');
    const name = `${prefixOf(owner)}${address.replaceAll('.', '-')}-${index}`;
    const peers = listOf(router['bgpPeers']);
    const known = peers
      .map((peer) => this.#peerOf(peer, router, owner))
      .find((peer) => peer.id === name || (peer.endpoint === endpoint && peer.address === address));
    if (known !== undefined) {
      const failureClass = known.owner === owner ? 'exists' : 'foreign';
      throw failed(failureClass, UPDATE, 'AddressTaken', `${known.id} has this address`);
    }
    const peer = {
      name,
      interfaceName: property(faces[index], 'name'),
      ipAddress: addressOf(faces[index]),
      peerIpAddress: address,
      peerAsn: asn,
      routerApplianceInstance: linkOf(instance),
    };
    await this.#replace(google, [...peers, peer], readMs);
    return this.#peerOf(peer, router, owner);
  }

  async delete(google: Google, { id, owner }: Of<'delete'>): Promise<null> {
    if (!isOurs(id, owner)) throw failed('foreign', UPDATE, 'NotOurs', `${id} is not ours`);
    const { router, readMs } = await this.#getToWrite(google);
    const peers = listOf(router['bgpPeers']);
    const rest = peers.filter((peer) => property(peer, 'name') !== id);
    if (rest.length === peers.length)
      throw failed('gone', UPDATE, 'NotFound', `${id} does not exist`);
    await this.#replace(google, rest, readMs);
    return null;
  }

  async #getToWrite(google: Google): Promise<{ router: JsonObject; readMs: number }> {
    await google.sleep(this.#random() * SPREAD_MS);
    await this.#untilIdle(google);
    const readMs = google.nowMs();
    return { router: await this.#get(google), readMs };
  }

  /** A list that is read during a write lacks its change, and would undo it. */
  async #untilIdle(google: Google): Promise<void> {
    // The polls are counted, because no time passes in them once the service has stopped.
    for (let polls = 0; ; polls++) {
      const isListed = await isBeingWritten(google, { scope: this.#scope, router: this.#name });
      const isOver = polls * POLL_MS >= MAX_WAIT_MS;
      // The right to list the operations is optional. Without it, a pause must do.
      const isBusy = isListed ?? (this.#mayBeWriting && !isOver);
      if (!isBusy) return;
      if (isOver) throw failed('state', UPDATE, 'RouterBusy', 'an earlier write has not ended');
      await google.sleep(POLL_MS);
    }
  }

  async #get(google: Google): Promise<JsonObject> {
    const router = await google.get(GET, this.#urlAt(google), this.#name);
    // Google leaves an empty list out; anything else that is no list would be written as none.
    if (router['network'] === undefined || !Array.isArray(router['bgpPeers'] ?? []))
      throw unreadable(GET);
    return router;
  }

  /** The peers of others go back as they were read, with fields that Sluice does not know. */
  async #replace(google: Google, bgpPeers: readonly unknown[], readMs: number): Promise<void> {
    const url = this.#urlAt(google);
    const request = { action: UPDATE, method: 'PATCH', url, body: { bgpPeers } } as const;
    const [scope, router, previous] = [this.#scope, this.#name, this.#operation];
    this.#mayBeWriting = true;
    const operation = await google.start(request);
    const write = { scope, router, operation, previous, gapMs: google.nowMs() - readMs };
    this.#operation = operation;
    try {
      await google.finish(request, scope, operation);
      this.#mayBeWriting = false;
    } finally {
      // A patch whose result is unknown may have been made, too.
      google.otherWriters.push(...(await otherWritersOf(google, write)));
    }
  }

  #urlAt(google: Google): string {
    return `${google.compute}/${this.#scope}/routers/${pathOf(this.#name)}`;
  }

  #endpointOf(face: unknown): string {
    return endpointID(this.#key, `${this.#name} ${textOf(face)}`);
  }

  #peerOf(peer: unknown, router: JsonObject, owner: string): CloudPeer {
    const field = (name: string): string => textOf(property(peer, name));
    const face = listOf(router['interfaces']).find(
      (one) => property(one, 'name') === field('interfaceName'),
    );
    const isStale = addressOf(face) !== field('ipAddress');
    const isOff = field('enable') === 'FALSE';
    return {
      id: field('name'),
      server: this.#name,
      endpoint: this.#endpointOf(field('interfaceName')),
      address: field('peerIpAddress'),
      asn: Number(property(peer, 'peerAsn')) || 0,
      liveness: 'bgp-keepalive',
      bgp: '',
      bfd: '',
      state: isStale ? 'failed' : isOff ? 'failing' : 'available',
      owner: isOurs(field('name'), owner) ? owner : 'another owner',
      because: isStale ? 'its interface has another address now' : isOff ? 'it is disabled' : '',
      instance: instanceIn(property(peer, 'routerApplianceInstance')),
    };
  }
}
