/** An emulated Azure: one Route Server and some network interfaces, with delays and refusals. */
import { type JsonObject, property, textOf } from '../../../core/json.ts';
import { type Machine, ok, type Reply, type Request } from '../https.ts';

export interface Connection {
  readonly name: string;
  readonly peerIp: string;
  readonly peerAsn: number;
  state: 'Updating' | 'Succeeded' | 'Failed' | 'Deleting';
  /** When the running write ends, or the last one has ended. */
  atMs: number;
  /** The running write will fail with this message. */
  failure?: string | undefined;
  /** A write of it has succeeded. It goes on working while later ones run, and if they fail. */
  hasWorked: boolean;
}

/** The last write of a network interface. */
interface InterfaceWrite {
  readonly atMs: number;
  readonly failure: string | undefined;
  /** Whether the network forwarded before it. */
  readonly forwarded: boolean;
}

export const PLACE = {
  subscription: '00000000-0000-0000-0000-000000000001',
  resourceGroup: 'Net',
  routeServer: 'Routes',
};

/** Of the Route Server. */
export const ADDRESSES: readonly string[] = ['10.0.1.5', '10.0.1.4'];

const GROUPS = `/subscriptions/${PLACE.subscription}/resourceGroups`;
const HUB = `${GROUPS}/${PLACE.resourceGroup}/providers/Microsoft.Network/virtualHubs/Routes`;
const NODES = `${GROUPS}/Nodes/providers`;
const INTERFACES = `${NODES}/Microsoft.Network/networkInterfaces`;
const OPERATIONS = `/subscriptions/${PLACE.subscription}/providers/Microsoft.Network/locations/x`;

export const refusal = (status: number, code: string, message = code): Reply => ({
  status,
  headers: {},
  body: { error: { code, message } },
});

/** As Azure words it. */
export const forbidden = (action: string): Reply =>
  refusal(
    403,
    'AuthorizationFailed',
    `The client does not have authorization to perform action '${action}' over this scope.`,
  );

