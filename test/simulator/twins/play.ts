/** Plays the faults in one twin, and records what the cluster and the true network show. */
import { property, textOf } from '../../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, NODES } from '../../../core/kinds.ts';
import type { KubeObject } from '../../../core/ports.ts';
import type { Checker } from '../checker.ts';
import { ASSIGNABLE, AVOID } from '../objects.ts';
import type { Plan } from '../plan.ts';
import { PoolsAdmission } from '../pools-admission.ts';
import { BEGINNING_MS, Simulation } from '../simulation.ts';
import { type Item, readEgressIP, readNode } from '../truth.ts';
import { Fabric } from './fabric.ts';
import type { Fault } from './faults.ts';
import { Kubernetes, TICK_MS } from './kubernetes.ts';
import { type Layout, namesOf, specOf } from './layout.ts';
import { CALM_MS } from './scenario.ts';

/** One twin at one moment. */
export interface Sample {
  readonly atMs: number;
  /** These are the nodes in the status of each EgressIP. */
  readonly hosts: ReadonlyMap<string, readonly string[]>;
  /** The cloud has been asked for these nodes. A status has none of them during a move. */
  readonly destinations: ReadonlyMap<string, readonly string[]>;
  /** These egress nodes forward no traffic. */
  readonly broken: readonly string[];
  /** These have lost the egress label, or have got the label that closes a pool's node. */
  readonly unlabelled: readonly string[];
  readonly notReady: readonly string[];
  readonly isManagerRunning: boolean;
  readonly isSluiceRunning: boolean;
}

export interface Status {
  readonly atMs: number;
  readonly items: readonly Item[];
}

interface Removal {
  readonly atMs: number;
  readonly node: string;
}

export interface Run {
  readonly state: Simulation;
  readonly samples: readonly Sample[];
  /** By EgressIP, these are all versions of its status. */
  readonly statuses: ReadonlyMap<string, readonly Status[]>;
  /** These nodes have become unlabelled in that sense, however briefly. */
  readonly removals: readonly Removal[];
}

export interface Scenario {
  readonly plan: Plan;
  readonly layout: Layout;
  readonly faults: readonly Fault[];
}

export async function play(
  { plan, layout, faults }: Scenario,
  hasSluice: boolean,
  checkers: readonly Checker[],
  print: (line: string) => void,
): Promise<Run> {
  const statuses = new Map<string, Status[]>();
  const removals: Removal[] = [];
  const state = new Simulation(plan, [...checkers, recorderOf(layout, statuses, removals)], print);
  const { server, ports, cloud } = state;
  const fabric = new Fabric(layout, faults);
  const kubernetes = new Kubernetes(state, fabric, layout, hasSluice);
  ports.outagesBetween = ({ name, node }, target) =>
    fabric
      .outages(name.startsWith('built-in') ? 'the manager' : 'Sluice', node, target)
      .map((one) => ({ ...one, from: BEGINNING_MS + one.from, to: BEGINNING_MS + one.to }));
  if (hasSluice && layout.way === 'pools')
    server.pools = new PoolsAdmission(false, (what) => state.sometimes(what));
  const create = (): void => {
    for (const index of layout.egressIPs.keys())
      server.set(EGRESSIPS, `e${index + 1}`, { spec: specOf(layout, index) });
  };
  state.prepare(() => {
    if (layout.isBalanced) state.scheduler.after(CALM_MS / 2, undefined, 'EgressIPs', create);
    else create();
  });
  for (const fault of faults) schedule(state, fault, kubernetes);
  const egressNodes = namesOf(layout.machines, 'egress');
  const samples: Sample[] = [];
  let objects = readObjects(state, layout);
  for (let atMs = 0; atMs < plan.chaosMs && state.failure === undefined; atMs += TICK_MS) {
    // The first addresses are in place before the cloud becomes slow.
    if (atMs === CALM_MS) cloud.behavior = { ...cloud.behavior, delayMs: layout.cloudCallMs ?? 0 };
    kubernetes.tick();
    if (objects.version !== server.version) objects = readObjects(state, layout);
    const { isManagerRunning, isSluiceRunning } = kubernetes;
    const broken = egressNodes.filter((node) => !fabric.forwards(node, atMs));
    samples.push({ atMs, ...objects, broken, isManagerRunning, isSluiceRunning });
    await state.run(TICK_MS);
  }
  return { state, samples, statuses, removals };
}

function isUnlabelled({ machines }: Layout, { metadata }: KubeObject): boolean {
  const machine = machines.find(({ name }) => name === metadata.name);
  if (machine?.roles.includes('egress') !== true) return false;
  const has = (label: string): boolean => property(metadata, 'labels', label) !== undefined;
  return has(AVOID) || (!machine.isOnlyInPool && !has(ASSIGNABLE));
}

const recorderOf = (
  layout: Layout,
  statuses: Map<string, Status[]>,
  removals: Removal[],
): Checker => ({
  name: 'recorder',
  onChange: ({ scheduler }, { collection, before, object }) => {
    const { name } = object.metadata;
    const atMs = scheduler.nowMs - BEGINNING_MS;
    if (collection === EGRESSIPS)
      statuses.set(name, [
        ...(statuses.get(name) ?? []),
        { atMs, items: readEgressIP(object).items },
      ]);
    if (collection !== NODES || before === undefined) return;
    if (!isUnlabelled(layout, before) && isUnlabelled(layout, object))
      removals.push({ atMs, node: name });
  },
});

function schedule(state: Simulation, fault: Fault, kubernetes: Kubernetes): void {
  state.faults.count(fault.kind);
  state.scheduler.after(fault.fromMs, undefined, 'fault', () => {
    state.note('STEP', JSON.stringify(fault));
    kubernetes.tick();
  });
  if (fault.toMs < Infinity)
    state.scheduler.after(fault.toMs, undefined, 'fault ends', () => kubernetes.tick());
}

function readObjects({ server }: Simulation, layout: Layout) {
  const egressNodes = namesOf(layout.machines, 'egress');
  const unlabelled = server.list(NODES).filter((node) => isUnlabelled(layout, node));
  const nodes = server
    .list(NODES)
    .map((one) => readNode(one, false))
    .filter(({ name }) => egressNodes.includes(name));
  const egressIPs = server.list(EGRESSIPS).map(readEgressIP);
  const destinationOf = (address: string): string =>
    textOf(property(server.get(CLOUD_PRIVATE_IP_CONFIGS, address), 'spec', 'node'));
  return {
    version: server.version,
    destinations: new Map(egressIPs.map((one) => [one.name, one.wanted.map(destinationOf)])),
    hosts: new Map(egressIPs.map(({ name, items }) => [name, items.map(({ node }) => node)])),
    unlabelled: unlabelled.map(({ metadata }) => metadata.name),
    notReady: nodes.filter(({ ready }) => !ready).map(({ name }) => name),
  };
}
