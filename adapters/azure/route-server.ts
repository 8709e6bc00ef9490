/** A Route Server of Azure, and its BGP connections: one for each node. */
import { createHash } from 'node:crypto';
import type { CloudChange, CloudPeer, CloudSnapshot } from '../../core/cloud-port.ts';
import { azurePlaceOf, endpointID, infrastructureNameOf } from '../../core/events/clouds.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { failed } from '../cloud/json-client.ts';
import { type Arm, operationOf } from './arm.ts';

const HUBS = 'Microsoft.Network/virtualHubs';
const CONNECTIONS = `${HUBS}/bgpConnections`;

/** Any other state is reported as it is, and left alone. */
const states: ReadonlyMap<string, string> = new Map([
  ['Creating', 'pending'],
  ['Updating', 'pending'],
  ['Succeeded', 'available'],
  ['Deleting', 'deleting'],
  ['Failed', 'failed'],
  ['Canceled', 'failed'],
]);

/** A name has 80 characters at most, of which the address may need 16. */
const LONGEST_PREFIX = 64;

/** As openshift/bgp-cloud-connector names them, so that each knows the connections of the other. */
function prefixOf(owner: string): string {
  const cluster = infrastructureNameOf(owner);
  if (`${cluster}-bgp`.length <= LONGEST_PREFIX) return `${cluster}-bgp-`;
  const hash = createHash('sha256').update(cluster).digest('hex').slice(0, 8);
  return `${cluster.slice(0, LONGEST_PREFIX - 13)}-${hash}-bgp-`;
}

/** The rest must be an address: otherwise the cluster `a` would claim those of `a-bgp`. */
function isOurs(name: string, owner: string): boolean {
  const prefix = prefixOf(owner).toLowerCase();
  return name.toLowerCase().startsWith(prefix) && /^\d+(-\d+){3}$/.test(name.slice(prefix.length));
}

type Of<Kind> = Extract<CloudChange, { kind: Kind }>;

interface Cause {
  /** Why the last write that has ended failed; '' = not known, or none has. */
  readonly text: string;
  /** The operation of a later write, or ''. */
  readonly url: string;
}

export class RouteServer {
  readonly #name: string;
  readonly #path: string;
  readonly #endpoint: string;
  /** By connection, until a write succeeds. A restart loses only the text. */
  readonly #causes = new Map<string, Cause>();

  constructor(key: string) {
    const { subscription, resourceGroup, routeServer } = azurePlaceOf(key);
    const [owner, group, name] = [subscription, resourceGroup, routeServer].map(encodeURIComponent);
    this.#name = routeServer;
    this.#path = `/subscriptions/${owner}/resourceGroups/${group}/providers/${HUBS}/${name}`;
    this.#endpoint = endpointID(key, routeServer);
  }

