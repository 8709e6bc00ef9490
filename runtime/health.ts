/** The HTTP server of a service for the kubelet and Prometheus: /healthz, /readyz, /metrics. */
import { once } from 'node:events';
import {
  createServer,
  type IncomingMessage,
  type Server,
  type ServerOptions,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Check } from '../core/service.ts';

/** What Prometheus gets. */
export interface Page {
  readonly contentType: string;
  readonly text: string;
}

export interface HealthOptions {
  /** 0 = any free port. */
  readonly port: number;
  /** Without it every address of the machine. */
  readonly host?: string;
  /** Called for each request to /readyz. */
  readonly checks: () => readonly Check[];
  readonly metrics?: () => Promise<Page>;
  /** How long a client may take to send its request, or stop reading the answer. */
  readonly limitMs?: number;
}

export interface Health {
  readonly port: number;
  close(): Promise<void>;
}

export const LIMIT_MS: number = 5_000;

const plain = 'text/plain; charset=utf-8';
const json = 'application/json';

/**
 * /healthz is 200 while the event loop runs: waiting for NATS is no reason for a restart. /readyz
 * is 200 when all checks are ok or need a person, else 503, with a line for each check.
 * A client that accepts only JSON gets the checks as that.
 * @throws when the port is taken.
 */
export function openHealth(options: HealthOptions): Promise<Health> {
  return listenWith(createServer(limitsOf(options)), options);
}

export const limitsOf = ({ limitMs = LIMIT_MS }: HealthOptions): ServerOptions => ({
  requestTimeout: limitMs,
  headersTimeout: limitMs,
  // Node looks only every 30 s by default whether a request is over its time.
  connectionsCheckingInterval: limitMs,
});

/** @throws when the port is taken. */
export async function listenWith(server: Server, options: HealthOptions): Promise<Health> {
  server.timeout = options.limitMs ?? LIMIT_MS;
  server.on('request', (request, response) => {
    void answer(options, request, response);
  });
  server.listen(options.port, options.host);
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    async close(): Promise<void> {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}

async function answer(
  options: HealthOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const send = (status: number, text: string, contentType = plain): void => {
    response.writeHead(status, { 'content-type': contentType, 'cache-control': 'no-store' });
    response.end(request.method === 'HEAD' ? undefined : text);
  };
  if (!['GET', 'HEAD'].includes(request.method ?? '')) return send(405, 'only GET and HEAD\n');
  try {
    const [path] = (request.url ?? '').split('?');
    if (path === '/healthz') return send(200, 'alive\n');
    if (path === '/readyz') {
      const checks = options.checks();
      const status = isReady(checks) ? 200 : 503;
      return request.headers.accept === json
        ? send(status, JSON.stringify({ checks }), json)
        : send(status, linesOf(checks));
    }
    if (path !== '/metrics' || options.metrics === undefined) return send(404, 'not found\n');
    const { text, contentType } = await options.metrics();
    send(200, text, contentType);
  } catch (error) {
    send(500, `${String(error)}\n`);
  }
}

const isReady = (checks: readonly Check[]): boolean =>
  checks.every(({ ok, needsPerson }) => ok || needsPerson === true);

function linesOf(checks: readonly Check[]): string {
  const verdict = isReady(checks) ? 'ready' : 'not ready';
  const lines = checks.map(({ name, ok, state }) => `${ok ? '+' : '-'} ${name}: ${state}`);
  return [verdict, ...lines, ''].join('\n');
}
