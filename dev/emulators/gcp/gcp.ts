/** An emulated Google Cloud: one Cloud Router, instances and spokes, with delays and refusals. */
import { type JsonObject, listOf, property, textOf } from '../../../core/json.ts';
import { type Machine, ok, type Reply, type Request } from '../https.ts';
import { COMPUTE, type Operation, Operations, PLACE, refusal } from './conventions.ts';
import { Spokes } from './spokes.ts';

const REGION = `${COMPUTE}/regions/${PLACE.region}`;
export const subnetLink = (name: string): string => `${REGION}/subnetworks/${name}`;
const subnetwork = subnetLink('nodes');
const ASN = 64_512;
const ROUTER = `${REGION}/routers/${PLACE.router}`;
const SLUICE = `sluice@${PLACE.project}.iam.gserviceaccount.com`;
/** A new peer comes back with fields that were not sent. */
const DEFAULTS = { bfd: { sessionInitializationMode: 'DISABLED', multiplier: 5 } };

type OperationError = { readonly code: string; readonly message: string };

export class GcpEmulator {
  writeMs = 4_000;
  mostPeers = 128;
  /** Of the list of operations. */
  pageSize = 20;
  /** The next write to the router is accepted, and its operation ends with this error. */
  nextError: OperationError | undefined;
  /** The same for each write to the router, and for each update of an instance. */
  routerError: OperationError | undefined;
  instanceError: OperationError | undefined;
  /** The organization policies that are enforced, such as `compute.vmCanIpForward`. */
  readonly constraints = new Set<string>();
  /** Answers in the place of Google where it returns a reply. */
  fault: (request: Request) => Reply | undefined = () => undefined;
  interfaces: readonly JsonObject[] = [
    { name: 'if-0', ipRange: '10.0.0.5/17', subnetwork },
    { name: 'if-1', ipRange: '10.0.0.6/17', subnetwork, redundantInterface: 'if-0' },
  ];
  peers: readonly JsonObject[] = [];
  readonly tokens = new Set<string>();
  readonly instances = new Map<string, JsonObject>();
  readonly operations: Operations;
  readonly spokes: Spokes;
  /** `PATCH routers/routes 200`, for each write. */
  readonly writes: string[] = [];
  #version = 0;

  constructor(nowMs: () => number) {
    this.operations = new Operations(nowMs);
    const forwards = (name: string): boolean => this.instances.get(name)?.['canIpForward'] === true;
    this.spokes = new Spokes(this.operations, forwards);
  }

  machine(name: string, address: string, letter = 'b', canIpForward = false): Machine {
    const zone = `${PLACE.region}-${letter}`;
    this.instances.set(name, {
      name,
      selfLink: `${COMPUTE}/zones/${zone}/instances/${name}`,
      status: 'RUNNING',
      creationTimestamp: new Date(this.operations.nowMs()).toISOString(),
      canIpForward,
      fingerprint: `${++this.#version}`,
      disks: [{ boot: true }],
      networkInterfaces: [{ name: 'nic0', networkIP: address, subnetwork }],
    });
    return { providerID: `gce://${PLACE.project}/${zone}/${name}`, address, zone };
  }

  /** Replaces fields of an instance. */
  alter(name: string, fields: JsonObject): void {
    this.instances.set(name, { ...this.instances.get(name), ...fields });
  }

  /** Another user starts a patch of the router, which takes as long as any. */
  patchAs(user: string, bgpPeers: readonly JsonObject[]): Reply {
    return this.#patch({ bgpPeers }, '', user);
  }

