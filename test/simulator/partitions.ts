/** Faults that divide the cluster: a lost rack, and a replica that is cut from one of its peers. */
import type { ServiceName } from '../../core/events/event.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { Draw } from './draw.ts';
import type { Partition } from './faults.ts';
import type { Peer } from './processes.ts';
import { servicesOf } from './services.ts';
import type { Simulation } from './simulation.ts';
import { readEgressIP, readNode } from './truth.ts';

/** The components that talk to each peer. */
export const clientsOf: Readonly<Record<Peer, readonly ServiceName[]>> = {
  'API server': ['watcher', 'publisher'],
  log: ['watcher', 'assigner', 'publisher', 'bgp', 'aws-sync'],
  nodes: ['watcher'],
  cloud: ['aws-sync'],
};

export const partitionEffects: Readonly<
  Record<Partition, (state: Simulation, draw: Draw) => string>
> = {
  'rack lost': (state, draw) => {
    const rack = rackOf(state, draw);
    for (const node of rack) state.ports.setReachable(node, false);
    const back = (): void => rack.forEach((node) => state.ports.setReachable(node, true));
    if (draw.chance(0.7))
      state.scheduler.after(draw.between(10, 120) * 1_000, undefined, 'on', back);
    return rack.join();
  },
  'prober cut off with its rack': (state, draw) => {
    const { ports, scheduler } = state;
    // An earlier outage goes on.
    if (ports.cutOff.to > scheduler.nowMs) return '';
    const others = rackOf(state, draw);
    if (others.length < 3) return '';
    const ms = draw.between(1, 60) * 1_000;
    ports.cutOff = { from: scheduler.nowMs, to: scheduler.nowMs + ms, nodes: others };
    return `from ${others.join()} for ${ms} ms`;
  },
  'replica cut from the API server': (state, draw) => cutOne(state, draw, 'API server'),
  'replica cut from the log': (state, draw) => cutOne(state, draw, 'log'),
  'replica cut from the nodes': (state, draw) => cutOne(state, draw, 'nodes'),
  'replica cut from the cloud': (state, draw) => cutOne(state, draw, 'cloud'),
};

/** The probed nodes that answer. */
function workingNodes({ server, ports, shape }: Simulation): readonly string[] {
  const egressIPs = server.list(EGRESSIPS).map(readEgressIP);
  return server
    .list(NODES)
    .map((one) => readNode(one, shape.cloud))
    .filter(({ name, ready }) => ready && ports.answers(name))
    .filter(({ labels }) => egressIPs.some((one) => one.matches(labels)))
    .map(({ name }) => name);
}

/** Fewer than three silent nodes count as dead, and not as a fault of the prober (ADR 38). */
export const hasFewNodes = (state: Simulation): boolean => workingNodes(state).length < 3;

/**
 * A takeover waits while most nodes are silent (ADR 38). That ends when Kubernetes marks them as
 * NotReady, which the simulation otherwise leaves out.
 */
export function endPausedTakeover({ server, ports, log }: Simulation): void {
  if (log.latest('watcher').some(({ event }) => event.kind === 'Synced')) return;
  for (const node of server.list(NODES)) {
    const { name } = node.metadata;
    const conditions = [{ type: 'Ready', status: 'Unknown' }];
    const status = { ...(node['status'] as object), conditions };
    if (!ports.answers(name)) server.set(NODES, name, { ...node, status });
  }
}

/** Most of the probed nodes that answer, but not all. */
function rackOf(state: Simulation, draw: Draw): readonly string[] {
  const probed = workingNodes(state);
  if (probed.length < 3) return [];
  const size = draw.between(Math.floor(probed.length / 2) + 1, probed.length - 1);
  return draw.some(probed, size).slice(0, size);
}

function cutOne(state: Simulation, draw: Draw, peer: Peer): string {
  const clients = servicesOf(state.shape).filter((name) => clientsOf[peer].includes(name));
  if (clients.length === 0) return '';
  const which = draw.one(['only replica', 'leader', 'leader', 'standby'] as const);
  return cut(state, draw.one(clients), which, peer, draw.between(1, 120) * 1_000);
}

/** How long a standby runs before the cut. */
export const WARM_MS = 5_000;

/** Unless it is the only replica, a second one runs from before the cut until after it. */
export function cut(
  { processes, scheduler, faults }: Simulation,
  name: ServiceName,
  which: 'only replica' | 'leader' | 'standby',
  peer: Peer,
  ms: number,
): string {
  const end = which === 'only replica' ? undefined : processes.standBy(name);
  scheduler.after(WARM_MS, undefined, 'cut', () => {
    if (!faults.healed) processes.cut(name, which === 'standby', peer, ms);
  });
  if (end !== undefined) scheduler.after(WARM_MS + ms, undefined, 'cut ends', () => end(false));
  return `the ${which} of ${name} for ${ms} ms`;
}
