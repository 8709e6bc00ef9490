/** What makes a working node look dead for a while. None of it may move an address. */
import type { Draw } from './draw.ts';
import type { timedFaults } from './faults.ts';
import { nodeNames } from './objects.ts';
import type { Outage } from './probe-port.ts';
import type { Simulation } from './simulation.ts';

type Kind = Extract<
  (typeof timedFaults)[number],
  | `prober ${string}`
  | 'agent restarts'
  | 'Open vSwitch restarts'
  | 'node away for a moment'
  | 'host path blocked'
>;

/** Silence on both paths is not yet the death of a node for so long. */
const MOMENT_MS = 790;

export const probeEffects: Readonly<Record<Kind, (state: Simulation, draw: Draw) => string>> = {
  'prober cut off': (state, draw) => cutOff(state, draw.between(5, 60) * 1_000),
  'prober cut off for a moment': (state, draw) => cutOff(state, draw.between(100, 4_000)),
  'agent restarts': (state, draw) =>
    interrupt(state, draw, [[draw.between(3_000, 8_000), { path: 'agent', refused: true }]]),
  'Open vSwitch restarts': (state, draw) =>
    interrupt(state, draw, [
      [draw.between(0, MOMENT_MS), {}],
      [draw.between(1_000, 8_000), { path: 'agent' }],
    ]),
  'node away for a moment': flap,
  'host path blocked': (state, draw) =>
    interrupt(state, draw, [[draw.between(10, 300) * 1_000, { path: 'host' }]]),
};

function cutOff({ ports, scheduler }: Simulation, ms: number): string {
  ports.cutOff = { from: scheduler.nowMs, to: scheduler.nowMs + ms };
  return `${ms} ms`;
}

/** The link of a node goes down for a moment, up to ten times. */
function flap({ ports, scheduler }: Simulation, draw: Draw): string {
  const downMs = draw.between(100, MOMENT_MS);
  const node = draw.one(nodeNames);
  const periodMs = downMs + draw.between(500, 3_000);
  const outages = Array.from({ length: draw.between(1, 10) }, (_, index) => {
    const from = scheduler.nowMs + index * periodMs;
    return { from, to: from + downMs };
  });
  const what = `${node} ${outages.length} times for ${downMs} of ${periodMs} ms`;
  return ports.interrupt(node, outages) ? what : '';
}

/** All begin now. */
function interrupt(
  { ports, scheduler }: Simulation,
  draw: Draw,
  outages: readonly (readonly [ms: number, kind: Pick<Outage, 'path' | 'refused'>])[],
): string {
  const node = draw.one(nodeNames);
  const from = scheduler.nowMs;
  const all = outages.map(([ms, kind]) => ({ from, to: from + ms, ...kind }));
  return ports.interrupt(node, all) ? `${node} ${JSON.stringify(outages)}` : '';
}
