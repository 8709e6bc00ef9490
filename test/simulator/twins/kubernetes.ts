/** What Kubernetes does in a twin: it keeps the Nodes, and runs the pods where they can run. */
import { NODES } from '../../../core/kinds.ts';
import { BuiltIn } from '../built-in.ts';
import type { Peer, Process } from '../processes.ts';
import { BEGINNING_MS, type Simulation } from '../simulation.ts';
import type { Fabric } from './fabric.ts';
import { apiTroubles } from './faults.ts';
import { annotationsOf, labelsOf, type Layout, type Machine } from './layout.ts';

const NOT_READY_MS = 50_000;
/** By then the pods of a lost node run elsewhere. */
const REPLACED_MS = NOT_READY_MS + 20_000;
/** The twins are updated and measured this often, and also when a fault begins or ends. */
export const TICK_MS = 200;

export class Kubernetes {
  readonly #state: Simulation;
  readonly #fabric: Fabric;
  readonly #layout: Layout;
  readonly #manager: BuiltIn | undefined;
  /** Each of these nodes runs a NATS server. */
  readonly #sluiceNodes: string[];
  /** The first two of them also run one pod of each component. */
  readonly #replicas: (readonly Process[])[];
  /** When the API server last heard of each node. */
  readonly #heardMs = new Map<string, number>();
  /** The faults that each Node shows. */
  readonly #shown = new Map<string, string>();
  #managerNode: string;

  constructor(state: Simulation, fabric: Fabric, layout: Layout, hasSluice: boolean) {
    this.#state = state;
    this.#fabric = fabric;
    this.#layout = layout;
    this.#manager = hasSluice && layout.way === 'takeover' ? undefined : new BuiltIn(state);
    this.#managerNode = layout.managerNode;
    this.#sluiceNodes = hasSluice ? [...layout.sluiceNodes] : [];
    this.#replicas = this.#sluiceNodes.slice(0, 2).map(() => []);
  }

  get isManagerRunning(): boolean {
    return this.#manager?.process?.dead === false;
  }

  /** Some replica runs, and reaches the log. */
  get isSluiceRunning(): boolean {
    return this.#replicas.some((replica) => replica.some((one) => one.cutMs('log') === 0));
  }

  get #nowMs(): number {
    return this.#state.scheduler.nowMs - BEGINNING_MS;
  }

  tick(): void {
    this.#troubleApiServer();
    for (const machine of this.#layout.machines) this.#keepNode(machine);
    if (this.#manager !== undefined) this.#runManager(this.#manager);
    for (const index of this.#sluiceNodes.keys()) this.#reschedule(index);
    for (const index of this.#replicas.keys()) this.#runReplica(index);
  }

  #troubleApiServer(): void {
    const { server, processes } = this.#state;
    const before = server.trouble;
    server.trouble = apiTroubles.find((trouble) =>
      this.#fabric.hasFault('', `API server ${trouble}`, this.#nowMs),
    );
    if (server.trouble === 'resets connections' && before !== server.trouble)
      processes.cutWatches();
  }

  #unheardMs(node: string): number {
    return this.#nowMs - (this.#heardMs.get(node) ?? 0);
  }

  #keepNode(machine: Machine): void {
    const { name } = machine;
    if (this.#fabric.reachesApi(name, this.#nowMs)) this.#heardMs.set(name, this.#nowMs);
    const isAbsent = this.#fabric.hasFault(name, 'node does not exist', this.#nowMs);
    const isJoining = this.#fabric.hasFault(name, 'node joins', this.#nowMs);
    const unschedulable = this.#fabric.hasFault(name, 'node is cordoned', this.#nowMs);
    const isReady = !isJoining && this.#unheardMs(name) < NOT_READY_MS;
    const shown = [isAbsent, isJoining, unschedulable, isReady].join();
    if (this.#shown.get(name) === shown) return;
    this.#shown.set(name, shown);
    const { server } = this.#state;
    if (isAbsent) {
      const path = `${NODES}/${name}`;
      server.serve({ method: 'DELETE', path, contentType: '', body: undefined }, 'user');
      return;
    }
    const metadata = server.get(NODES, name)?.metadata ?? { name, labels: labelsOf(machine) };
    const annotations = {
      ...(metadata as { annotations?: object }).annotations,
      ...(!isJoining && annotationsOf(this.#layout, machine)),
    };
    server.set(NODES, name, {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { ...metadata, annotations },
      spec: { unschedulable },
      status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'Unknown' }] },
    });
  }

  /** Replaced pods avoid egress nodes. */
  #freeNode(taken: readonly string[]): string | undefined {
    const isFree = ({ name, roles }: Machine): boolean =>
      roles.every((role) => role === 'control') &&
      this.#unheardMs(name) === 0 &&
      !taken.includes(name);
    return this.#layout.machines.find(isFree)?.name;
  }

  #runManager(manager: BuiltIn): void {
    const before = this.#managerNode;
    if (this.#unheardMs(before) >= REPLACED_MS) this.#managerNode = this.#freeNode([]) ?? before;
    const node = this.#managerNode;
    if (this.#fabric.has(node, 'no power', this.#nowMs)) manager.kill();
    else if (!this.isManagerRunning || node !== before) manager.restart(node);
    const { process } = manager;
    if (process !== undefined) setCut([process], 'API server', this.#unheardMs(node) > 0);
  }

  /** The pods leave a cordoned node in good order, and a lost one by force. */
  #reschedule(index: number): void {
    const nodes = this.#sluiceNodes;
    const node = nodes[index] ?? '';
    const isEvicted = this.#fabric.hasFault(node, 'node is cordoned', this.#nowMs);
    if (!isEvicted && this.#unheardMs(node) < REPLACED_MS) return;
    nodes[index] = this.#freeNode(nodes) ?? node;
    if (nodes[index] === node || index >= this.#replicas.length) return;
    const isSmall = nodes.length === 1;
    for (const process of this.#replicas[index] ?? [])
      if (isEvicted && !isSmall) process.within(() => process.stop.abort(new Error('evicted')));
      else process.dead = true;
    this.#replicas[index] = [];
    // The small size keeps its log in the pod.
    if (isSmall) this.#state.log.lose();
  }

  #runReplica(index: number): void {
    const node = this.#sluiceNodes[index] ?? '';
    const nowMs = this.#nowMs;
    let replica = this.#replicas[index] ?? [];
    if (this.#fabric.has(node, 'no pods', nowMs) || this.#fabric.isSluiceStopped(nowMs)) {
      for (const process of replica) process.dead = true;
      replica = [];
    } else if (replica.length === 0) replica = this.#state.processes.startOn(node);
    this.#replicas[index] = replica;
    setCut(replica, 'API server', this.#unheardMs(node) > 0);
    setCut(replica, 'log', !this.#fabric.reachesLog(node, this.#sluiceNodes, nowMs));
  }
}

/** A cut lasts until the next tick, which may prolong it. */
function setCut(processes: readonly Process[], peer: Peer, isCut: boolean): void {
  for (const { cutUntilMs, scheduler } of processes)
    if (isCut) cutUntilMs.set(peer, scheduler.nowMs + TICK_MS + 1);
    else cutUntilMs.delete(peer);
}
