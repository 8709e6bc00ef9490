/** A TCP proxy on loopback with the delay and the bandwidth of a distant network. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface LinkSpeed {
  readonly roundTripMs: number;
  readonly bitsPerSecond: number;
}

export interface SlowLink {
  readonly port: number;
  /** What the clients have received so far, on all connections. */
  receivedBytes(): number;
  /** From now on it passes nothing, and closes nothing. */
  cut(): void;
  close(): void;
}

/** A large chunk arrives piece by piece, as it does on a real network. */
const PIECE_BYTES: number = 8_192;

/** One direction of the link. All connections share its bandwidth. */
class Direction {
  readonly #speed: LinkSpeed;
  readonly #queue: { readonly dueMs: number; readonly deliver: () => void }[] = [];
  #busyUntilMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #isCut = false;
  deliveredBytes = 0;

  constructor(speed: LinkSpeed) {
    this.#speed = speed;
  }

  carry(from: Socket, to: Socket): void {
    from.on('data', (chunk: Buffer) => {
      for (let at = 0; at < chunk.length; at += PIECE_BYTES) {
        const piece = chunk.subarray(at, at + PIECE_BYTES);
        this.#send(piece.length, () => {
          this.deliveredBytes += piece.length;
          to.write(piece);
        });
      }
    });
    from.on('close', () => this.#send(0, () => to.end()));
  }

  cut(): void {
    this.#isCut = true;
    clearTimeout(this.#timer);
  }

  #send(bytes: number, deliver: () => void): void {
    if (this.#isCut) return;
    const { roundTripMs, bitsPerSecond } = this.#speed;
    const startMs = Math.max(this.#busyUntilMs, performance.now());
    this.#busyUntilMs = startMs + (8_000 * bytes) / bitsPerSecond;
    this.#queue.push({ dueMs: this.#busyUntilMs + roundTripMs / 2, deliver });
    if (this.#timer === undefined) this.#deliverDue();
  }

  #deliverDue(): void {
    this.#timer = undefined;
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const waitMs = next.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.#deliverDue(), waitMs);
        return;
      }
      this.#queue.shift();
      next.deliver();
    }
  }
}

/** Leads to this port of 127.0.0.1. */
export async function slowLink(port: number, speed: LinkSpeed): Promise<SlowLink> {
  const [up, down] = [new Direction(speed), new Direction(speed)];
  const sockets: Socket[] = [];
  const server = createServer({ noDelay: true }, (client) => {
    const target = connect({ host: '127.0.0.1', port, noDelay: true });
    // An error also closes the socket, and the link passes that on.
    for (const socket of [client, target]) sockets.push(socket.on('error', () => {}));
    up.carry(client, target);
    down.carry(target, client);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const cut = (): void => {
    up.cut();
    down.cut();
  };
  return {
    port: (server.address() as AddressInfo).port,
    receivedBytes: () => down.deliveredBytes,
    cut,
    close: () => {
      cut();
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
