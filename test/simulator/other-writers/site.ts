/** All components in virtual time, beside policies and controllers that change their writes. */
import { DRAIN, EGRESS_ASSIGNABLE } from '../../../core/annotations.ts';
import { serviceNames } from '../../../core/events/event.ts';
import { type JsonObject, listOf, property, textOf } from '../../../core/json.ts';
import { CLAIMS, EGRESSIPS, NAMESPACES, NODES, RANGES } from '../../../core/kinds.ts';
import type { Collection, KubeObject, KubeRequest } from '../../../core/ports.ts';
import { claimCollections } from '../../../simulation/kinds.ts';
import { mergePatch } from '../../../simulation/patch.ts';
import { ask } from '../../cli/direct/ask.ts';
import { logOf } from '../../cli/stage.ts';
import { playGlobals } from '../globals.ts';
import { FIRST_ROLLOUT_SEED, planOf, type Shape } from '../plan.ts';
import { Simulation } from '../simulation.ts';
import { nodeIn } from '../workload.ts';

const NODE_NAMES = ['n1', 'n2', 'n3', 'n4'];

const shapes = {
  takeover: {},
  assist: { beside: 'assist' },
  pools: { beside: 'pools' },
  cloud: { cloud: true, movesInPlace: true },
  claims: { claims: true },
  routed: { routing: 'named', routers: ['n1', 'n4', 'n2', 'n5'] },
} as const satisfies Record<string, Partial<Shape>>;

export type Setup = keyof typeof shapes;

const OTHER = 'other';
const MINUTE_MS = 60_000;

/** Changes a copy of an object in place. */
// oxlint-disable-next-line no-explicit-any -- objects of any kind are edited here, by tests
export type Edit = (object: any) => void;

export interface Problem {
  readonly reason: string;
  readonly object: string;
  readonly cause: string;
}

export class Site {
  readonly simulation: Simulation;
  /** By the path of an object, the times of the publisher's calls. */
  readonly #calls = new Map<string, number[]>();

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    const { server, scheduler } = simulation;
    const serve = server.serve.bind(server);
    server.serve = (request, by) => {
      if (by.startsWith('publisher'))
        this.#calls.getOrInsert(objectOf(request), []).push(scheduler.nowMs);
      return serve(request, by);
    };
  }

  run(ms: number): Promise<void> {
    return this.simulation.run(ms);
  }

  list(collection: Collection): readonly KubeObject[] {
    return this.simulation.server.list(collection);
  }

  edit(collection: Collection, name: string, edit: Edit): void {
    const { server } = this.simulation;
    const object = server.get(collection, name);
    if (object !== undefined) server.set(collection, name, edited(object, edit), OTHER);
  }

  patch(collection: Collection, name: string, patch: object): void {
    this.edit(collection, name, (object) => Object.assign(object, mergePatch(object, patch)));
  }

  /** The policy changes each write to the collection, from now on. */
  addPolicy(collection: Collection, edit: Edit): void {
    this.simulation.server.mutate((to, next) => (to === collection ? edited(next, edit) : next));
  }

  removePolicy(): void {
    this.simulation.server.mutate((_, next) => next);
  }

  /** The controller acts so long after another client has changed the collection. */
  addController(collection: Collection, afterMs: number, act: () => void): void {
    const { server, scheduler } = this.simulation;
    const { onChange } = server;
    let isDue = false;
    server.onChange = (change) => {
      onChange(change);
      if (change.collection !== collection || change.by === OTHER || isDue) return;
      isDue = true;
      scheduler.after(afterMs, undefined, OTHER, () => {
        isDue = false;
        act();
      });
    };
  }

  drain(node: string, isDrained = true): void {
    this.patch(NODES, node, { metadata: { annotations: { [DRAIN]: isDrained ? 'true' : null } } });
  }

  egressIPOn(node: string): KubeObject | undefined {
    return this.list(EGRESSIPS).find((one) => nodeOf(one) === node);
  }

  /** Lets the node die. Returns how long one of its addresses took to reach another node. */
  async failoverMs(node: string): Promise<number> {
    const { server, scheduler, ports } = this.simulation;
    const name = this.egressIPOn(node)?.metadata.name;
    if (name === undefined) throw new Error(`${node} has no address`);
    const beganMs = scheduler.nowMs;
    ports.setReachable(node, false);
    while (['', node].includes(nodeOf(server.get(EGRESSIPS, name)))) {
      if (scheduler.nowMs - beganMs > MINUTE_MS) return Infinity;
      await this.run(50);
    }
    return scheduler.nowMs - beganMs;
  }

  /** The object with the most calls of the publisher within any minute. */
  get busiest(): { readonly path: string; readonly calls: number } {
    const all = [...this.#calls].map(([path, times]) => ({ path, calls: mostAMinute(times) }));
    return all.reduce((most, one) => (one.calls > most.calls ? one : most));
  }

  /** What `sluice status` lists. */
  async problems(): Promise<readonly Problem[]> {
    const { log, scheduler } = this.simulation;
    const events = serviceNames.flatMap((name) => log.latest(name));
    const given = { log: logOf(events), nowMs: Math.round(scheduler.nowMs) };
    return JSON.parse((await ask(['status', '-o', 'json'], given)).out).problems;
  }
}

