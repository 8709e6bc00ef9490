/** The webhook's HTTPS server: its connections, their limits and their end. */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server, type ServerOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { type Certificate, invalidityOf } from '../../adapters/certificate-folder.ts';
import { parseJson } from '../../core/json.ts';
import { Bodies } from './bodies.ts';
import { type Answer, answerTo, failure } from './review.ts';

export const MAX_CONNECTIONS: number = 256;
const MAX_DEPTH: number = 100;
/** The API server itself gives up after one second. */
const REQUEST_MS: number = 2_000;

const LIMITS: ServerOptions = {
  handshakeTimeout: REQUEST_MS,
  headersTimeout: REQUEST_MS,
  requestTimeout: REQUEST_MS,
  connectionsCheckingInterval: 500,
  // The API server closes an idle connection after 90 s. If we closed it, a request could be lost.
  keepAliveTimeout: 120_000,
};

const keysOf = ({ files: { cert, key } }: Certificate): ServerOptions => ({ cert, key });

export class WebhookServer {
  readonly #server: Server;
  readonly #bodies: Bodies = new Bodies();
  /** The oldest is first. */
  readonly #connections: Set<Duplex> = new Set();
  /** These connections stay open after an answer. */
  #reusable: WeakSet<Duplex> = new WeakSet();
  #certificate: Certificate;
  #isDraining: boolean = false;

  constructor(certificate: Certificate) {
    this.#certificate = certificate;
    this.#server = createServer({ ...LIMITS, ...keysOf(certificate) });
    this.#server.on('connection', (socket: Duplex) => this.#admit(socket));
    this.#server.on('secureConnection', (socket: Duplex) => this.#reusable.add(socket));
    this.#server.on('request', (request: IncomingMessage, response: ServerResponse) => {
      void this.#answer(request, response)
        .catch((error: unknown) => failure(500, String(error)))
        .then((answer) => this.#send(response, answer));
    });
  }

  async listen(port: number, address: string | undefined): Promise<void> {
    await once(this.#server.listen(port, address), 'listening');
  }

  /** Earlier connections end after their next answer, so a probe shows if the trust is broken. */
  use(certificate: Certificate): void {
    this.#server.setSecureContext(keysOf(certificate));
    this.#certificate = certificate;
    this.#reusable = new WeakSet();
  }

  /** Why no request should come here, or ''. */
  notReadyReason(nowMs: number): string {
    return this.#isDraining ? 'the webhook is stopping' : invalidityOf(this.#certificate, nowMs);
  }

  /** It goes on answering, but asks each client to connect again, which leads to another pod. */
  drain(): void {
    this.#isDraining = true;
  }

  /** Answers the requests that have begun, and ends all connections. */
  async close(): Promise<void> {
    const late = setTimeout(() => {
      for (const socket of this.#connections) socket.destroy();
    }, REQUEST_MS);
    await once(this.#server.close(), 'close');
    clearTimeout(late);
  }

  /** The oldest connection gives way, because otherwise idle clients could keep all others out. */
  #admit(socket: Duplex): void {
    const [oldest] = this.#connections;
    if (oldest !== undefined && this.#connections.size >= MAX_CONNECTIONS) {
      this.#connections.delete(oldest);
      oldest.destroy();
    }
    this.#connections.add(socket);
    socket.on('close', () => this.#connections.delete(socket));
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<Answer> {
    if (request.method !== 'POST') return failure(405, 'only POST is allowed');
    if (!/^application\/json\s*(;|$)/i.test(request.headers['content-type'] ?? ''))
      return failure(415, 'the Content-Type must be application/json');
    const body = await this.#bodies.read(request, response);
    if (typeof body !== 'string') return body;
    const review = parseJson(body, MAX_DEPTH);
    if (review === undefined)
      return failure(400, `the body must be JSON of at most ${MAX_DEPTH} levels`);
    return answerTo(review, this.#certificate.expiresMs);
  }

  #send(response: ServerResponse, { status, body }: Answer): void {
    const { socket } = response.req;
    if (socket.destroyed) return;
    if (this.#isDraining || !this.#reusable.has(socket)) response.setHeader('connection', 'close');
    // An answer that the client does not read would stay in memory.
    const late = setTimeout(() => socket.destroy(), REQUEST_MS);
    response.on('close', () => clearTimeout(late));
    response.statusCode = status;
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(body));
  }
}
