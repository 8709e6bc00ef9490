/** A run for tests to kill: starts two connected boxes, and prints their folder. */
import { join } from 'node:path';
import { temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { startFrrBox } from '../../../dev/labs/bgp/frr-box.ts';
import { findGround } from '../../../dev/labs/bgp/ground.ts';
import { newBridge, plugIn } from '../../../dev/labs/bgp/wire.ts';

const ground = await findGround();
if (typeof ground === 'string') throw new Error(ground);
const folder = temporaryFolder();
const node = await startFrrBox(ground, {
  name: 'node',
  folder: join(folder, 'node'),
  bgpd: '-p 0',
});
const box = await startFrrBox(ground, { name: 'upstream', folder: join(folder, 'upstream') });
await newBridge(node, '10.0.1.10');
await plugIn({ cable: 'v-upstream', node, box, address: '10.0.1.47' });
console.log(JSON.stringify({ folder }));
process.stdin.on('end', () => process.exit());
process.stdin.resume();
