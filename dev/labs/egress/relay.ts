/**
 * Passes connections on, from one network namespace to another: `relay.ts FROM TO FROM TO …`. Each
 * end is a port of 127.0.0.1, or the path of a socket, which all namespaces can reach.
 */
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

const endOf = (text: string): { port: number; host: string } | { path: string } =>
  /^\d+$/.test(text) ? { port: Number(text), host: '127.0.0.1' } : { path: text };

const ends = process.argv.slice(2).map(endOf);
for (let index = 0; index + 1 < ends.length; index += 2) {
  const [from = { port: 0 }, to = { port: 0 }] = ends.slice(index, index + 2);
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ noDelay: true, ...to });
    // One that breaks off is none of the other's business: both are closed.
    pipeline(near, far, near, () => undefined);
  });
  await new Promise<void>((done) => server.listen(from, done));
}
console.log('ready');
process.stdin.resume().on('end', () => process.exit());
