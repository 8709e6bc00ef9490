/** The simulated world in which one vector is played. */
import { listOf, property, textOf } from '../../core/json.ts';
import { EGRESSIPS, EVENTS } from '../../core/kinds.ts';
import type { KubeRequest } from '../../core/ports.ts';
import { compile } from '../../core/selector.ts';
import { assigner } from '../../services/assigner/service.ts';
import type { State as Assignments } from '../../services/assigner/state/state.ts';
import { egressServices, usualSettings } from '../../simulation/services.ts';
import { Simulation } from '../../simulation/simulation.ts';
import { addNode, change } from './change.ts';
import { compareCloud, holdNew, openCloud } from './cloud.ts';
import type { Expectation, Item, Step, Vector } from './format.ts';
import { egressIPObject, seededEgressIPs } from './objects.ts';

export interface RecordedEvent {
  readonly name: string;
  readonly reason: string;
  readonly type: string;
  readonly note: string;
}

export class Harness {
  readonly #vector: Vector;
  readonly #state: Simulation;
  /** What the running assigner remembers. */
  assignments: Assignments | undefined = undefined;
  readonly #intervalMs: number;
  /** How many requests had been served when the last step began. */
  #before = 0;

  constructor(vector: Vector) {
    const { noHostSubnetNodes, reachabilityTotalTimeout } = vector.config ?? {};
    const settings = {
      ...usualSettings,
      // As upstream: all nodes are probed together every 5 s, and one failure is enough.
      intervalMs: 5_000,
      slotMs: undefined,
      graceMs: 0,
      probing: reachabilityTotalTimeout === 0 ? ('off' as const) : usualSettings.probing,
      excluded:
        noHostSubnetNodes === undefined
          ? undefined
          : compile({ ...noHostSubnetNodes, matchExpressions: [] }),
    };
    const assigning = assigner({ excluded: settings.excluded });
    const tenants = egressServices(settings, {
      ...assigning,
      initialState: () => (this.assignments = assigning.initialState()),
    });
    this.#vector = vector;
    this.#intervalMs = settings.intervalMs;
    this.#state = new Simulation({ services: tenants });
  }

  /** Creates the objects that exist before start-up, starts the services and lets them settle. */
  async start(): Promise<void> {
    for (const node of this.#vector.nodes) addNode(this.#state, node);
    for (const egressIP of [...seededEgressIPs(this.#vector), ...this.#vector.egressips])
      this.#state.cluster.set(EGRESSIPS, egressIP.name, egressIPObject(egressIP));
    openCloud(this.#state, this.#vector);
    this.#state.start();
    await this.#settle();
  }

  async stop(): Promise<void> {
    await this.#state.stop();
  }

  async #settle(): Promise<void> {
    await this.#state.settle();
    holdNew(this.#state);
    if (this.#vector.manualTicks !== true) await this.#tick();
  }

  async #tick(): Promise<void> {
    this.#state.prober.resetProbed();
    await this.#state.advance(this.#intervalMs);
    holdNew(this.#state);
  }

  /** Does one step, and lets all that follows from it happen. */
  async play(step: Exclude<Step, { op: 'expect' }>): Promise<void> {
    this.#before = this.#state.cluster.requests.length;
    if (step.op === 'healthTick') return await this.#tick();
    change(this.#state, step);
    await this.#settle();
  }

  /** How the CloudPrivateIPConfigs differ from what is expected. */
  compareCloud(expect: Expectation): readonly string[] {
    return compareCloud(expect, this.#state);
  }

  items(name: string): readonly Item[] {
    const status = property(this.#state.cluster.get(EGRESSIPS, name), 'status');
    return listOf(property(status, 'items')) as readonly Item[];
  }

  annotations(name: string): unknown {
    return property(this.#state.cluster.get(EGRESSIPS, name)?.metadata, 'annotations');
  }

  get events(): readonly RecordedEvent[] {
    return this.#state.cluster.list(EVENTS).map((event) => ({
      name: textOf(property(event['regarding'], 'name')),
      reason: textOf(event['reason']),
      type: textOf(event['type']),
      note: textOf(event['note']),
    }));
  }

  get probed(): readonly string[] {
    return this.#state.prober.probed;
  }

  /** Status writes caused by the last step, accepted or not. */
  get statusWrites(): number {
    const requests = this.#state.cluster.requests.slice(this.#before);
    return requests.filter(({ request }) => writesStatus(request)).length;
  }
}

function writesStatus({ path, body }: KubeRequest): boolean {
  if (!path.startsWith(EGRESSIPS)) return false;
  if (!Array.isArray(body)) return property(body, 'status') !== undefined;
  return body.some((operation: unknown) =>
    textOf(property(operation, 'path')).startsWith('/status'),
  );
}
