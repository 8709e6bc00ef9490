/** HTTP to the Kubernetes API: connections for calls are shared, a watch has one to itself. */
import { createSecureContext } from 'node:tls';
import { gunzipSync } from 'node:zlib';
import { Agent, buildConnector, type Dispatcher, ProxyAgent, WebSocket } from 'undici';
import { textOf } from '../../core/json.ts';
import { StaleWriter } from '../../core/ports.ts';
import { type ClusterOptions, timingOf } from './options.ts';
import { authoritiesOf, serverNameOf } from './trust.ts';

export interface HttpRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
  /** Called for each part of the answer to a call. */
  readonly onData?: () => void;
}

export interface HttpAnswer {
  readonly status: number;
  readonly retryAfter: string;
  readonly text: string;
}

export interface HttpStream {
  readonly status: 200;
  /** Throws when the connection breaks. */
  readonly body: AsyncIterable<Uint8Array>;
}

export interface Http {
  /**
   * @throws without a whole answer. @throws StaleWriter, and sends nothing, when this replica may
   * not write.
   */
  call(request: HttpRequest, signal: AbortSignal): Promise<HttpAnswer>;
  /** The same on a new connection, which is closed afterwards. */
  callAlone(request: HttpRequest, signal: AbortSignal): Promise<HttpAnswer>;
  /** No open connection is used again. Calls may finish; watches throw Reconnecting. */
  reconnect(): void;
  /** On a connection of its own, without a time limit. A refusal is read whole. */
  watch(request: HttpRequest, signal: AbortSignal): Promise<HttpStream | HttpAnswer>;
  /** Closes all connections. */
  close(): Promise<void>;
}

export class Reconnecting extends Error {
  override readonly name = 'Reconnecting';
}

/** How much of a watch is received while its reader pauses. */
export const WATCH_BUFFER_BYTES = 1024 * 1024;

/** More than the publisher has requests in flight: none waits here behind slow ones (ADR 67). */
const CONNECTIONS = 1_100;

const MAX_UNPACKED_BYTES = 256 * 1024 * 1024;

/** HTTP/1.1 throughout: over one HTTP/2 connection the server was half as fast, and can stall. */
function agentOf(options: ClusterOptions, more: Agent.Options = {}): Dispatcher {
  const usual = { allowH2: false, keepAliveTimeout: 30_000, ...more };
  if (options.proxy === undefined) return new Agent({ connect: connectorOf(options), ...usual });
  const connectTimeout = timingOf(options).answerMs;
  return new ProxyAgent({
    ...usual,
    uri: options.proxy,
    requestTls: connectOf(options),
    connectTimeout,
  });
}

export function openHttp(options: ClusterOptions): Http {
  const { origin, pathname } = new URL(options.server);
  const root = pathname.replace(/\/$/, '');
  const addressed = ({ method, path, headers, body }: HttpRequest): Dispatcher.DispatchOptions => {
    return { origin, method, path: root + path, headers: { ...headers, ...options.headers }, body };
  };
  const mayWrite = options.mayWrite ?? (() => true);
  const openCalls = (): Dispatcher =>
    agentOf(options, { connections: options.connections ?? CONNECTIONS });
  const openWatches = (): Dispatcher => agentOf(options, { bodyTimeout: 0, headersTimeout: 0 });
  let [calls, watches] = [openCalls(), openWatches()];
  const alone = agentOf(options, { pipelining: 0 });
  let isClosed = false;
  const retired = new Set<Dispatcher>();
  return {
    callAlone: (request, signal) =>
      call(alone, addressed(request), mayWrite, signal, request.onData),
    reconnect: () => {
      if (isClosed) return;
      const old = calls;
      retired.add(old);
      old.close(() => retired.delete(old));
      void watches.destroy(new Reconnecting('another connection to the server was silent'));
      [calls, watches] = [openCalls(), openWatches()];
    },
    call: (request, signal) => call(calls, addressed(request), mayWrite, signal, request.onData),
    watch: async (request, signal) => {
      const watch = { ...addressed(request), highWaterMark: WATCH_BUFFER_BYTES, signal };
      const { statusCode: status, headers, body } = await watches.request(watch);
      if (status === 200) return { status, body };
      return { status, retryAfter: textOf(headers['retry-after']), text: await body.text() };
    },
    close: async () => {
      isClosed = true;
      await Promise.all([calls, watches, alone, ...retired].map((agent) => agent.destroy()));
    },
  };
}

