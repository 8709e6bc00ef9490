/** The nodes of the router pools: they boot, die, return and are deleted, with the real delays. */
import { PRIMARY_IFADDR } from '../../../core/annotations.ts';
import { must } from '../../../core/assert.ts';
import type { JsonObject } from '../../../core/json.ts';
import { FRR_PODS, NODES } from '../../../core/kinds.ts';
import { mergePatch } from '../../../simulation/patch.ts';
import { nodeTraits } from '../objects.ts';
import { frrPod, podName, zoneOf } from '../routing/objects.ts';
import type { ExternalSystems } from '../routing/systems.ts';
import { metaOf } from '../routing/truth.ts';
import { remove } from '../routing/workload.ts';
import type { Simulation } from '../simulation.ts';
import { nodeIn } from '../workload.ts';
import type { Pool } from './settings.ts';

/** Kubernetes takes this long to notice that a node is dead. */
export const NOT_READY_AFTER_MS = 50_000;
/** A new node is NotReady, and lacks the annotations of `ovnkube-node`, for this long. */
export const BOOT_MS = 75_000;
/** A kubelet rewrites an unchanged status at this interval. */
const HEARTBEAT_MS = 300_000;
/** A silent router may be dead until a heartbeat comes, which can be its second. */
export const HIDDEN_AFTER_MS = HEARTBEAT_MS + 20_000;
/** After a reboot, the kubelet reports the pod of frr-k8s as not ready for this long. */
const POD_START_MS = 10_000;

export class Fleet {
  readonly pools = new Map<string, Pool>();
  /** When FRR last started on each node, or the node last became a router. */
  readonly startedMs = new Map<string, number>();
  /** Until when each working node has looked dead to the watcher. */
  readonly silentUntilMs = new Map<string, number>();
  /** When a node last died or was deleted. */
  lostMs = -Infinity;
  readonly #state: Simulation;
  readonly #external: ExternalSystems;
  readonly #withoutPower = new Set<string>();
  /** The numbers below it are those of the usual nodes, and of other hosts in their subnet. */
  #lastNumber = 20;

  constructor(state: Simulation) {
    this.#state = state;
    this.#external = must(state.external, 'the systems around BGP');
  }

  /** The nodes whose FRR does not run. */
  get dead(): Set<string> {
    return this.#external.frr.dead;
  }

  nodesIn(pool: Pool): readonly string[] {
    return [...this.pools.keys()].filter((name) => this.pools.get(name) === pool);
  }

  create(name: string, pool: Pool): void {
    const healthy = { drained: false, broken: false, ready: 'True', beat: 1 } as const;
    const node = nodeIn(this.#state, name, { ...nodeTraits(this.#state.draw), ...healthy });
    const labelled = mergePatch(node, { metadata: { labels: { bgp_router: pool } } });
    this.pools.set(name, pool);
    if (pool === 'firewalled') this.#external.firewalled.add(name);
    this.#state.server.set(NODES, name, labelled as JsonObject);
  }

  /** Adds a node that has booted already, and returns its name. */
  add(zone: string, pool: Pool): string {
    const name = `n${++this.#lastNumber}`;
    if (zoneOf(name) !== zone) return this.add(zone, pool);
    this.#external.addMachine(name);
    this.create(name, pool);
    return name;
  }

  boot(zone: string, pool: Pool): string {
    const name = this.add(zone, pool);
    const ifaddr = metaOf(this.#state.server.get(NODES, name)).annotations[PRIMARY_IFADDR];
    this.#stop(name);
    this.patch(name, { metadata: { annotations: { [PRIMARY_IFADDR]: null } } });
    this.#report(name, false, false);
    this.#after(BOOT_MS, name, () => {
      this.patch(name, { metadata: { annotations: { [PRIMARY_IFADDR]: ifaddr } } });
      this.#start(name);
    });
    return name;
  }

  /** The last reports of a dead node stay, and say Established. */
  powerOff(name: string, notReadyAfterMs: number = NOT_READY_AFTER_MS): string {
    if (this.dead.has(name)) return '';
    this.lostMs = this.#state.scheduler.nowMs;
    this.#withoutPower.add(name);
    this.#stop(name);
    this.#after(notReadyAfterMs, name, () => {
      if (this.#withoutPower.has(name)) this.#report(name, false, false);
    });
    return name;
  }

  powerOn(name: string): string {
    if (!this.#withoutPower.delete(name)) return '';
    this.#report(name, true, false);
    this.#after(POD_START_MS, name, () => this.#start(name));
    return name;
  }

  reboot(name: string, downMs: number): string {
    this.#after(downMs, name, () => this.powerOn(name));
    return this.powerOff(name);
  }

  /** The node misses its probes. It stays Ready, and its sessions outlast that. */
  dropOut(name: string, ms: number): string {
    const { ports, scheduler } = this.#state;
    const outage = { from: scheduler.nowMs, to: scheduler.nowMs + ms };
    if (!ports.interrupt(name, [outage])) return '';
    this.#noteSilence(name, outage.to);
    return `${name} for ${ms} ms`;
  }

  /** A new firewall rule keeps the watcher from these nodes for good. */
  hide(names: readonly string[]): string {
    const { ports, scheduler } = this.#state;
    for (const name of names) {
      if (!ports.hidden.has(name)) this.#beat(name, scheduler.nowMs % HEARTBEAT_MS);
      ports.hidden.add(name);
      this.#noteSilence(name, scheduler.nowMs + HIDDEN_AFTER_MS);
    }
    return names.join();
  }

  /** Only the heartbeats of hidden nodes matter. */
  #beat(name: string, afterMs: number): void {
    this.#after(afterMs, name, () => {
      const lastHeartbeatTime = new Date(this.#state.scheduler.nowMs).toISOString();
      const conditions = [{ type: 'Ready', status: 'True', lastHeartbeatTime }];
      if (!this.dead.has(name)) this.patch(name, { status: { conditions } });
      this.#beat(name, HEARTBEAT_MS);
    });
  }

  #noteSilence(name: string, untilMs: number): void {
    this.silentUntilMs.set(name, Math.max(untilMs, this.silentUntilMs.get(name) ?? 0));
  }

  delete(name: string): string {
    this.lostMs = this.#state.scheduler.nowMs;
    for (const known of [this.pools, this.dead, this.#withoutPower]) known.delete(name);
    return remove(this.#state.server, NODES, name);
  }

  patch(name: string, patch: JsonObject, collection: string = NODES): void {
    const { server } = this.#state;
    server.set(collection, name, mergePatch(server.get(collection, name), patch) as JsonObject);
  }

  #stop(name: string): void {
    this.dead.add(name);
    this.#state.ports.setReachable(name, false);
    this.#external.stir();
  }

  #start(name: string): void {
    this.dead.delete(name);
    this.startedMs.set(name, this.#state.scheduler.nowMs);
    this.#state.ports.setReachable(name, true);
    this.#report(name, true, true);
  }

  #report(name: string, isReady: boolean, isPodReady: boolean): void {
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'Unknown' }];
    this.patch(name, { status: { conditions } });
    this.patch(podName(name), frrPod(name, isPodReady), FRR_PODS);
  }

  #after(ms: number, name: string, act: () => void): void {
    this.#state.scheduler.after(ms, undefined, name, () => {
      if (this.pools.has(name)) act();
    });
  }
}
