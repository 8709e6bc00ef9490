/**
 * The outside host: answers every packet to ADDRESS… and prints from which address it came, as
 * `NAME N ADDRESS`. Ends with its standard input.
 */
import { createSocket } from 'node:dgram';

for (const address of process.argv.slice(2)) {
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
  socket.on('message', (text, { address: source, port }) => {
    console.log(`${text.toString()} ${source}`);
    socket.send(text, port, source);
  });
  await new Promise<void>((bound) => socket.bind(7000, address, bound));
}
console.log('ready');
process.stdin.resume().on('end', () => process.exit());