export class AzureEmulator {
  /** Real writes were seen to take 141 to 220 s. */
  writeMs = 150_000;
  interfaceWriteMs = 8_000;
  /** By the name of a machine: writes of its interface are accepted, and fail with this message. */
  readonly interfaceFailures = new Map<string, string>();
  mostPeers = 16;
  pageSize = 3;
  exists = true;
  /** Until then the Route Server is Succeeded, but has neither addresses nor an ASN. */
  readyMs = 0;
  /** The next write is accepted, and fails in the end with this message. */
  nextFailure: string | undefined;
  /** Answers in the place of Azure where it returns a reply. */
  fault: (request: Request) => Reply | undefined = () => undefined;
  readonly tokens = new Set<string>();
  /** `PUT bgpConnections/NAME 201`, for each write. */
  readonly writes: string[] = [];
  readonly #connections = new Map<string, Connection>();
  readonly #interfaces = new Map<string, JsonObject>();
  readonly #interfaceWrites = new Map<string, InterfaceWrite>();
  readonly #nowMs: () => number;
  #version = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Writes that are due have ended. */
  get connections(): Map<string, Connection> {
    for (const [name, one] of this.#connections) {
      if (one.atMs > this.#nowMs()) continue;
      if (one.state === 'Deleting') this.#connections.delete(name);
      if (one.state === 'Updating') one.state = one.failure === undefined ? 'Succeeded' : 'Failed';
      if (one.state === 'Succeeded') one.hasWorked = true;
    }
    return this.#connections;
  }

  /** Writes that are due have ended. After a failure the fields keep the values that were sent. */
  get interfaces(): Map<string, JsonObject> {
    for (const [id, { atMs, failure }] of this.#interfaceWrites) {
      const known = this.#interfaces.get(id);
      if (known !== undefined && stateOf(known) === 'Updating' && atMs <= this.#nowMs())
        this.#interfaces.set(id, inState(known, failure === undefined ? 'Succeeded' : 'Failed'));
    }
    return this.#interfaces;
  }

  /** The connections with which a node can have a session now. */
  get working(): Connection[] {
    return [...this.connections.values()].filter(
      ({ state, hasWorked }) => hasWorked && state !== 'Deleting',
    );
  }

  /** Whether the network forwards for this machine, whatever its interface says. */
  forwards(name: string): boolean {
    const id = `${INTERFACES}/${name}-nic`.toLowerCase();
    const known = this.interfaces.get(id);
    if (stateOf(known) !== 'Succeeded') return this.#interfaceWrites.get(id)?.forwarded ?? false;
    return property(known, 'properties', 'enableIPForwarding') === true;
  }

  machine(name: string, address: string, zone = '1', enableIPForwarding = false): Machine {
    const machine = `${NODES}/Microsoft.Compute/virtualMachines/${name}`;
    const pools = [{ id: `${NODES}/Microsoft.Network/loadBalancers/lb/backendAddressPools/all` }];
    const configuration = { primary: true, privateIPAddress: address };
    const id = `${INTERFACES}/${name}-nic`;
    this.interfaces.set(id.toLowerCase(), {
      id,
      name: `${name}-nic`,
      etag: this.#etag(),
      location: 'x',
      properties: {
        provisioningState: 'Succeeded',
        primary: true,
        enableIPForwarding,
        // Azure keeps no one case in its IDs.
        virtualMachine: { id: machine.replace('/Nodes/', '/NODES/') },
        ipConfigurations: [
          { name: 'a', properties: { ...configuration, loadBalancerBackendAddressPools: pools } },
        ],
      },
    });
    return { providerID: `azure://${machine}`, address, zone };
  }

  /** A connection that has been there for long. */
  connect(name: string, peerIp: string, peerAsn = 65_001): Connection {
    const settled = { state: 'Succeeded', atMs: 0, hasWorked: true } as const;
    const connection: Connection = { name, peerIp, peerAsn, ...settled };
    this.#connections.set(name, connection);
    return connection;
  }

  serve(request: Request): Reply {
    const url = new URL(request.url);
    const token = textOf(request.headers?.['authorization']).replace('Bearer ', '');
    const reply = this.tokens.has(token)
      ? (this.fault(request) ?? this.#route(request, url))
      : refusal(401, 'ExpiredAuthenticationToken');
    const what = url.pathname.split('/').slice(-2).join('/');
    if (request.method !== 'GET') this.writes.push(`${request.method} ${what} ${reply.status}`);
    return reply;
  }

  #route(request: Request, url: URL): Reply {
    if (!url.searchParams.has('api-version')) return refusal(400, 'MissingApiVersionParameter');
    const path = decodeURIComponent(url.pathname).toLowerCase();
    const name = url.pathname.split('/').at(-1) ?? '';
    const is = (start: string): boolean => path.startsWith(start.toLowerCase());
    if (is(`${OPERATIONS}/operationResults/`))
      return ok(undefined, this.connections.has(name) ? 202 : 204);
    if (is(OPERATIONS)) return this.#operation(name);
    if (is(`${INTERFACES}/`)) return this.#interface(request, path, url);
    if (is(INTERFACES)) return this.#page([...this.interfaces.values()], url);
    if (!this.exists || !(is(`${HUB}/`) || path === HUB.toLowerCase()))
      return refusal(404, 'ResourceNotFound');
    if (is(`${HUB}/bgpConnections/`)) return this.#connection(request, name, url);
    const all = [...this.connections.values()].map(jsonOf);
    return is(`${HUB}/bgpConnections`) ? this.#page(all, url) : ok(this.#hub());
  }

  #hub(): JsonObject {
    const isReady = this.#nowMs() >= this.readyMs;
    const properties = {
      provisioningState: 'Succeeded',
      sku: 'Standard',
      virtualRouterAsn: isReady ? 65_515 : 0,
      virtualRouterIps: isReady ? ADDRESSES : [],
      routingState: isReady ? 'Provisioned' : 'None',
    };
    const type = 'Microsoft.Network/virtualHubs';
    return { name: PLACE.routeServer, id: HUB, type, location: 'x', properties };
  }

  #page(all: readonly unknown[], url: URL): Reply {
    const from = Number(url.searchParams.get('$skiptoken'));
    const to = from + this.pageSize;
    url.searchParams.set('$skiptoken', String(to));
    return ok({ value: all.slice(from, to), ...(to < all.length && { nextLink: url.href }) });
  }

