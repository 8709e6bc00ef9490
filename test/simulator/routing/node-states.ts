/** The FRRNodeStates of the simulated frr-k8s. A node gets one with its first failure. */
import { FRR_NODE_STATES } from '../../../core/kinds.ts';
import { RELOAD_MS } from '../../../dev/emulators/frrk8s/speaker.ts';
import type { ApiServer } from '../api-server.ts';
import type { Scheduler } from '../scheduler.ts';
import { statusOf } from './truth.ts';

const BY = 'frr-k8s';
const SUCCESS = 'success';
/** frr-k8s reads the result of its reloader at this interval. */
const TICK_MS = 30_000;

interface Results {
  readonly isConverted: boolean;
  readonly isParsed: boolean;
}

export class NodeStates {
  readonly #server: ApiServer;
  readonly #scheduler: Scheduler;
  readonly #unparsed = new Set<string>();

  constructor(server: ApiServer, scheduler: Scheduler) {
    this.#server = server;
    this.#scheduler = scheduler;
  }

  /** A conversion is reported at once, and a reload at the first tick after it. */
  observe(node: string, { isConverted, isParsed }: Results): void {
    this.#write(node, 'lastConversionResult', isConverted ? SUCCESS : 'failed: invalid objects');
    if (isParsed !== this.#unparsed.has(node)) return;
    if (isParsed) this.#unparsed.delete(node);
    else this.#unparsed.add(node);
    const { nowMs } = this.#scheduler;
    const tickMs = Math.ceil((nowMs + RELOAD_MS) / TICK_MS) * TICK_MS;
    this.#scheduler.after(tickMs - nowMs, undefined, BY, () => {
      const error = 'ERROR: vtysh failed to process new configuration: exit status 2';
      this.#write(node, 'lastReloadResult', this.#unparsed.has(node) ? error : SUCCESS);
    });
  }

  #write(name: string, field: string, result: string): void {
    const known = this.#server.get(FRR_NODE_STATES, name);
    if ((statusOf(known)[field] ?? SUCCESS) === result) return;
    const status = { ...statusOf(known), [field]: result };
    this.#server.set(FRR_NODE_STATES, name, { ...known, status }, BY);
  }
}
