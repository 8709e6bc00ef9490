/** The stand-in for the built-in controller on a real API server, with its own login. */
import { openClock } from '../../adapters/clock.ts';
import { openCluster } from '../../adapters/kubernetes/cluster.ts';
import { kubeconfig } from '../../adapters/kubernetes/kubeconfig.ts';
import { openProber } from '../../adapters/probes/prober.ts';
import { BuiltInController, type BuiltInSettings } from '../../simulation/built-in/controller.ts';
import { eventually } from '../controlplane/wait.ts';

export class ClusterManager {
  readonly #kubeconfig: string;
  readonly #settings: BuiltInSettings;
  #end = (): Promise<void> => Promise.resolve();

  /** `path` = a kubeconfig file. */
  constructor(path: string, settings: BuiltInSettings) {
    this.#kubeconfig = path;
    this.#settings = settings;
  }

  /** Starts it in this process, without any memory; resolves when it has handled what exists. */
  async restart(): Promise<void> {
    await this.stop();
    const options = await kubeconfig(this.#kubeconfig);
    const cluster = openCluster({ ...options, onTrouble: () => undefined });
    const prober = openProber();
    const stop = new AbortController();
    const ports = { cluster, clock: openClock(), prober };
    const controller = new BuiltInController(ports, this.#settings);
    const ended = controller.run(stop.signal);
    this.#end = async () => {
      stop.abort();
      await ended;
      prober.close();
      await cluster.close();
    };
    await eventually('the cluster manager has started', { withinMs: 60_000 }, async () => {
      return controller.isReady;
    });
  }

  async stop(): Promise<void> {
    await this.#end();
    this.#end = () => Promise.resolve();
  }
}
