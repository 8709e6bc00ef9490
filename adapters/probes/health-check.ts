/**
 * One HTTP/2 connection to a node's gRPC health server (grpc.health.v1), and checks on it. It does
 * not use `node:http2`, which costs too much with thousands of connections (ADR 36).
 */
import type { Socket } from 'node:net';
import {
  type End,
  endpointOf,
  openTcp,
  openTls,
  type ProbeTls,
  type Receiver,
  Silent,
} from './connect.ts';
import { callHead, type Head, readHead } from './hpack.ts';
import * as h2 from './http2-frames.ts';

/** The service as which ovnkube-node answers for its egress IPs (rule E20). */
const SERVICE = 'Service_Egress_IP';

const statuses = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'] as const;

export type ServingStatus = (typeof statuses)[number];

/** gRPC puts one byte (compressed or not) and the length in four before each message. */
const FRAME_BYTES = 5;

/** `HealthCheckRequest { service = 1 }`, framed. `service` has at most 127 bytes. */
function checkRequest(service: string): Buffer {
  const name = Buffer.from(service, 'utf8');
  const frame = Buffer.alloc(FRAME_BYTES);
  frame.writeUInt32BE(name.length + 2, 1);
  return Buffer.concat([frame, Buffer.from([0x0a, name.length]), name]);
}

/** The status in a framed response. @throws if the response is invalid. */
export function statusOf(response: Buffer): ServingStatus {
  const whole = response.length >= FRAME_BYTES && response[0] === 0;
  const message = response.subarray(FRAME_BYTES);
  if (!whole || message.length !== response.readUInt32BE(1)) throw new Error('a malformed answer');
  // Protobuf leaves out a zero; a number below 128 is one byte; no other field was ever defined.
  const status = message.length === 0 ? 0 : message[0] === 0x08 ? message[1] : undefined;
  const name = statuses[status ?? -1];
  if (name === undefined || message.length > 2) throw new Error('a malformed answer');
  return name;
}

/** The answer to one check, put together from the frames of its stream. */
class Answer {
  readonly #head: Head = {};
  readonly #body: Buffer[] = [];
  /** The parts of a header block that is not complete yet. */
  #block: Buffer[] = [];
  #isLast = false;

