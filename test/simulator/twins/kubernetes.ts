/** What Kubernetes does in a twin: it marks dead nodes, and runs the pods on living ones. */
import { NODES } from '../../../core/kinds.ts';
import { BuiltIn } from '../built-in.ts';
import type { Process } from '../processes.ts';
import type { Simulation } from '../simulation.ts';
import { readNode } from '../truth.ts';
import type { Fabric } from './fabric.ts';
import { CONTROL_PLANE, type Layout } from './scenario.ts';

const NOT_READY_MS = 50_000;
/** By then the pods of a dead node run elsewhere. */
const REPLACED_MS = NOT_READY_MS + 20_000;
/** The twins are updated and measured this often. */
export const TICK_MS = 200;

/** One pod of each component. */
interface Replica {
  node: string;
  processes: readonly Process[];
}

export class Kubernetes {
  readonly #state: Simulation;
  readonly #fabric: Fabric;
  readonly #layout: Layout;
  readonly #manager: BuiltIn;
  readonly #replicas: readonly Replica[];
  /** When each node last had power. */
  readonly #aliveMs = new Map<string, number>();
  #managerNode: string;
  isManagerRunning = false;

  constructor(state: Simulation, fabric: Fabric, layout: Layout, hasSluice: boolean) {
    this.#state = state;
    this.#fabric = fabric;
    this.#layout = layout;
    this.#manager = new BuiltIn(state);
    this.#managerNode = layout.managerNode;
    const nodes = hasSluice ? layout.sluiceNodes.slice(0, 2) : [];
    this.#replicas = nodes.map((node) => ({ node, processes: [] }));
  }

  /** Some replica runs, and reaches the log. */
  get isSluiceRunning(): boolean {
    return this.#replicas.some((one) => one.processes.length > 0 && this.#reachesLog(one.node));
  }

  tick(): void {
    this.#markNodes();
    this.#runManager();
    for (const replica of this.#replicas) this.#run(replica);
  }

  #deadMs(node: string): number {
    return this.#state.scheduler.nowMs - (this.#aliveMs.get(node) ?? 0);
  }

  #markNodes(): void {
    const { scheduler } = this.#state;
    for (const name of [...this.#layout.egressNodes, ...CONTROL_PLANE]) {
      if (this.#deadMs(name) >= NOT_READY_MS) this.#setReady(name, !this.#fabric.isDead(name));
      if (!this.#fabric.isDead(name)) this.#aliveMs.set(name, scheduler.nowMs);
    }
  }

  #setReady(name: string, isReady: boolean): void {
    const { server } = this.#state;
    const node = server.get(NODES, name);
    if (node === undefined || readNode(node, false).ready === isReady) return;
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'Unknown' }];
    server.set(NODES, name, { ...node, status: { conditions } });
  }

  /** Where the pods belong that were on this node. */
  #placeOf(node: string): string {
    if (this.#deadMs(node) < REPLACED_MS) return node;
    return CONTROL_PLANE.find((other) => !this.#fabric.isDead(other)) ?? node;
  }

  #runManager(): void {
    this.#managerNode = this.#placeOf(this.#managerNode);
    const canRun = !this.#fabric.isDead(this.#managerNode);
    if (!canRun) this.#manager.kill();
    else if (!this.isManagerRunning) this.#manager.restart(this.#managerNode);
    this.isManagerRunning = canRun;
  }

  #run(replica: Replica): void {
    const { processes, log, scheduler } = this.#state;
    const node = this.#placeOf(replica.node);
    // The small size keeps its log in the pod.
    if (node !== replica.node && this.#replicas.length === 1) log.lose();
    replica.node = node;
    if (this.#fabric.isDead(node) || this.#fabric.isSluiceStopped) {
      for (const process of replica.processes) process.dead = true;
      replica.processes = [];
    } else if (replica.processes.length === 0) replica.processes = processes.startOn(node);
    if (this.#reachesLog(node)) return;
    for (const { cutUntilMs } of replica.processes)
      cutUntilMs.set('log', scheduler.nowMs + TICK_MS + 1);
  }

  /** The pod needs a NATS server that forms a majority with another one. */
  #reachesLog(node: string): boolean {
    if (this.#replicas.length === 1) return true;
    const servers = this.#layout.sluiceNodes;
    const reachedFrom = (from: string): readonly string[] =>
      servers.filter((server) => this.#fabric.connects(from, server));
    return reachedFrom(node).some((server) => reachedFrom(server).length >= 2);
  }
}
