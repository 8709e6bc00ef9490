/** A TCP relay on loopback that can be cut: nothing passes, and nobody is told. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface Cable {
  /** The address that was given, with the port of the relay. */
  readonly url: string;
  cut(): void;
  /** What was sent meanwhile arrives now, as after a retransmission. */
  repair(): void;
  close(): void;
}

export async function cableTo(url: string): Promise<Cable> {
  const { hostname, port } = new URL(url);
  const sockets = new Set<Socket>();
  let held: (() => void)[] | undefined;
  const pass = (step: () => void) => (held === undefined ? step() : held.push(step));
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: hostname, port: Number(port), noDelay: true });
    const join = (from: Socket, to: Socket) => {
      sockets.add(from);
      from.on('error', () => {}).on('data', (data) => pass(() => to.write(data)));
      from.on('close', () =>
        pass(() => {
          if (sockets.delete(from)) to.end();
        }),
      );
    };
    join(near, far);
    join(far, near);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: url.replace(`:${port}`, `:${(server.address() as AddressInfo).port}`),
    cut: () => void (held ??= []),
    repair: () => {
      const steps = held ?? [];
      held = undefined;
      for (const step of steps) step();
    },
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