  #connection({ method, body }: Request, name: string, { origin }: URL): Reply {
    const known = this.connections.get(name);
    const all = [...this.connections.values()];
    const isLocked = all.some(({ state }) => state === 'Updating' || state === 'Deleting');
    const atMs = this.#nowMs() + this.writeMs;
    const headers = accepted(origin, name);
    const operation = headers['azure-asyncoperation'];
    if (method === 'GET') return known ? ok(jsonOf(known)) : refusal(404, 'NotFound');
    if (method === 'DELETE') {
      if (known === undefined) return ok(undefined, 204);
      if (isLocked) return refusal(429, 'RetryableErrorDueToAnotherOperation');
      Object.assign(known, { state: 'Deleting', atMs });
      const location = operation.replace('/operations/', '/operationResults/');
      return ok(undefined, 202, { ...headers, location });
    }
    const peerIp = textOf(property(body, 'properties', 'peerIp'));
    const peerAsn = Number(property(body, 'properties', 'peerAsn'));
    if (this.#nowMs() < this.readyMs)
      return refusal(400, 'HubBgpConnectionParentHubMustHaveProvisionedRoutingState');
    if (known === undefined && all.length >= this.mostPeers)
      return refusal(400, 'BgpConnectionLimitReached', 'The Route Server has all its peers.');
    if (isLocked) {
      if (known === undefined)
        Object.assign(this.connect(name, peerIp, peerAsn), { state: 'Failed', hasWorked: false });
      return refusal(409, 'AnotherOperationInProgress');
    }
    const hasWorked = known?.hasWorked === true && known.peerAsn === peerAsn;
    const made = this.connect(name, peerIp, peerAsn);
    Object.assign(made, { state: 'Updating', atMs, failure: this.nextFailure, hasWorked });
    this.nextFailure = undefined;
    return ok(jsonOf(made), known === undefined ? 201 : 200, headers);
  }

  #operation(name: string): Reply {
    const id = `${INTERFACES}/${name}`.toLowerCase();
    const write = this.#interfaceWrites.get(id);
    const ofInterface = write && { ...write, state: stateOf(this.interfaces.get(id)) };
    const { state = 'Succeeded', failure } = ofInterface ?? this.connections.get(name) ?? {};
    if (state === 'Failed') return ok({ status: state, error: { code: state, message: failure } });
    return ok({ status: state === 'Succeeded' ? state : 'InProgress' });
  }

  /** What a PUT leaves out is lost. */
  #interface({ method, body, headers }: Request, id: string, { origin }: URL): Reply {
    const known = this.interfaces.get(id);
    if (known === undefined) return refusal(404, 'ResourceNotFound');
    if (method === 'GET') return ok(known);
    const etag = headers?.['if-match'];
    if (etag !== undefined && etag !== known['etag']) return refusal(412, 'PreconditionFailed');
    if (stateOf(known) === 'Updating') return refusal(429, 'RetryableErrorDueToAnotherOperation');
    const name = textOf(known['name']);
    const machine = name.replace(/-nic$/, '');
    this.#interfaceWrites.set(id, {
      atMs: this.#nowMs() + this.interfaceWriteMs,
      failure: this.interfaceFailures.get(machine),
      forwarded: this.forwards(machine),
    });
    const written = inState({ ...(body as JsonObject), etag: this.#etag() }, 'Updating');
    this.#interfaces.set(id, written);
    return ok(written, 200, accepted(origin, name));
  }

  #etag(): string {
    return `W/"${++this.#version}"`;
  }
}

const accepted = (
  origin: string,
  name: string,
): Record<'azure-asyncoperation' | 'retry-after', string> => ({
  'azure-asyncoperation': `${origin}${OPERATIONS}/operations/${name}?api-version=2024-05-01`,
  'retry-after': '10',
});

const stateOf = (nic: unknown): string => textOf(property(nic, 'properties', 'provisioningState'));

const inState = (nic: JsonObject, provisioningState: string): JsonObject => ({
  ...nic,
  properties: { ...(nic['properties'] as JsonObject), provisioningState },
});

/** Like a recorded real one, it has no `connectionState`. */
const jsonOf = ({ name, state, peerIp, peerAsn }: Connection): JsonObject => ({
  name,
  id: `${HUB}/bgpConnections/${name}`,
  type: 'Microsoft.Network/virtualHubs/bgpConnections',
  properties: { provisioningState: state, peerIp, peerAsn },
});
