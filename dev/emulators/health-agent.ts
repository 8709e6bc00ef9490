/** The health server of a node, played for tests: it can be stopped, restarted or frozen. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  createSecureServer,
  createServer,
  type Http2Server,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import {
  type AddressInfo,
  connect,
  createServer as listen,
  type Server,
  type Socket,
} from 'node:net';

// Written out, so that the test does not depend on the encoder of the prober: one byte "not
// compressed", four of length, then protobuf { 1: "Service_Egress_IP" } and { 1: SERVING }.
const ASKS_FOR_EGRESS_IP = '00000000130a11536572766963655f4567726573735f4950';
const SERVING = Buffer.from('00000000020801', 'hex');
const NOT_SERVING = Buffer.from('00000000020802', 'hex');

export interface AgentOptions {
  readonly host?: string;
  /** Serve TLS with this key and certificate (PEM). */
  readonly tls?: { readonly key: Buffer; readonly cert: Buffer };
}

export class HealthAgent {
  readonly host: string;
  port = 0;
  /** How many health checks and connections there were. */
  checks = 0;
  connections = 0;
  /** Connections that are open now. */
  readonly open = new Set<Socket>();
  /** Whether `Service_Egress_IP` is SERVING. */
  serving = true;
  /** Accepts checks and never answers them. */
  silent = false;
  /** The kernel accepts connections, the process does nothing: stopped by SIGSTOP or a debugger. */
  frozen = false;
  /** Answers checks with this gRPC status instead; 0 = properly. */
  grpcStatus = 0;

  readonly #tls: AgentOptions['tls'];
  #port: Server | undefined;

  constructor(options: AgentOptions = {}) {
    this.host = options.host ?? '127.0.0.1';
    this.#tls = options.tls;
  }

  /** Listens; after a stop on the same port as before. */
  async start(): Promise<this> {
    const server = this.#tls ? createSecureServer({ ...this.#tls }) : createServer();
    server.on('sessionError', () => undefined);
    server.on('session', (session: ServerHttp2Session) => session.on('error', () => undefined));
    server.on('stream', (stream: ServerHttp2Stream, headers) =>
      this.#answer(stream, String(headers[':path'])),
    );
    const port = listen((socket) => this.#admit(socket, server));
    port.listen(this.port, this.host);
    await once(port, 'listening');
    this.port = (port.address() as AddressInfo).port;
    this.#port = port;
    return this;
  }

  /** Stops listening and cuts all connections, as a process that dies. */
  async stop(): Promise<void> {
    const port = this.#port;
    this.#port = undefined;
    if (port === undefined) return;
    const closed = once(port, 'close');
    port.close();
    for (const socket of this.open) socket.destroy();
    await closed;
  }

  /** Resolves when no connection is left. */
  async empty(): Promise<void> {
    await Promise.all([...this.open].map((socket) => once(socket, 'close')));
  }

  #admit(socket: Socket, server: Http2Server): void {
    this.connections += 1;
    this.open.add(socket);
    socket.on('error', () => undefined);
    socket.once('close', () => this.open.delete(socket));
    if (this.frozen) socket.resume();
    else server.emit('connection', socket);
  }

  #answer(stream: ServerHttp2Stream, path: string): void {
    this.checks += 1;
    stream.on('error', () => undefined);
    const body: Buffer[] = [];
    stream.on('data', (chunk: Buffer) => body.push(chunk));
    stream.on('end', () => {
      if (this.silent || this.frozen) return;
      const known = path === '/grpc.health.v1.Health/Check';
      const status = known ? this.grpcStatus : 12;
      if (status !== 0) {
        const refusal = {
          ':status': 200,
          'content-type': 'application/grpc',
          'grpc-status': status,
        };
        return stream.respond(refusal, { endStream: true });
      }
      const serving = this.serving && Buffer.concat(body).toString('hex') === ASKS_FOR_EGRESS_IP;
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
      const headers = { ':status': 200, 'content-type': 'application/grpc' };
      stream.respond(headers, { waitForTrailers: true });
      stream.end(serving ? SERVING : NOT_SERVING);
    });
  }
}

export interface SwitchedOff {
  readonly port: number;
  close(): void;
}

/**
 * A node that is switched off, on the loopback: a stopped process whose accept queue is full, so
 * that the kernel drops every further SYN to this port of that address.
 */
export async function switchOff(host: string = '127.0.0.1'): Promise<SwitchedOff> {
  const script = `const s = require('node:net').createServer();
    s.listen({ port: 0, host: '${host}', backlog: 1 }, () => console.log(s.address().port));`;
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await once(child.stdout, 'data')) as [Buffer];
  child.kill('SIGSTOP');
  const port = Number(line);
  const fill = (): Socket => connect(port, host).on('error', () => undefined);
  const queue = [fill(), fill()];
  await Promise.all(queue.map((socket) => once(socket, 'connect')));
  return {
    port,
    close(): void {
      for (const socket of queue) socket.destroy();
      child.kill('SIGKILL');
    },
  };
}
