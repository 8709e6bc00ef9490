/** An HTTPS proxy for servers on the loopback address. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';

export async function openProxy() {
  const tunnels: Duplex[] = [];
  const server = createServer().on('connect', ({ url = '' }, near: Duplex) => {
    tunnels.push(near);
    near.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(near, connect(Number(url.split(':').at(-1)), '127.0.0.1'), near, () => {});
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = (): void => {
    for (const tunnel of tunnels) tunnel.destroy();
    server.close();
  };
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, tunnels, close };
}
