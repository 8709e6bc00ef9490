/** The stand-in for the built-in controller on a real API server, with its own login. */
import { openClock } from '../../adapters/clock.ts';
import { openCluster } from '../../adapters/kubernetes/cluster.ts';
import { kubeconfig } from '../../adapters/kubernetes/kubeconfig.ts';
import { openProber } from '../../adapters/probes/prober.ts';
import { BuiltInController, type BuiltInSettings } from './built-in/controller.ts';
import { Requests } from './built-in/requests.ts';
import { eventually } from '../controlplane/wait.ts';

export class ClusterManager {
  readonly #kubeconfig: string;
  readonly #settings: BuiltInSettings;
  #end = (): Promise<void> => Promise.resolve();
  #controller: BuiltInController | undefined;
  /** Why it has exited by itself. */
  #failure = '';

  /** `path` = a kubeconfig file. */
  constructor(path: string, settings: BuiltInSettings) {
    this.#kubeconfig = path;
    this.#settings = settings;
  }

  get isRunning(): boolean {
    return this.#controller !== undefined;
  }

  logTail(_lines?: number): string {
    return this.#failure;
  }

  /** Like `launch`, but resolves when it has handled what exists. */
  async restart(): Promise<void> {
    await this.launch();
    const waiting = { detail: () => ` ${this.#failure}` };
    await eventually('the cluster manager has started', waiting, () => this.#controller?.isReady);
  }

  /** Starts it in this process, without any memory. */
  async launch(): Promise<void> {
    await this.stop();
    const options = await kubeconfig(this.#kubeconfig);
    const cluster = openCluster({ ...options, onTrouble: () => undefined });
    const prober = openProber();
    const stop = new AbortController();
    const ports = { cluster, clock: openClock(), prober };
    const controller = new BuiltInController(ports, this.#settings);
    this.#controller = controller;
    const ended = controller.run(stop.signal).then((failure) => {
      this.#controller = undefined;
      this.#failure = failure;
    });
    this.#end = async () => {
      stop.abort();
      await ended;
      await new Requests(ports, AbortSignal.timeout(5_000)).releaseLease();
      prober.close();
      await cluster.close();
    };
  }

  async stop(): Promise<void> {
    await this.#end();
    this.#end = () => Promise.resolve();
  }
}
