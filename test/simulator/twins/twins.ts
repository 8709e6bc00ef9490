/** Plays the same faults in a cluster with Sluice in assist, and in its twin without Sluice. */
import { property, textOf } from '../../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, NODES } from '../../../core/kinds.ts';
import { accepted, replayed } from '../checkers/log.ts';
import { playGlobals } from '../globals.ts';
import { ASSIGNABLE, egressIPSpec, nodeObject } from '../objects.ts';
import type { Plan } from '../plan.ts';
import type { Outcome } from '../simulate.ts';
import { BEGINNING_MS, Simulation } from '../simulation.ts';
import { readEgressIP, readNode } from '../truth.ts';
import { Fabric } from './fabric.ts';
import { judgeTwins, type Sample } from './judge.ts';
import { Kubernetes, TICK_MS } from './kubernetes.ts';
import { CALM_MS, CONTROL_PLANE, type Fault, type Layout } from './scenario.ts';

export async function playTwins(
  plan: Plan,
  layout: Layout,
  faults: readonly Fault[],
  print: (line: string) => void = () => undefined,
): Promise<Outcome> {
  playGlobals();
  const twin = new Simulation(plan, [], (line) => print(`without Sluice: ${line}`));
  const without = await play(twin, layout, faults, false);
  const state = new Simulation(plan, [accepted(), replayed()], print);
  const assisted = await play(state, layout, faults, true);
  judgeTwins(state, { assisted, without, faults });
  state.judge('finally');
  const { failure, scheduler } = state;
  const { fired } = state.faults;
  const virtualMs = scheduler.nowMs - BEGINNING_MS;
  return { failure, hash: scheduler.digest(), virtualMs, jobs: scheduler.jobs, fired };
}

async function play(
  state: Simulation,
  layout: Layout,
  faults: readonly Fault[],
  hasSluice: boolean,
): Promise<readonly Sample[]> {
  const { scheduler, server, ports, plan, cloud } = state;
  const fabric = new Fabric(faults, () => scheduler.nowMs - BEGINNING_MS);
  const kubernetes = new Kubernetes(state, fabric, layout, hasSluice);
  ports.outagesBetween = ({ name, node }, target) =>
    fabric
      .outages(name.startsWith('built-in') ? 'the manager' : 'Sluice', node, target)
      .map((one) => ({ ...one, from: BEGINNING_MS + one.from, to: BEGINNING_MS + one.to }));
  state.prepare(() => fill(state, layout));
  for (const fault of faults) announce(state, fault);
  const samples: Sample[] = [];
  let objects = readObjects(state);
  for (let atMs = 0; atMs < plan.chaosMs && state.failure === undefined; atMs += TICK_MS) {
    // The first addresses are in place before the cloud becomes slow.
    if (atMs === CALM_MS) cloud.behavior = { ...cloud.behavior, delayMs: layout.cloudCallMs ?? 0 };
    kubernetes.tick();
    if (objects.version !== server.version) objects = readObjects(state);
    const { isManagerRunning, isSluiceRunning } = kubernetes;
    const broken = layout.egressNodes.filter((node) => !fabric.forwards(node));
    samples.push({ atMs, ...objects, broken, isManagerRunning, isSluiceRunning });
    await state.run(TICK_MS);
  }
  return samples;
}

function announce(state: Simulation, fault: Fault): void {
  state.faults.count(fault.kind);
  const note = (): void => state.note('STEP', JSON.stringify(fault));
  state.scheduler.after(fault.fromMs, undefined, 'fault', note);
}

function fill({ server, shape }: Simulation, layout: Layout): void {
  const usual = { zone: 'red', capacity: 20, drained: false, broken: false, beat: 0 };
  for (const name of [...layout.egressNodes, ...CONTROL_PLANE]) {
    const assignable = layout.egressNodes.includes(name);
    const secondary = layout.secondary.includes(name);
    const traits = { ...usual, assignable, secondary, ready: 'True' as const };
    server.set(NODES, name, nodeObject(name, traits, shape.cloud));
  }
  for (const [index, addresses] of layout.egressIPs.entries())
    server.set(EGRESSIPS, `e${index + 1}`, { spec: egressIPSpec(addresses, 'default') });
}

function readObjects({ server }: Simulation) {
  const nodes = server
    .list(NODES)
    .map((one) => readNode(one, false))
    .filter(({ name }) => !CONTROL_PLANE.includes(name));
  const egressIPs = server.list(EGRESSIPS).map(readEgressIP);
  const destinationOf = (address: string): string =>
    textOf(property(server.get(CLOUD_PRIVATE_IP_CONFIGS, address), 'spec', 'node'));
  return {
    version: server.version,
    destinations: new Map(egressIPs.map((one) => [one.name, one.wanted.map(destinationOf)])),
    hosts: new Map(egressIPs.map(({ name, items }) => [name, items.map(({ node }) => node)])),
    unlabelled: nodes.filter(({ labels }) => !(ASSIGNABLE in labels)).map(({ name }) => name),
    notReady: nodes.filter(({ ready }) => !ready).map(({ name }) => name),
  };
}
