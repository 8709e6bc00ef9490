/** A run for tests to kill: starts a control plane, and prints its process and folder. */
import { startControlPlane } from '../../../dev/controlplane/controlplane.ts';

const plane = await startControlPlane({ kubernetes: false });
console.log(JSON.stringify({ server: plane.nats.pid, folder: plane.folder }));
process.stdin.on('end', () => void plane.stop());
process.stdin.resume();
