/** What the probes must find about a node, by the truth of the simulation. */
import type { Simulation } from '../simulation.ts';

export const answers = ({ shape, ports }: Simulation, node: string): boolean =>
  shape.probing === 'off' || ports.answers(node);
