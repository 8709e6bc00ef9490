/** The simulated cloud and its controller, on a real API server. */
import { openClock } from '../../adapters/clock.ts';
import { openCluster } from '../../adapters/kubernetes/cluster.ts';
import { kubeconfig } from '../../adapters/kubernetes/kubeconfig.ts';
import { CloudController } from '../../simulation/cloud-controller.ts';
import { type CloudBehavior, SimulatedCloud } from '../../simulation/cloud.ts';

export interface RunningCloud {
  readonly cloud: SimulatedCloud;
  /** Like kill -9: calls in progress are lost. The cloud keeps its addresses. */
  stop(): Promise<void>;
  /** Starts the controller again; it continues with the objects of the cluster. */
  start(): void;
}

/** Starts it in this process. `path` = a kubeconfig file. */
export async function startCloud(
  path: string,
  manners: Partial<CloudBehavior> = {},
): Promise<RunningCloud> {
  const cloud = new SimulatedCloud(manners);
  const options = await kubeconfig(path);
  let end = async (): Promise<void> => undefined;
  const start = (): void => {
    const stop = new AbortController();
    const cluster = openCluster({ ...options, onTrouble: () => undefined });
    const controller = new CloudController({ cluster, clock: openClock() }, cloud);
    const ended = controller.run(stop.signal);
    end = async () => {
      stop.abort();
      await ended;
      await cluster.close();
    };
  };
  start();
  return { cloud, start, stop: () => end() };
}
