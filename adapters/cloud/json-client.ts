/** Calls to a cloud that speaks JSON: token, deadline, proxy, throttling and the lease. */
import type { Answer, Call, Failure, FailureClass } from '../../core/cloud-port.ts';
import { isObject, type JsonObject, parseJson } from '../../core/json.ts';
import { type Clock, StaleWriter } from '../../core/ports.ts';
import { orAborted, within } from '../deadline.ts';
import { CallFailed } from './call-failed.ts';
import { Network, networkFailure } from './network.ts';

export interface JsonRequest {
  /** The permission that the call needs, as the cloud names it; also its name in the metrics. */
  readonly action: string;
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  /** Default: all but GET. A write needs the lease. */
  readonly isWrite?: boolean;
}

export interface JsonReply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Empty where the reply has no body, or an error no JSON. */
  readonly body: JsonObject;
}

/** Sends one request as it is. Tests replace it to run in simulated time. */
export type Transport = (
  request: JsonRequest,
  signal: AbortSignal,
) => Promise<Omit<JsonReply, 'body'> & { readonly text: string }>;

export interface Login {
  /** @throws CallFailed */
  token(signal: AbortSignal): Promise<string>;
  /** The next token comes from a new login, with the credentials as they are then. */
  forget(): void;
}

export interface ClientOptions {
  readonly clock: Clock;
  /** The token is sent to no other origin, whatever link a reply has. */
  readonly origins: readonly string[];
  /** A valid token. @throws CallFailed */
  readonly token: (signal: AbortSignal) => Promise<string>;
  /** For a status of 300 or more. */
  readonly failureOf: (reply: JsonReply, action: string) => Failure;
  readonly mayWrite?: () => boolean;
  readonly transport?: Transport;
}

/** For the token, the request and the whole reply. */
const CALL_MS = 30_000;
/** More pages mean that the link does not advance. */
const MOST_PAGES = 1_000;
/** The pause after throttling without `Retry-After`, and the longest one. */
const PAUSE_MS = 5_000;
const LONGEST_PAUSE_MS = 300_000;

export const failed = (
  failureClass: FailureClass,
  action: string,
  code: string,
  message: string,
): CallFailed => new CallFailed({ failureClass, action, code, message });

export class JsonClient {
  readonly #options: ClientOptions;
  readonly #network = new Network();
  #pausedUntilMs = 0;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** One operation of a cloud. The first CallFailed that it does not catch ends it. */
  async operate<T>(signal: AbortSignal, work: (api: JsonApi) => Promise<T>): Promise<Answer<T>> {
    const cost = { calls: [] as Call[], queuedMs: 0 };
    const api = new JsonApi(async (request) => {
      const waitMs = this.#pausedUntilMs - this.#options.clock.nowMs();
      if (waitMs > 0) await this.#options.clock.sleep(waitMs, signal);
      cost.queuedMs += Math.max(0, waitMs);
      try {
        const reply = await this.#call(request, signal);
        cost.calls.push({ action: request.action, code: '' });
        return reply;
      } catch (error) {
        if (error instanceof CallFailed)
          cost.calls.push({ action: request.action, code: error.failure.code });
        throw error;
      }
    });
    try {
      const value = await work(api);
      return { ...cost, value };
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error;
      return { ...cost, failure: error.failure };
    }
  }

  close(): void {
    this.#network.close();
  }

  async #call(request: JsonRequest, signal: AbortSignal): Promise<JsonReply> {
    const { action, method, url } = request;
    if (!this.#options.origins.includes(URL.parse(url)?.origin ?? ''))
      throw failed('server', action, 'ForeignLink', 'a reply links to another host');
    const { text, ...head } = await within(CALL_MS, signal, (limited) =>
      this.#send(request, limited),
    ).catch((error: unknown) => rethrow(error, action));
    const parsed = parseJson(text);
    const reply = { ...head, body: isObject(parsed) ? parsed : {} };
    if (reply.status >= 300) throw this.#refusal(reply, action);
    // The page of a proxy must not be taken for an empty list, or for a change that was made.
    if (isObject(parsed) || (text === '' && method !== 'GET')) return reply;
    const message = 'the reply is not JSON: check the endpoint and the proxy';
    throw failed('network', action, 'UnexpectedReply', message);
  }

  async #send(request: JsonRequest, signal: AbortSignal): ReturnType<Transport> {
    const { token, mayWrite, transport } = this.#options;
    const authorization = `Bearer ${await orAborted(token(signal), signal)}`;
    if ((request.isWrite ?? request.method !== 'GET') && mayWrite?.() === false)
      throw new StaleWriter('the lease ran out before a write to the cloud');
    const whole = { ...request, headers: { ...request.headers, authorization } };
    if (transport !== undefined) return transport(whole, signal);
    const { method, url, body } = request;
    const text = body === undefined ? undefined : JSON.stringify(body);
    const type = text !== undefined && { 'content-type': 'application/json' };
    const headers = { accept: 'application/json', ...type, ...whole.headers };
    return this.#network.send({ method, url, headers, text }, signal);
  }

  #refusal(reply: JsonReply, action: string): CallFailed {
    const failure = this.#options.failureOf(reply, action);
    if (failure.failureClass === 'throttled') {
      const askedMs = 1_000 * Number(reply.headers['retry-after']);
      const pauseMs = Math.min(askedMs > 0 ? askedMs : PAUSE_MS, LONGEST_PAUSE_MS);
      this.#pausedUntilMs = this.#options.clock.nowMs() + pauseMs;
    }
    return new CallFailed(failure);
  }
}

/** The calls of one operation. Each throws CallFailed. */
export class JsonApi {
  readonly call: (request: JsonRequest) => Promise<JsonReply>;

  constructor(call: JsonApi['call']) {
    this.call = call;
  }

  /** All pages of a listing, or none. `next` gives the URL of the next one, or ''. */
  async pages(
    action: string,
    first: string,
    next: (page: JsonObject) => string,
  ): Promise<readonly JsonObject[]> {
    const pages: JsonObject[] = [];
    for (let url = first; pages.length < MOST_PAGES;) {
      const { body } = await this.call({ action, method: 'GET', url });
      pages.push(body);
      url = next(body);
      if (url === '') return pages;
    }
    throw failed('server', action, 'NoEnd', `${action} returned more than ${MOST_PAGES} pages`);
  }
}

function rethrow(error: unknown, action: string): never {
  if (error instanceof CallFailed || error instanceof StaleWriter) throw error;
  throw networkFailure(error, action);
}
