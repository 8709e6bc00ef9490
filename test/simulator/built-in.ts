/** The built-in controller in a simulation: a process beside the services, which also restarts. */
import { openClock } from '../../adapters/clock.ts';
import { EGRESSIPS } from '../../core/kinds.ts';
import { BuiltInController } from '../../dev/emulators/built-in/controller.ts';
import { clusterOf } from './api-port.ts';
import { draw } from './draw.ts';
import { proberOf } from './probe-port.ts';
import { Process } from './processes.ts';
import type { Simulation } from './simulation.ts';
import { readEgressIP } from './truth.ts';
import { beginOutages } from './ways.ts';

const none = (): void => undefined;

export class BuiltIn {
  readonly #state: Simulation;
  #process: Process | undefined;
  #lives = 0;

  constructor(state: Simulation) {
    this.#state = state;
  }

  begin(): void {
    const { plan, scheduler, server } = this.#state;
    if (plan.shape.beside === 'pools') server.isNeutralised = (by) => by.startsWith('built-in');
    const random = draw(plan.seed, 'built-in');
    const kill = (): void => this.kill();
    if (plan.shape.looks) beginOutages(this.#state, kill, () => this.restart());
    for (let count = random.between(0, 3); count > 0; count--)
      scheduler.after(random.between(0, plan.chaosMs), undefined, 'built-in', () => {
        this.#state.sometimes('the built-in controller started again');
        this.restart();
      });
    this.restart();
  }

  kill(): void {
    if (this.#process !== undefined) this.#process.dead = true;
  }

  restart(node: string = this.#process?.node ?? ''): void {
    const { plan, scheduler, server, faults, network, ports, processes } = this.#state;
    this.kill();
    const name = `built-in-${++this.#lives}`;
    const process = new Process(name, scheduler, draw(plan.seed, name));
    process.node = node;
    this.#process = process;
    const listeners = { onServed: none, onSeen: none, onWatch: none };
    const { watches } = processes;
    const api = { server, faults, network, watches, pageSize: 500, ...listeners };
    const cluster = clusterOf(api, process, true);
    const prober = proberOf(ports, process, faults, network);
    const probing = plan.shape.probing === 'off' ? ({ probing: 'off' } as const) : {};
    const settings = { ...probing, obeysSelectors: plan.shape.drains === 'obeyed' };
    const live = async (): Promise<void> => {
      const controller = new BuiltInController({ cluster, clock: openClock(), prober }, settings);
      this.#state.note(name, `exits: ${await controller.run(process.stop.signal)}`);
      scheduler.after(1_000, undefined, 'built-in', () => this.#cure());
    };
    scheduler.after(0, process, 'start', () => void live());
  }

  /** As the manual says: an EgressIP with the mark of another one is deleted. */
  #cure(): void {
    const { server } = this.#state;
    const marks = new Set<string>();
    for (const { name, mark } of server.list(EGRESSIPS).map(readEgressIP)) {
      const path = `${EGRESSIPS}/${name}`;
      if (mark !== '' && marks.has(mark))
        server.serve({ method: 'DELETE', path, contentType: '', body: undefined }, 'user');
      marks.add(mark);
    }
    this.restart();
  }
}