  serve(request: Request): Reply {
    this.operations.settle();
    const url = new URL(request.url);
    const token = textOf(request.headers?.['authorization']).replace('Bearer ', '');
    const reply = this.tokens.has(token)
      ? (this.fault(request) ?? this.#route(request, url))
      : refusal(401, 'authError');
    const what = url.pathname.split('/').slice(-2).join('/');
    if (request.method !== 'GET') this.writes.push(`${request.method} ${what} ${reply.status}`);
    return reply;
  }

  #route(request: Request, url: URL): Reply {
    if (url.pathname.startsWith('/v1/')) return this.spokes.serve(request, url);
    if (url.pathname.endsWith(`/regions/${PLACE.region}/operations`)) return this.#page(url);
    const [collection, name = ''] = url.pathname.split('/').slice(-2);
    const requestId = url.searchParams.get('requestId') ?? '';
    const known = this.operations.get(
      collection === 'operations' ? name : `operation-${requestId}`,
    );
    if (known !== undefined) return ok(this.#jsonOf(known));
    const instance = collection === 'instances' ? this.instances.get(name) : undefined;
    if (instance !== undefined)
      return request.method === 'GET' ? ok(instance) : this.#update(instance, request.body, url);
    if (collection !== 'routers' || name !== PLACE.router) return refusal(404, 'notFound');
    if (request.method === 'PATCH') return this.#patch(request.body, requestId);
    const { interfaces, peers: bgpPeers } = this;
    return ok({
      name,
      network: `${COMPUTE}/global/networks/vpc`,
      bgp: { asn: ASN },
      ...(interfaces.length > 0 && { interfaces }),
      ...(bgpPeers.length > 0 && { bgpPeers }),
    });
  }

  /** The list is replaced, and nothing notices that it has changed since it was read. */
  #patch(body: unknown, requestId: string, user = SLUICE): Reply {
    const peers = listOf(property(body, 'bgpPeers') ?? this.peers) as readonly JsonObject[];
    const places = peers.map(
      (peer) => `${textOf(peer['interfaceName'])} ${textOf(peer['peerIpAddress'])}`,
    );
    const machines = peers.flatMap(
      (peer) => textOf(peer['routerApplianceInstance']).split('/').at(-1) || [],
    );
    if (new Set(places).size < places.length)
      return refusal(400, 'invalid', 'peerIpAddress is taken.');
    if (peers.length > this.mostPeers) return refusal(403, 'quotaExceeded', 'Too many peers.');
    if (machines.some((machine) => this.spokes.of(machine) === undefined))
      return refusal(400, 'invalid', 'The instance is in no spoke.');
    if (peers.some((peer) => this.#isOutside(peer)))
      return refusal(400, 'invalid', 'The instance is not in the subnetwork of the interface.');
    if (peers.some(({ peerAsn }) => peerAsn === ASN))
      return refusal(400, 'invalid', 'The ASN of a peer must differ from that of the router.');
    const cause = this.nextError ?? this.routerError;
    const error = cause && { errors: [cause] };
    this.nextError = undefined;
    const isNew = ({ name }: JsonObject): boolean =>
      !this.peers.some((one) => one['name'] === name);
    const stored = peers.map((peer) => ({
      enableIpv4: true,
      ...(isNew(peer) && DEFAULTS),
      ...peer,
    }));
    const effect = (): unknown => (this.peers = stored);
    return this.#reply(this.operations.start(requestId, this.writeMs, effect, error), ROUTER, user);
  }

  #isOutside({ interfaceName, routerApplianceInstance: link }: JsonObject): boolean {
    const face = this.interfaces.find(({ name }) => name === interfaceName);
    const instance = this.instances.get(textOf(link).split('/').at(-1) ?? '');
    const [primary] = listOf(instance?.['networkInterfaces']);
    if (face === undefined || primary === undefined) return false;
    return property(primary, 'subnetwork') !== face['subnetwork'];
  }

  #update(instance: JsonObject, body: unknown, { searchParams }: URL): Reply {
    const sent = body as JsonObject;
    if (Object.keys(instance).some((key) => !(key in sent))) return refusal(503, 'backendError');
    if (sent['fingerprint'] !== instance['fingerprint']) return refusal(412, 'conditionNotMet');
    if (this.constraints.has('compute.vmCanIpForward'))
      return refusal(
        412,
        'conditionNotMet',
        'Constraint constraints/compute.vmCanIpForward violated.',
      );
    const name = textOf(instance['name']);
    const error = this.instanceError && { errors: [this.instanceError] };
    const effect = (): unknown =>
      this.instances.set(name, { ...sent, fingerprint: `${++this.#version}` });
    const operation = this.operations.start(
      searchParams.get('requestId') ?? '',
      this.writeMs,
      effect,
      error,
    );
    return this.#reply(operation, textOf(instance['selfLink']), SLUICE);
  }

  /** The operations of the region. Of the filters it knows only an expression for the link. */
  #page({ searchParams }: URL): Reply {
    const filter = searchParams.get('filter') ?? 'targetLink eq ".*"';
    const pattern = /^targetLink eq "(.*)"$/.exec(filter)?.[1];
    if (pattern === undefined) return refusal(400, 'invalid', 'The filter is invalid.');
    const matches = (link = ''): boolean =>
      link.startsWith(`${REGION}/`) && new RegExp(`^${pattern}$`).test(link);
    const all = this.operations.all().filter(({ origin }) => matches(origin?.targetLink));
    const from = Number(searchParams.get('pageToken'));
    const to = from + this.pageSize;
    const items = all.slice(from, to).map((one) => this.#jsonOf(one));
    return ok({
      ...(items.length > 0 && { items }),
      ...(to < all.length && { nextPageToken: `${to}` }),
    });
  }

  #reply(operation: Operation, targetLink: string, user: string): Reply {
    operation.origin = { targetLink, user };
    return ok(this.#jsonOf(operation));
  }

  #jsonOf({ name, startMs, endMs, effect, error, origin }: Operation): JsonObject {
    const base = { name, ...origin, insertTime: new Date(startMs).toISOString() };
    if (effect !== undefined)
      return { ...base, status: this.operations.nowMs() === startMs ? 'PENDING' : 'RUNNING' };
    const endTime = new Date(endMs).toISOString();
    return { ...base, status: 'DONE', endTime, ...(error && { error }) };
  }
}
