/** The spokes of the Network Connectivity Center, as one endpoint whose peers are their members. */
import type { CloudChange, CloudEndpoint, CloudPeer } from '../../core/cloud-port.ts';
import {
  endpointID,
  type GcpPlace,
  gcpPlaceOf,
  infrastructureNameOf,
} from '../../core/events/clouds.ts';
import { type JsonObject, listOf, property, textOf } from '../../core/json.ts';
import { failed, type JsonRequest } from '../cloud/json-client.ts';
import { plain } from './failure.ts';
import { type Google, instanceIn, linkOf, pathOf, unreadable } from './google.ts';

const SPOKES = 'networkconnectivity.spokes';
const LINKED = 'linkedRouterApplianceInstances';
/** Two clusters may choose the same prefix. */
const LABEL = 'sluice-cluster';
/** Google's limit. */
const MOST_MEMBERS = 8;

/** A spoke in any other state keeps its members, and is reported. */
const states: ReadonlyMap<string, string> = new Map([
  ['ACTIVE', 'available'],
  ['CREATING', 'pending'],
  ['UPDATING', 'pending'],
  ['DELETING', 'deleting'],
]);

interface Spoke {
  readonly id: string;
  readonly state: string;
  /** Ours, '' without a label, or another. */
  readonly owner: string;
  readonly members: readonly unknown[];
  readonly json: JsonObject;
}

type Of<Kind> = Extract<CloudChange, { kind: Kind }>;

/** Names may come back with the number of the project instead of its ID. */
const lastOf = (name: unknown): string => textOf(name).split('/').at(-1) ?? '';

const memberID = (spoke: string, member: unknown): string =>
  `${spoke}/${lastOf(property(member, 'virtualMachine'))}`;

export class Spokes {
  readonly endpoint: CloudEndpoint;
  readonly #place: GcpPlace;
  readonly #path: string;
  /** The spokes with a write in progress, as they were before it; undefined = not there. */
  readonly #before = new Map<string, Spoke | undefined>();

  constructor(key: string) {
    this.#place = gcpPlaceOf(key);
    const { project, region, router: server } = this.#place;
    this.#path = pathOf('projects', project, 'locations', region, 'spokes');
    const id = endpointID(key, 'spokes');
    this.endpoint = {
      id,
      server,
      state: 'available',
      subnet: '',
      address: '',
      because: '',
      isMembership: true,
    };
  }