  /** A Route Server that Azure says does not exist has no peers. */
  async read(
    arm: Arm,
    owner: string,
  ): Promise<Pick<CloudSnapshot, 'servers' | 'endpoints' | 'peers'>> {
    const hub = await arm.find(`${HUBS}/read`, this.#path);
    if (hub === undefined) return { servers: [], endpoints: [], peers: [] };
    const properties = hub['properties'];
    const provisioning = textOf(property(properties, 'provisioningState'));
    if (provisioning === '') throw arm.unreadable(`${HUBS}/read`);
    const addresses = listOf(property(properties, 'virtualRouterIps')).map(textOf).toSorted();
    const [address = '', secondAddress = ''] = addresses;
    const asn = Number(property(properties, 'virtualRouterAsn')) || 0;
    // Its own state is Succeeded long before it has addresses.
    const isReady =
      secondAddress !== '' && asn > 0 && property(properties, 'routingState') === 'Provisioned';
    const state = provisioning === 'Deleting' ? 'deleting' : 'available';
    const endpoint = {
      id: this.#endpoint,
      server: this.#name,
      subnet: '',
      address,
      ...(secondAddress !== '' && { secondAddress }),
      state: isReady ? 'available' : 'pending',
      because: isReady ? '' : 'the Route Server is not ready yet',
    };
    const servers = [{ id: this.#name, state, asn, persistRoutes: false }];
    return { servers, endpoints: [endpoint], peers: await this.#peers(arm, owner) };
  }

  async #peers(arm: Arm, owner: string): Promise<readonly CloudPeer[]> {
    const all = await arm.list(`${CONNECTIONS}/read`, `${this.#path}/bgpConnections`);
    const peers: CloudPeer[] = [];
    for (const peer of all.map((one) => this.#peerOf(arm, one, owner)))
      peers.push({ ...peer, because: await this.#cause(arm, peer) });
    for (const id of this.#causes.keys())
      if (!peers.some((peer) => peer.id === id && peer.state !== 'available'))
        this.#causes.delete(id);
    return peers;
  }

  /**
   * It reads first, because a write that is refused leaves a dead connection behind. One of ours
   * that has failed is written again in place: it may still have its sessions.
   */
  async create(arm: Arm, { address, asn, owner }: Of<'create'>): Promise<CloudPeer> {
    const action = `${CONNECTIONS}/write`;
    const peers = await this.#whenIdle(arm, action, owner);
    const known = peers.find((peer) => peer.address === address);
    const isRepair = known?.owner === owner && known.state === 'failed' && known.asn === asn;
    if (known !== undefined && !isRepair) {
      const failureClass = known.owner === owner ? 'exists' : 'foreign';
      throw failed(failureClass, action, 'AddressTaken', `${known.id} has this address`);
    }
    const name = known?.id ?? `${prefixOf(owner)}${address.replaceAll('.', '-')}`;
    const body = { properties: { peerIp: address, peerAsn: asn } };
    const reply = await arm
      .put(action, `${this.#path}/bgpConnections/${name}`, body)
      .catch((error: unknown) => {
        this.#causes.set(name, { text: (error as Error).message, url: '' });
        throw error;
      });
    const text = isRepair ? known.because || 'its cause is not known' : '';
    this.#causes.set(name, { text, url: operationOf(reply) });
    return this.#peerOf(arm, reply.body, owner);
  }

  async delete(arm: Arm, { id, owner }: Of<'delete'>): Promise<null> {
    const action = `${CONNECTIONS}/delete`;
    if (!isOurs(id, owner)) throw failed('foreign', action, 'NotOurs', `${id} is not ours`);
    const peers = await this.#whenIdle(arm, action, owner);
    if (!peers.some((peer) => peer.id === id))
      throw failed('gone', action, 'NotFound', `${id} does not exist`);
    await arm.delete(action, `${this.#path}/bgpConnections/${id}`);
    return null;
  }

  async #whenIdle(arm: Arm, action: string, owner: string): Promise<readonly CloudPeer[]> {
    const peers = await this.#peers(arm, owner);
    const busy = peers.find(({ state }) => state === 'pending' || state === 'deleting');
    if (busy === undefined) return peers;
    throw failed('state', action, 'AnotherOperationInProgress', `${busy.id} is being changed`);
  }

  #peerOf(arm: Arm, connection: unknown, owner: string): CloudPeer {
    const id = textOf(property(connection, 'name'));
    const properties = property(connection, 'properties');
    const address = textOf(property(properties, 'peerIp'));
    const provisioning = textOf(property(properties, 'provisioningState'));
    const asn = Number(property(properties, 'peerAsn'));
    const ours = isOurs(id, owner);
    if (id === '' || (ours && !(address && provisioning && asn > 0)))
      throw arm.unreadable(`${CONNECTIONS}/read`);
    // Real Route Servers may leave the state of the sessions out.
    const session = textOf(property(properties, 'connectionState'));
    return {
      id,
      server: this.#name,
      endpoint: this.#endpoint,
      address,
      asn: asn || 0,
      liveness: 'bgp-keepalive',
      state: states.get(provisioning) ?? provisioning.toLowerCase(),
      bgp: session === 'Connected' ? 'up' : session === 'NotConnected' ? 'down' : '',
      bfd: '',
      owner: ours ? owner : 'another owner',
      because: '',
    };
  }

  /** While a connection is written again, it keeps the cause of the failure before. */
  async #cause(arm: Arm, { id, state }: CloudPeer): Promise<string> {
    const { text = '', url = '' } = this.#causes.get(id) ?? {};
    if (state !== 'failed') return state === 'pending' ? text : '';
    if (url === '') return text;
    const { message = '' } = (await arm.failureAt(url, `${CONNECTIONS}/write`)) ?? {};
    this.#causes.set(id, { text: message, url: '' });
    return message;
  }
}
