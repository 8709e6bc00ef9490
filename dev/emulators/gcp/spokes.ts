/** The spokes of the emulated Network Connectivity Center. */
import { type JsonObject, listOf, property, textOf } from '../../../core/json.ts';
import { ok, type Reply, type Request } from '../https.ts';
import { nccRefusal, type Operation, type Operations, PLACE } from './conventions.ts';

const LINKED = 'linkedRouterApplianceInstances';
/** Replies have the number of the project instead of its ID. */
const PROJECT = 'projects/123456789012';
const LOCATION = `${PROJECT}/locations/${PLACE.region}`;

export interface Spoke {
  state: 'CREATING' | 'ACTIVE' | 'UPDATING' | 'DELETING';
  labels: JsonObject;
  members: readonly unknown[];
  readonly transfer: boolean;
  etag: string;
}

export const machineOf = (member: unknown): string =>
  textOf(property(member, 'virtualMachine')).split('/').at(-1) ?? '';

const invalid = (message: string): Reply => nccRefusal(400, 'INVALID_ARGUMENT', message);

export class Spokes {
  createMs = 120_000;
  updateMs = 30_000;
  pageSize = 2;
  isUnreachable = false;
  /** The next write is accepted, and ends with this error and without an effect. */
  nextError: { readonly code: number; readonly message: string } | undefined;
  /** The same for each write. */
  lastingError: Spokes['nextError'];
  /** The path of the only hub. */
  hub = `projects/${PLACE.project}/locations/global/hubs/${PLACE.hub}`;
  readonly all = new Map<string, Spoke>();
  readonly #operations: Operations;
  readonly #forwards: (machine: string) => boolean;
  readonly #errors = new Map<string, unknown>();
  #version = 0;

  constructor(operations: Operations, forwards: (machine: string) => boolean) {
    this.#operations = operations;
    this.#forwards = forwards;
  }

  /** The ID of the spoke that has the machine. */
  of(machine: string): string | undefined {
    return [...this.all].find(([, { members }]) => members.map(machineOf).includes(machine))?.[0];
  }

  add(id: string, members: readonly unknown[], labels: JsonObject = {}, transfer = false): Spoke {
    const spoke: Spoke = { state: 'ACTIVE', labels, members, transfer, etag: `${++this.#version}` };
    this.all.set(id, spoke);
    return spoke;
  }

  serve({ method, body }: Request, { pathname, searchParams }: URL): Reply {
    const [collection, id = ''] = pathname.split('/').slice(6);
    const requestId = searchParams.get('requestId') ?? '';
    const known = this.#operations.get(collection === 'operations' ? id : `operation-${requestId}`);
    if (known !== undefined) return this.#reply(known);
    if (method === 'GET' && id === '') return this.#page(searchParams);
    if (method === 'POST') return this.#create(searchParams.get('spokeId') ?? '', body, requestId);
    const spoke = this.all.get(id);
    if (spoke === undefined) return nccRefusal(404, 'NOT_FOUND');
    if (method === 'GET') return ok(jsonOf(id, spoke));
    if (spoke.state !== 'ACTIVE') return nccRefusal(409, 'ABORTED');
    if (method === 'PATCH') return this.#update(id, spoke, searchParams, body);
    spoke.state = 'DELETING';
    const undo = (): unknown => (spoke.state = 'ACTIVE');
    return this.#start(requestId, this.updateMs, () => this.all.delete(id), undo);
  }

  #create(id: string, body: unknown, requestId: string): Reply {
    const members = listOf(property(body, LINKED, 'instances'));
    if (property(body, 'hub') !== this.hub)
      return nccRefusal(404, 'NOT_FOUND', 'The hub was not found.');
    if (this.all.has(id)) return nccRefusal(409, 'ALREADY_EXISTS');
    const problem = this.#problemOf(id, members);
    if (problem !== '') return invalid(problem);
    const transfer = property(body, LINKED, 'siteToSiteDataTransfer') === true;
    const spoke = this.add(id, members, (property(body, 'labels') ?? {}) as JsonObject, transfer);
    spoke.state = 'CREATING';
    const effect = (): unknown => (spoke.state = 'ACTIVE');
    return this.#start(requestId, this.createMs, effect, () => this.all.delete(id));
  }

  #start(requestId: string, ms: number, effect: () => void, undo: () => void): Reply {
    const error = this.nextError ?? this.lastingError;
    this.nextError = undefined;
    const operation = this.#operations.start(requestId, ms, error ? undo : effect);
    this.#errors.set(operation.name, error);
    return this.#reply(operation);
  }

  /** The change shows only when its operation is done. */
  #update(id: string, spoke: Spoke, query: URLSearchParams, body: unknown): Reply {
    const mask = query.get('updateMask');
    if (mask !== 'labels' && mask !== `${LINKED}.instances`) return invalid('This field is fixed.');
    if ((property(body, 'etag') ?? spoke.etag) !== spoke.etag) return nccRefusal(409, 'ABORTED');
    const members = mask === 'labels' ? spoke.members : listOf(property(body, LINKED, 'instances'));
    const labels = mask === 'labels' ? property(body, 'labels') : spoke.labels;
    const problem = this.#problemOf(id, members);
    if (problem !== '') return invalid(problem);
    spoke.state = 'UPDATING';
    const done = { state: 'ACTIVE', members, labels, etag: `${++this.#version}` };
    const effect = (): unknown => Object.assign(spoke, done);
    const undo = (): unknown => (spoke.state = 'ACTIVE');
    return this.#start(query.get('requestId') ?? '', this.updateMs, effect, undo);
  }

  #problemOf(id: string, members: readonly unknown[]): string {
    const machines = members.map(machineOf);
    if (machines.length === 0 || machines.length > 8) return 'A spoke has 1 to 8 instances.';
    if (!machines.every(this.#forwards)) return 'An instance does not forward.';
    const isTaken = machines.some((machine) => (this.of(machine) ?? id) !== id);
    return isTaken ? 'An instance is in another spoke.' : '';
  }

  #page(query: URLSearchParams): Reply {
    const from = Number(query.get('pageToken'));
    const to = from + this.pageSize;
    const spokes = [...this.all].slice(from, to).map(([id, spoke]) => jsonOf(id, spoke));
    if (this.isUnreachable) return ok({ unreachable: [LOCATION] });
    return ok({
      ...(spokes.length > 0 && { spokes }),
      ...(to < this.all.size && { nextPageToken: `${to}` }),
    });
  }

  #reply({ name, effect }: Operation): Reply {
    return ok({
      name: `${LOCATION}/operations/${name}`,
      ...(effect === undefined && { done: true, error: this.#errors.get(name) }),
    });
  }
}

/** Links come back in their short form, and what is false or empty is left out. */
const jsonOf = (id: string, { state, labels, members, transfer, etag }: Spoke): JsonObject => ({
  name: `${LOCATION}/spokes/${id}`,
  hub: `${PROJECT}/locations/global/hubs/${PLACE.hub}`,
  state,
  etag,
  ...(Object.keys(labels).length > 0 && { labels }),
  [LINKED]: {
    ...(transfer && { siteToSiteDataTransfer: true }),
    instances: members.map((member) => ({
      ipAddress: property(member, 'ipAddress'),
      virtualMachine: textOf(property(member, 'virtualMachine')).replace(/^.*(?=projects)/, ''),
    })),
  },
});
