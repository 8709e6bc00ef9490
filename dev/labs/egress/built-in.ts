/** The stand-in for the built-in controller, with its probes: `built-in.ts KUBECONFIG`. */
import { ClusterManager } from '../../emulators/built-in-controller.ts';

const [, , kubeconfig = ''] = process.argv;
await new ClusterManager(kubeconfig, {}).restart();
console.log('ready');
process.stdin.resume().on('end', () => process.exit());