/** Collects the answer itself: `Agent.request` would create a stream for each of thousands. */
function call(
  agent: Dispatcher,
  request: Dispatcher.DispatchOptions,
  mayWrite: () => boolean,
  signal: AbortSignal,
  onData: HttpRequest['onData'],
): Promise<HttpAnswer> {
  const { promise, resolve, reject } = Promise.withResolvers<HttpAnswer>();
  const chunks: Buffer[] = [];
  let status = 0;
  let retryAfter = '';
  let isPacked = false;
  let sent: Dispatcher.DispatchController | undefined;
  const abort = (): void => {
    reject(signal.reason);
    sent?.abort(new Error('the request was cancelled'));
  };
  signal.throwIfAborted();
  signal.addEventListener('abort', abort);
  agent.dispatch(request, {
    // The last moment, in the round of the event loop in which the request goes to the socket.
    // Before that, it may have waited for a connection, or the process may have been frozen.
    onRequestStart(controller) {
      sent = controller;
      if (signal.aborted) abort();
      else if (request.method !== 'GET' && !mayWrite())
        throw new StaleWriter('the lease ran out before a write was sent');
    },
    onResponseStart(_, statusCode, headers) {
      status = statusCode;
      isPacked = headers['content-encoding'] === 'gzip';
      retryAfter = textOf(headers['retry-after']);
    },
    onResponseData(_, chunk) {
      chunks.push(chunk);
      onData?.();
    },
    onResponseEnd() {
      try {
        const bytes = Buffer.concat(chunks);
        const body = isPacked ? gunzipSync(bytes, { maxOutputLength: MAX_UNPACKED_BYTES }) : bytes;
        resolve({ status, retryAfter, text: body.toString() });
      } catch (error) {
        reject(error);
      }
    },
    onResponseError: (_, error) => reject(error),
  });
  return promise.finally(() => signal.removeEventListener('abort', abort));
}

/** Trusts the authority of the moment. A new one also discards the TLS sessions of the old one. */
function connectorOf(options: ClusterOptions): buildConnector.connector {
  const { cert, key } = options;
  let { ca } = options;
  let connect: buildConnector.connector | undefined;
  return (target, callback) => {
    const current = currentCa(options) || ca;
    if (connect === undefined || current !== ca) {
      // Otherwise the certificates are parsed again for each connection.
      const authorities = authoritiesOf({ ...options, ca: current });
      const secureContext = createSecureContext({ ...authorities, cert, key });
      connect = buildConnector({ ...connectOf({ ...options, ca: current }), secureContext });
    }
    ca = current;
    return connect(target, callback);
  };
}

function currentCa({ readCa }: ClusterOptions): string | undefined {
  try {
    return readCa?.();
  } catch {
    return undefined;
  }
}

function connectOf(options: ClusterOptions): buildConnector.BuildOptions {
  const { cert, key } = options;
  return {
    allowH2: false,
    timeout: timingOf(options).answerMs,
    rejectUnauthorized: options.insecure !== true,
    ...authoritiesOf(options),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
    ...serverNameOf(options),
  };
}

/** A WebSocket, which opens later or fails, and how to close its connection. */
export function openSocket(
  options: ClusterOptions,
  path: string,
  protocols: string,
  authorization: string | undefined,
): { readonly socket: WebSocket; readonly release: () => void } {
  const url = new URL(options.server);
  url.protocol = url.protocol.replace('http', 'ws');
  const agent = agentOf(options);
  // A WebSocket would join the values of a header with commas.
  const dispatcher = agent.compose(
    (dispatch) => (request, handler) =>
      dispatch(
        {
          ...request,
          headers: { ...(request.headers as Record<string, string>), ...options.headers },
        },
        handler,
      ),
  );
  const headers = authorization === undefined ? {} : { authorization };
  const address = `${url.href.replace(/\/$/, '')}${path}`;
  const socket = new WebSocket(address, { protocols, dispatcher, headers });
  socket.binaryType = 'arraybuffer';
  return { socket, release: () => void agent.destroy() };
}

/** The path may have parameters already. */
export function withQuery(path: string, query: Readonly<Record<string, string>>): string {
  return `${path}${path.includes('?') ? '&' : '?'}${new URLSearchParams(query).toString()}`;
}
