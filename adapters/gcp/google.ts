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

/** After this many polls, one each second, the result of a write counts as unknown. */
const MOST_POLLS = 60;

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

  async finish(request: JsonRequest, scope: string, name: string): Promise<void> {
    const action = `compute.${scope.includes('/zones/') ? 'zone' : 'region'}Operations.get`;
    for (let polls = 0; polls < MOST_POLLS; polls++) {
      await this.sleep(1_000);
      const url = `${this.compute}/${scope}/operations/${pathOf(name)}`;
      const body = await this.get(action, url, name).catch(unknownUnlessForbidden);
      if (body['status'] !== 'DONE') continue;
      if (body['error'] === undefined) return;
      const status = Number(property(body, 'httpErrorStatusCode') ?? 400);
      throw new CallFailed(failureOf({ status, body }, request.action));
    }
    throw failed('server', request.action, 'NotDone', `not done after ${MOST_POLLS} s`);
  }
}

/** The write was accepted, so a poll that fails is no refusal of it. */
function unknownUnlessForbidden(error: unknown): never {
  if (!(error instanceof CallFailed) || error.failure.failureClass === 'permission') throw error;
  throw new CallFailed({ ...error.failure, failureClass: 'network' });
}

export const unreadable = (action: string): CallFailed =>
  failed('server', action, 'UnexpectedReply', 'the reply lacks fields that it must have');

export const isOf = (failureClass: string, error: unknown): error is CallFailed =>
  error instanceof CallFailed && error.failure.failureClass === failureClass;

/** `project/zone/name`, from a link in any of its forms. */
export const instanceIn = (link: unknown): string =>
  /projects\/([^/]+)\/zones\/([^/]+)\/instances\/([^/]+)$/.exec(textOf(link))?.slice(1).join('/') ??
  '';

export function linkOf(instance: string): string {
  const [project, zone, name] = instance.split('/');
  const path = `projects/${project}/zones/${zone}/instances/${name}`;
  return `https://www.googleapis.com/compute/v1/${path}`;
}