  /** A write takes minutes, and may still fail. It does not show until its operation has ended. */
  async members(google: Google, owner: string): Promise<readonly CloudPeer[]> {
    const before = new Map(this.#before);
    const spokes = await this.#list(google, owner);
    return spokes
      .flatMap((spoke) => (before.has(spoke.id) ? (before.get(spoke.id) ?? []) : spoke))
      .filter((spoke) => spoke.owner === owner || spoke.owner === '')
      .flatMap((spoke) => spoke.members.map((member) => this.#peerOf(spoke, member)));
  }

  /** A member never moves: a new one fills the first gap. */
  async create(google: Google, change: Of<'create'>): Promise<CloudPeer> {
    const { address, instance = '', owner, siteToSiteDataTransfer = false } = change;
    const spokes = await this.#whenIdle(google, owner);
    const member = { virtualMachine: linkOf(instance), ipAddress: address };
    const has = ({ members }: Spoke): boolean =>
      members.some((one) => instanceIn(property(one, 'virtualMachine')) === instance);
    if (spokes.some((one) => one.owner === owner && has(one)))
      throw failed('exists', `${SPOKES}.update`, 'Member', 'the instance is in a spoke already');
    const free = spokes.find((one) => one.owner === owner && one.members.length < MOST_MEMBERS);
    const id = free?.id ?? this.#unusedID(spokes);
    if (free !== undefined) await this.#setMembers(google, free, [...free.members, member]);
    else {
      const { project, hub } = this.#place;
      const body = {
        hub: hub.includes('/') ? hub : `projects/${project}/locations/global/hubs/${hub}`,
        labels: { [LABEL]: infrastructureNameOf(owner) },
        [LINKED]: { siteToSiteDataTransfer, instances: [member] },
      };
      const url = `${google.ncc}/${this.#path}?spokeId=${pathOf(id)}`;
      await this.#write(google, { action: `${SPOKES}.create`, method: 'POST', url, body }, id);
    }
    return this.#peerOf({ id, state: 'pending', owner, members: [], json: {} }, member);
  }

  async delete(google: Google, { id, owner }: Of<'delete'>): Promise<null> {
    const spoke = await this.#spokeOf(google, id, owner, owner);
    const rest = spoke.members.filter((member) => memberID(spoke.id, member) !== id);
    const url = `${google.ncc}/${this.#path}/${pathOf(spoke.id)}`;
    const request = { action: `${SPOKES}.delete`, method: 'DELETE', url } as const;
    if (rest.length > 0) await this.#setMembers(google, spoke, rest);
    else await this.#write(google, request, spoke.id, spoke);
    return null;
  }

  /** Takes over the spoke of this member, which bgp-cloud-connector left without a label. */
  async tag(google: Google, { id, owner }: Of<'tag'>): Promise<null> {
    const spoke = await this.#spokeOf(google, id, owner, '');
    const labels = {
      ...(spoke.json['labels'] as object | undefined),
      [LABEL]: infrastructureNameOf(owner),
    };
    if (spoke.owner === '') await this.#patch(google, spoke, 'labels', { labels });
    return null;
  }

  async #spokeOf(google: Google, id: string, owner: string, allowed: string): Promise<Spoke> {
    const action = `${SPOKES}.update`;
    const spoke = (await this.#whenIdle(google, owner)).find((one) =>
      one.members.some((member) => memberID(one.id, member) === id),
    );
    if (spoke === undefined) throw failed('gone', action, 'NotFound', `${id} does not exist`);
    if (spoke.owner === owner || spoke.owner === allowed) return spoke;
    throw failed('foreign', action, 'NotOurs', `the spoke ${spoke.id} is not ours`);
  }

  /** Naming `siteToSiteDataTransfer` in the mask is refused, even unchanged. */
  #setMembers(google: Google, spoke: Spoke, instances: readonly unknown[]): Promise<void> {
    return this.#patch(google, spoke, `${LINKED}.instances`, { [LINKED]: { instances } });
  }

  #patch(google: Google, spoke: Spoke, mask: string, fields: object): Promise<void> {
    const { id, json } = spoke;
    const url = `${google.ncc}/${this.#path}/${pathOf(id)}?updateMask=${mask}`;
    const body = { ...fields, etag: json['etag'] };
    return this.#write(
      google,
      { action: `${SPOKES}.update`, method: 'PATCH', url, body },
      id,
      spoke,
    );
  }

  async #write(google: Google, request: JsonRequest, id: string, before?: Spoke): Promise<void> {
    this.#before.set(id, before);
    await google.writeSpoke(request).finally(() => this.#before.delete(id));
  }

  async #whenIdle(google: Google, owner: string): Promise<readonly Spoke[]> {
    const spokes = await this.#list(google, owner);
    const busy = spokes.find(
      (one) => [owner, ''].includes(one.owner) && ['pending', 'deleting'].includes(one.state),
    );
    if (busy === undefined) return spokes;
    throw failed('state', `${SPOKES}.update`, 'Busy', `the spoke ${busy.id} is being changed`);
  }

  #unusedID(spokes: readonly Spoke[]): string {
    for (let number = 0; ; number++) {
      const id = `${this.#place.spokePrefix}-${number}`;
      if (!spokes.some((spoke) => spoke.id === id)) return id;
    }
  }

  /** Those with the prefix, of any owner. */
  async #list(google: Google, owner: string): Promise<readonly Spoke[]> {
    const [action, first] = [`${SPOKES}.list`, `${google.ncc}/${this.#path}?pageSize=100`];
    const pages = await google.api.pages(action, first, ({ nextPageToken }) =>
      nextPageToken ? `${first}&pageToken=${pathOf(textOf(nextPageToken))}` : '',
    );
    if (pages.some(({ unreachable }) => listOf(unreachable).length > 0))
      throw failed('server', action, 'Unreachable', 'the list of spokes is incomplete');
    if (pages.some(({ spokes = [] }) => !Array.isArray(spokes))) throw unreadable(action);
    const prefix = `${this.#place.spokePrefix}-`;
    return pages
      .flatMap(({ spokes }) => listOf(spokes) as readonly JsonObject[])
      .map((json) => this.#spokeIn(json, owner))
      .filter(({ id }) => id.startsWith(prefix) && /^\d+$/.test(id.slice(prefix.length)))
      .toSorted((a, b) => a.id.length - b.id.length || (a.id < b.id ? -1 : 1));
  }

  #spokeIn(json: JsonObject, owner: string): Spoke {
    const label = textOf(property(json, 'labels', LABEL));
    const isHere = lastOf(property(json, 'hub')) === lastOf(this.#place.hub);
    const isOurs = isHere && label === infrastructureNameOf(owner);
    return {
      id: lastOf(property(json, 'name')),
      state: states.get(textOf(property(json, 'state'))) ?? 'failing',
      owner: isOurs ? owner : isHere && label === '' ? '' : 'another owner',
      members: listOf(property(json, LINKED, 'instances')),
      json,
    };
  }

  #peerOf({ id, state, owner, json }: Spoke, member: unknown): CloudPeer {
    const reasons = listOf(json['reasons']).map((one) => textOf(property(one, 'message')));
    const because = [`the spoke is ${textOf(json['state'])}`, ...reasons].join(': ');
    return {
      id: memberID(id, member),
      server: this.endpoint.server,
      endpoint: this.endpoint.id,
      address: textOf(property(member, 'ipAddress')),
      asn: 0,
      liveness: '',
      state,
      bgp: '',
      bfd: '',
      owner,
      because: state === 'failing' ? plain(because) : '',
      // Its instance is not in the spoke until that exists.
      instance: json['state'] === 'CREATING' ? '' : instanceIn(property(member, 'virtualMachine')),
      siteToSiteDataTransfer: property(json, LINKED, 'siteToSiteDataTransfer') === true,
    };
  }
}