const nodeOf = (egressIP: unknown): string =>
  textOf(property(listOf(property(egressIP, 'status', 'items'))[0], 'node'));

function edited(object: JsonObject, edit: Edit): JsonObject {
  const copy = structuredClone(object);
  edit(copy);
  return copy;
}

function objectOf({ method, path, body }: KubeRequest): string {
  const plain = path.replace(/(\/status)?(\?.*)?$/, '');
  return method === 'POST' ? `${plain}/${textOf(property(body, 'metadata', 'name'))}` : plain;
}

function mostAMinute(times: readonly number[]): number {
  let first = 0;
  let most = 0;
  for (const [last, atMs] of times.entries()) {
    while (atMs - (times[first] ?? atMs) >= MINUTE_MS) first++;
    most = Math.max(most, last - first + 1);
  }
  return most;
}

/** Four egress nodes with one EgressIP each, at rest. */
export async function openSite(setup: Setup, more: Partial<Shape> = {}): Promise<Site> {
  playGlobals();
  const shape: Shape = {
    cloud: false,
    movesInPlace: false,
    statusSubresource: false,
    probing: 'grpc',
    nodes: 4,
    egressIPs: 0,
    pageSize: 500,
    routing: 'none',
    waits: {},
    ...shapes[setup],
    ...more,
  };
  const plan = { ...planOf(FIRST_ROLLOUT_SEED + 3), shape, steps: [], shares: [], chaosMs: 1 };
  const site = new Site(new Simulation(plan, [], () => undefined));
  const nodes = shape.routers ?? NODE_NAMES;
  site.simulation.open(() => fill(site, nodes));
  await site.run(15_000);
  for (const index of nodes.keys()) {
    const name = `e${index + 1}`;
    const namespaceSelector = { matchLabels: { team: name } };
    const spec = { egressIPs: [`10.0.0.${201 + index}`], namespaceSelector };
    site.simulation.server.set(EGRESSIPS, name, { spec });
  }
  await site.run(shape.routers === undefined ? 15_000 : 135_000);
  return site;
}

function fill(site: Site, nodes: readonly string[]): void {
  const { simulation } = site;
  const { server, administrator, shape } = simulation;
  const traits = {
    zone: 'red',
    assignable: true,
    secondary: false,
    capacity: 10,
    drained: false,
    broken: false,
    ready: 'True',
    beat: 1,
  } as const;
  if (administrator !== undefined) administrator.fill();
  else for (const name of nodes) server.set(NODES, name, nodeIn(simulation, name, traits));
  for (const name of nodes) {
    site.patch(NODES, name, { metadata: { labels: { [EGRESS_ASSIGNABLE]: '' } } });
    site.drain(name, false);
  }
  if (!shape.claims) return;
  for (const one of claimCollections) server.setServed(one, true);
  const groups = [{ name: 'main', addresses: ['10.0.0.100-10.0.0.140'] }];
  server.set(RANGES, 'dmz', { spec: { groups, namespaceSelector: {} } });
  server.set(NAMESPACES, 'shop', {
    metadata: { labels: { 'kubernetes.io/metadata.name': 'shop' } },
  });
  server.set(CLAIMS, 'shop/web', { spec: { range: 'dmz' } });
}
