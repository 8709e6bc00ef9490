/** The conventions of Google's APIs: request IDs, operations, and what "not found" looks like. */
import { randomUUID } from 'node:crypto';
import { type JsonObject, property, textOf } from '../../core/json.ts';
import type { Clock } from '../../core/ports.ts';
import { CallFailed } from '../cloud/call-failed.ts';
import { failed, type JsonApi, type JsonRequest } from '../cloud/json-client.ts';
import { failureOf } from './failure.ts';

export interface Origins {
  readonly compute: string;
  readonly ncc: string;
}

/** After this time, or this many failed polls in a row, the result of a write is unknown. */
export const LONGEST_MINUTES = 10;
const MOST_FAILED_POLLS = 3;
/** An operation is polled each second at first, and then less often. */
const QUICK_POLLS = 15;
const SLOW_POLL_MS = 5_000;
/** An operation of the Network Connectivity Center has this number instead of HTTP status 403. */
const PERMISSION_DENIED = 7;

export const pathOf = (...parts: readonly string[]): string =>
  parts.map(encodeURIComponent).join('/');

/** The calls of one operation. Each throws CallFailed. */
export class Google {
  readonly api: JsonApi;
  readonly sleep: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
  /** The URLs to which a path `projects/…` is appended. */
  readonly compute: string;
  readonly ncc: string;
  /** Those whose change this operation may have undone. */
  readonly otherWriters: string[] = [];

  constructor(api: JsonApi, { compute, ncc }: Origins, clock: Clock, signal: AbortSignal) {
    this.api = api;
    this.sleep = (ms) => clock.sleep(ms, signal);
    this.nowMs = () => clock.nowMs();
    this.compute = `${compute}/compute/v1`;
    this.ncc = `${ncc}/v1`;
  }

  /** `name` is what the resource must call itself: else the reply is not the resource. */
  async get(action: string, url: string, name: string): Promise<JsonObject> {
    const { body } = await this.api.call({ action, method: 'GET', url });
    if (body['name'] !== name) throw unreadable(action);
    return body;
  }

  /** Returns the name of the operation. */
  async start({ url, ...request }: JsonRequest): Promise<string> {
    const once = `${url}${url.includes('?') ? '&' : '?'}requestId=${randomUUID()}`;
    const name = textOf((await this.api.call({ ...request, url: once })).body['name']);
    if (name === '') throw unreadable(request.action);
    return name;
  }

  /** A write to Compute Engine. Only its operation shows whether it has failed. */
  async write(request: JsonRequest, scope: string): Promise<void> {
    await this.finish(request, scope, await this.start(request));
  }

  finish(request: JsonRequest, scope: string, name: string): Promise<void> {
    const action = `compute.${scope.includes('/zones/') ? 'zone' : 'region'}Operations.get`;
    const url = `${this.compute}/${scope}/operations/${pathOf(name)}`;
    return this.#follow(request, () => this.get(action, url, name));
  }

  /** The same for the Network Connectivity Center. */
  async writeSpoke(request: JsonRequest): Promise<void> {
    const name = await this.start(request);
    const url = `${this.ncc}/${pathOf(...name.split('/'))}`;
    await this.#follow(request, () => this.get('networkconnectivity.operations.get', url, name));
  }

  async #follow({ action }: JsonRequest, poll: () => Promise<JsonObject>): Promise<void> {
    const untilMs = this.nowMs() + LONGEST_MINUTES * 60_000;
    for (let polls = 0, failures = 0; this.nowMs() < untilMs; polls++) {
      await this.sleep(polls < QUICK_POLLS ? 1_000 : SLOW_POLL_MS);
      const body = await poll().catch((error: unknown) => missedPoll(error, ++failures));
      if (body === undefined) continue;
      failures = 0;
      if (body['status'] !== 'DONE' && body['done'] !== true) continue;
      if (body['error'] === undefined) return;
      throw errorIn(body, action);
    }
    throw failed('server', action, 'NotDone', `not done after ${LONGEST_MINUTES} minutes`);
  }
}

/** The write was accepted, so a poll that fails is no refusal of it. */
function missedPoll(error: unknown, inRow: number): undefined {
  if (!(error instanceof CallFailed) || error.failure.failureClass === 'permission') throw error;
  if (inRow < MOST_FAILED_POLLS) return undefined;
  throw new CallFailed({ ...error.failure, failureClass: 'network' });
}

/** The result of an operation that has ended is known, and what it misses may be another thing. */
function errorIn(body: JsonObject, action: string): CallFailed {
  const isDenied = property(body, 'error', 'code') === PERMISSION_DENIED;
  const status = Number(property(body, 'httpErrorStatusCode') ?? (isDenied ? 403 : 400));
  const failure = failureOf({ status, body }, action);
  const isVague = failure.failureClass === 'server' || failure.failureClass === 'gone';
  return new CallFailed(isVague ? { ...failure, failureClass: 'refused' } : failure);
}

export const unreadable = (action: string): CallFailed =>
  failed('server', action, 'UnexpectedReply', 'the reply lacks fields that it must have');

export const isOf = (failureClass: string, error: unknown): error is CallFailed =>
  error instanceof CallFailed && error.failure.failureClass === failureClass;

/** `project/zone/name`, from a link in any of its forms. */
export const instanceIn = (link: unknown): string =>
  /projects\/([^/]+)\/zones\/([^/]+)\/instances\/([^/]+)$/.exec(textOf(link))?.slice(1).join('/') ??
  '';

/** `region/name`: a link may have the number of the project instead of its ID. */
export const subnetIn = (link: unknown): string =>
  /regions\/([^/]+)\/subnetworks\/([^/]+)$/.exec(textOf(link))?.slice(1).join('/') ?? '';

export function linkOf(instance: string): string {
  const [project, zone, name] = instance.split('/');
  const path = `projects/${project}/zones/${zone}/instances/${name}`;
  return `https://www.googleapis.com/compute/v1/${path}`;
}
