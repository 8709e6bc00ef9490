/** The stand-in for the built-in controller, with the login of KUBECONFIG. */
import { ClusterManager } from '../../../dev/emulators/built-in-controller.ts';

await new ClusterManager(process.env['KUBECONFIG'] ?? '', {}).restart();