  /** Returns the status after the last frame. @throws when the call did not succeed. */
  receive({ type, flags, payload }: h2.Frame): ServingStatus | undefined {
    if (type === h2.RST_STREAM) throw new Error(`reset the call (${payload.at(-1)})`);
    if (type === h2.DATA || type === h2.HEADERS) this.#isLast = (flags & h2.END_STREAM) !== 0;
    else if (type !== h2.CONTINUATION) return undefined;
    if (type === h2.DATA) this.#body.push(Buffer.from(payload));
    else if ((flags & h2.END_HEADERS) === 0) return void this.#block.push(Buffer.from(payload));
    else {
      const isWhole = this.#block.length === 0;
      readHead(isWhole ? payload : Buffer.concat([...this.#block, payload]), this.#head);
      this.#block = [];
    }
    return this.#isLast ? this.#status() : undefined;
  }

  #status(): ServingStatus {
    const { http = 'missing', grpc = 'missing' } = this.#head;
    if (http !== '200') throw new Error(`HTTP status ${http}`);
    if (grpc !== '0') throw new Error(`gRPC status ${grpc}`);
    return statusOf(Buffer.concat(this.#body));
  }
}

/** From one check to the next, a server sends some 100 bytes. This limit ends every flood. */
const MOST_BYTES = 4096;

/** How long a connection may take to close in good order. */
const CLOSE_MS = 1000;

/** A connection is replaced after 100 million checks, before its flow control window is used up. */
const LAST_STREAM = 200_000_000;

const PATH = '/grpc.health.v1.Health/Check';
const requestBody = h2.frame(h2.DATA, h2.END_STREAM, 0, checkRequest(SERVICE));
const preface = h2.preface();

/**
 * Resolves when the server has sent its settings: a frozen process gets no further than its
 * kernel's accept queue, and must not be taken for a living one.
 * @throws Silent at the end of the attempt; else what refused or broke the connection.
 */
export async function openSession(
  address: string,
  port: number,
  tls: ProbeTls | undefined,
  end: End,
): Promise<Session> {
  let receiver: Receiver = () => undefined;
  const receive: Receiver = (bytes) => receiver(bytes);
  const socket = await (tls
    ? openTls(address, port, tls, end, receive)
    : openTcp(address, port, end, receive));
  const head = callHead(tls ? 'https' : 'http', endpointOf(address, port), PATH);
  const session = new Session(socket, head);
  receiver = (bytes) => session.receive(bytes);
  try {
    await session.handshake(end);
    return session;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** What a session waits for: the settings of the server, or the answer to a check. */
interface Pending {
  readonly receive: (frame: h2.Frame) => void;
  readonly fail: (error: Error) => void;
}

export class Session {
  readonly #socket: Socket;
  /** The two frames of a check, with no stream number yet. */
  readonly #request: readonly [head: Buffer, body: Buffer];
  readonly #reader = new h2.FrameReader();
  #closed = false;
  #stream = -1;
  #receivedBytes = 0;
  #pending: Pending | undefined;

  constructor(socket: Socket, head: Buffer) {
    this.#socket = socket;
    this.#request = [h2.frame(h2.HEADERS, h2.END_HEADERS, 0, head), requestBody];
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => this.#fail(new Error('closed the connection')));
  }

  /** No further check can be made: the server is about to close, or has closed. */
  get closed(): boolean {
    return this.#closed || this.#stream > LAST_STREAM;
  }

  destroy(): void {
    this.#closed = true;
    this.#socket.end().unref();
    setTimeout(() => this.#socket.destroy(), CLOSE_MS).unref();
  }

  handshake(end: End): Promise<true> {
    return this.#exchange(preface, end, ({ type }) => type === h2.SETTINGS || undefined);
  }

  /**
   * `grpc.health.v1.Health/Check` of `Service_Egress_IP` (rule E20), one at a time.
   * @throws Silent at the end of the attempt; else an error that says how the call failed.
   */
  check(end: End): Promise<ServingStatus> {
    const stream = (this.#stream += 2);
    const answer = new Answer();
    return this.#exchange(h2.onStream(this.#request, stream), end, (frame) =>
      frame.stream === stream ? answer.receive(frame) : undefined,
    );
  }

  /** Sends the bytes, then passes each frame to `read` until it returns a result. */
  #exchange<T>(bytes: Buffer, end: End, read: (frame: h2.Frame) => T | undefined): Promise<T> {
    return new Promise((resolve, reject) => {
      if (end.aborted) return reject(new Silent());
      if (this.#socket.destroyed) return reject(new Error('closed the connection'));
      const finish = (): void => {
        end.removeEventListener('abort', timeOut);
        this.#pending = undefined;
      };
      const fail = (error: Error): void => {
        finish();
        reject(error);
      };
      const receive = (frame: h2.Frame): void => {
        const result = read(frame);
        if (result === undefined) return;
        finish();
        resolve(result);
      };
      const timeOut = (): void => fail(new Silent());
      end.addEventListener('abort', timeOut);
      this.#pending = { receive, fail };
      this.#receivedBytes = 0;
      this.#socket.write(bytes);
    });
  }

  /** Any error closes the connection. */
  receive(bytes: Buffer): void {
    try {
      this.#receivedBytes += bytes.length;
      const unread = this.#socket.writableLength;
      if (this.#receivedBytes + unread > MOST_BYTES) throw new Error('sends too much');
      for (const frame of this.#reader.read(bytes)) {
        this.#control(frame);
        this.#pending?.receive(frame);
      }
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  /** Frames that concern the whole connection. */
  #control({ type, flags, payload }: h2.Frame): void {
    // A server that is about to stop still answers the running check.
    if (type === h2.GOAWAY) this.#closed = true;
    if ((type === h2.SETTINGS || type === h2.PING) && (flags & h2.ACK) === 0)
      this.#socket.write(h2.frame(type, h2.ACK, 0, type === h2.PING ? payload : Buffer.alloc(0)));
  }

  #fail(error: Error): void {
    this.#closed = true;
    this.#socket.destroy();
    this.#pending?.fail(error);
  }
}
