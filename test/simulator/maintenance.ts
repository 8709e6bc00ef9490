/** An administrator who drains and replaces nodes in assist, with pauses between the steps. */
import type { JsonObject } from '../../core/json.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { draw, type Draw } from './draw.ts';
import {
  ASSIGNABLE,
  egressIPNames,
  nodeNames,
  nodeTraits,
  wantedAddresses,
  zones,
} from './objects.ts';
import type { Simulation } from './simulation.ts';
import { readEgressIP, readNode } from './truth.ts';
import { nodeIn } from './workload.ts';

/** Longer than the time for which a change excuses a wrong decision in a run without faults. */
const PAUSE_MS = 65_000;

/** The last name is that of the node that joins. */
const JOINING = nodeNames.at(-1) ?? '';

const required = [{ key: ASSIGNABLE, operator: 'Exists' }];

function selectorOf(random: Draw): JsonObject {
  const matchLabels = { zone: random.one(zones) };
  const pool = { matchLabels, matchExpressions: required };
  return random.one([{ matchExpressions: required }, pool, pool, { matchLabels }]);
}

export class Maintenance {
  readonly #state: Simulation;
  readonly #random: Draw;

  constructor(state: Simulation) {
    this.#state = state;
    this.#random = draw(state.plan.seed, 'maintenance');
  }

  begin(): void {
    const { plan, server, ports } = this.#state;
    const random = this.#random;
    this.#delete(JOINING);
    for (const name of nodeNames.slice(0, -1)) this.#apply(name, false);
    for (const name of nodeNames) ports.setReachable(name, true);
    for (const name of egressIPNames) {
      const spec = { egressIPs: wantedAddresses(random), egressNodeSelector: selectorOf(random) };
      server.set(EGRESSIPS, name, { spec: { ...spec, namespaceSelector: {} } });
    }
    for (let atMs = 20_000; atMs + 2 * PAUSE_MS < plan.chaosMs; atMs += 2 * PAUSE_MS)
      this.#plan(atMs);
  }

  /** The new node joins long before the drain, at about the same time, or not at all. */
  #plan(beginMs: number): void {
    const random = this.#random;
    const at = (ms: number, deed: () => void): void =>
      void this.#state.scheduler.after(beginMs + ms, undefined, 'maintenance', deed);
    let node = '';
    const joinsMs = random.one([0, PAUSE_MS + random.between(0, 60), undefined, undefined]);
    at(PAUSE_MS, () => this.#drain((node = this.#host()), true));
    at(PAUSE_MS + random.between(5_000, 60_000), () => this.#drain(node, false));
    if (joinsMs === undefined) return;
    at(joinsMs, () => this.#apply(JOINING, true));
    const isCompleted = random.chance(0.5);
    at(PAUSE_MS + random.between(5_000, 60_000), () =>
      isCompleted ? this.#apply(JOINING, false) : this.#delete(JOINING),
    );
  }

  #host(): string {
    const items = this.#state.server.list(EGRESSIPS).flatMap((one) => readEgressIP(one).items);
    return items.length === 0 ? '' : this.#random.one(items).node;
  }

  #apply(name: string, broken: boolean): void {
    const traits = nodeTraits(this.#random);
    const assignable = traits.assignable && name !== JOINING;
    const working = { ...traits, assignable, broken, drained: false, ready: 'True' as const };
    this.#state.server.set(NODES, name, nodeIn(this.#state, name, working));
    if (broken) this.#state.sometimes('a node joined without its annotations');
  }

  #delete(name: string): void {
    const path = `${NODES}/${name}`;
    this.#state.server.serve({ method: 'DELETE', path, contentType: '', body: undefined }, 'user');
  }

  #drain(name: string, isDrained: boolean): void {
    const { server } = this.#state;
    const node = server.get(NODES, name);
    if (node === undefined || readNode(node, false).drained === isDrained) return;
    const body = { metadata: { annotations: { 'sluice.dev/drain': isDrained ? 'true' : null } } };
    const contentType = 'application/merge-patch+json';
    server.serve({ method: 'PATCH', path: `${NODES}/${name}`, contentType, body }, 'user');
  }
}
