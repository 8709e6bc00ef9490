/**
 * A pod that talks to the outside: `sender.ts NAME ADDRESS GAP_MS` sends a packet every few
 * milliseconds, each from another port, as new connections do. Prints `sent N` and `answered N`
 * with the time. Ends with its standard input.
 */
import { createSocket } from 'node:dgram';

const [, , name = '', address = '', gapMs = '10'] = process.argv;
const LOWEST = 1_024;
const PORTS = 64_000;
/** An answer that takes longer does not count. */
const PATIENCE_MS = 1_000;

let sequence = 0;
console.log('ready');
setInterval(send, Number(gapMs));
process.stdin.resume().on('end', () => process.exit());

function send(): void {
  const own = sequence++;
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
  const close = setTimeout(() => socket.close(), PATIENCE_MS);
  socket.on('error', () => undefined);
  socket.on('message', () => {
    console.log(`answered ${own} ${Date.now()}`);
    clearTimeout(close);
    socket.close();
  });
  socket.bind(LOWEST + (own % PORTS), () => {
    console.log(`sent ${own} ${Date.now()}`);
    socket.send(`${name} ${own}`, 7000, address, () => undefined);
  });
}
