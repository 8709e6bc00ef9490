/** Applies objects to a cluster of three nodes with new services, until nothing changes. */
import type { JsonObject } from '../../../core/json.ts';
import { FRR_PODS, NODES } from '../../../core/kinds.ts';
import type { Collection, KubeObject } from '../../../core/ports.ts';
import { ready } from '../checkers/end.ts';
import { constantShares } from '../faults.ts';
import { playGlobals } from '../globals.ts';
import type { Shape } from '../plan.ts';
import { frrPod, podName } from '../routing/objects.ts';
import { remove } from '../routing/workload.ts';
import { Simulation } from '../simulation.ts';
import { nodeIn } from '../workload.ts';
import { admitted, type Sequence } from './changes.ts';

const shape: Shape = {
  ...{ cloud: false, movesInPlace: false, statusSubresource: false, probing: 'off' },
  ...{ nodes: 3, egressIPs: 3, pageSize: 500, routing: 'named' },
};

/** Between two changes: whatever they set off is on its way by then, but hardly over. */
const STEP_MS = 10_000;

/** The longest wait: sessions have 5 minutes to come, and each zone one to come back. */
const REST_MS = 720_000;

export interface Played {
  readonly state: Simulation;
  /** How many changes the API server refused. */
  readonly refused: number;
}

/** Writes an object as a user. */
export interface Given {
  readonly collection: Collection;
  readonly name: string;
  readonly object: JsonObject;
}

/** Three nodes, each in a zone of its own, all alike for egress IPs. */
async function opened(before: readonly Given[]): Promise<Simulation> {
  playGlobals();
  const plan = { seed: 1, shape, shares: constantShares, steps: [], chaosMs: 0 };
  const state = new Simulation(plan, [ready()], () => undefined);
  state.network.steadyMs = 1;
  const traits = { zone: 'red', assignable: true, secondary: false, capacity: 10, drained: false };
  state.open(() => {
    for (const name of ['n1', 'n2', 'n3']) {
      const node = nodeIn(state, name, { ...traits, broken: false, ready: 'True', beat: 1 });
      state.server.set(NODES, name, node);
      state.server.set(FRR_PODS, podName(name), frrPod(name, true));
    }
    for (const { collection, name, object } of before) state.server.set(collection, name, object);
  });
  await state.run(5_000);
  return state;
}

async function rested(state: Simulation): Promise<Simulation> {
  await state.run(REST_MS);
  state.judge('eventually');
  return state;
}

/** One change after the other, as users make them. */
export async function play(sequence: Sequence): Promise<Played> {
  const state = await opened([]);
  const { server } = state;
  let refused = 0;
  for (const change of sequence.changes) {
    const { collection, name, spec } = change;
    const before: KubeObject | undefined = server.get(collection, name);
    const stored = spec === undefined ? undefined : admitted(sequence, change, before);
    if (spec === undefined) remove(server, collection, name);
    else if (stored === undefined) refused++;
    else server.set(collection, name, { ...before, spec: stored });
    await state.run(stored === undefined && spec !== undefined ? 0 : STEP_MS);
  }
  return { state: await rested(state), refused };
}

/** A new simulation: some objects exist before the services start, the others follow in order. */
export async function playAnew(
  before: readonly Given[],
  after: readonly Given[],
): Promise<Simulation> {
  const state = await opened(before);
  for (const { collection, name, object } of after) {
    state.server.set(collection, name, object);
    await state.run(STEP_MS);
  }
  return await rested(state);
}
