/** A cluster with a real API server: changes its objects and waits for the results. */
import assert from 'node:assert/strict';
import type { Api, ApiAnswer, ApiObject } from '../controlplane/api.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { MAX_WAIT_MS } from '../controlplane/wait.ts';
import {
  assignmentsOf,
  type EgressIP,
  egressIPObject,
  egressIPs,
  events,
  type KubeEvent,
  type Labels,
  nodeObject,
  type NodeOptions,
  nodes,
  readiness,
} from './objects.ts';
import { type KubeObject, untilChanged, Watched } from './watched.ts';

export class Cluster {
  readonly plane: ControlPlane;
  readonly api: Api;
  readonly egressIPs: Watched<EgressIP>;
  readonly nodes: Watched<KubeObject>;
  readonly events: Watched<KubeEvent>;
  #numbers = 0;

  constructor(plane: ControlPlane) {
    this.plane = plane;
    this.api = plane.api;
    this.egressIPs = new Watched(plane, egressIPs);
    this.nodes = new Watched(plane, nodes);
    this.events = new Watched(plane, events);
  }

  get #watches(): readonly Watched<KubeObject>[] {
    return [this.egressIPs, this.nodes, this.events];
  }

  async watch(): Promise<void> {
    await Promise.all(this.#watches.map((watched) => watched.start()));
  }

  unwatch(): void {
    for (const watched of this.#watches) watched.stop();
  }

  /** Removes every object; each test brings its own. */
  async clear(): Promise<void> {
    await this.api.delete(egressIPs);
    await this.api.delete(nodes);
    await this.until('no object is left', () => {
      return this.egressIPs.objects.size === 0 && this.nodes.objects.size === 0;
    });
  }

  /** Creates a node, by default Ready, and returns its number: see `nodeObject`. */
  async node(name: string, options: NodeOptions = {}): Promise<number> {
    this.#numbers = (this.#numbers % 250) + 1;
    await this.post(nodes, nodeObject(name, this.#numbers, options));
    return this.#numbers;
  }

  /** Creates nodes with the label `pool`. */
  async pool(pool: string, ...names: readonly string[]): Promise<void> {
    for (const name of names) await this.node(name, { labels: { pool } });
  }

  async egressIP(name: string, addresses: readonly string[], selector?: Labels): Promise<void> {
    const applied = await this.api.apply(egressIPObject(name, addresses, selector));
    await this.untilSeen(this.egressIPs, applied);
  }

  async post(collection: string, object: ApiObject): Promise<ApiAnswer['body']> {
    const { status, body } = await this.api.call('POST', collection, object);
    assert.equal(status, 201, body?.message);
    const watched = this.#watches.find(({ path }) => path === collection);
    if (watched !== undefined) await this.untilSeen(watched, body);
    return body;
  }

  /** Waits until the watch shows this write. Otherwise a wait can end on the state before it. */
  untilSeen(watched: Watched<KubeObject>, { metadata }: KubeObject): Promise<void> {
    const isSeen = (): boolean => !watched.isBehind(metadata.resourceVersion);
    return this.until(`the watch shows ${metadata.name}`, isSeen);
  }

  /** null removes a label. */
  async label(node: string, labels: Readonly<Record<string, string | null>>): Promise<void> {
    await this.api.patch(`${nodes}/${node}`, { metadata: { labels } });
  }

  async setReady(node: string, ready: boolean): Promise<void> {
    await this.api.patch(`${nodes}/${node}/status`, { status: readiness(ready) });
  }

  assignments(name: string): string {
    return assignmentsOf(this.egressIPs.objects.get(name));
  }

  nodeOf(name: string, address: string): string {
    const items = this.egressIPs.objects.get(name)?.status?.items ?? [];
    return items.find(({ egressIP }) => egressIP === address)?.node ?? '';
  }

  /** Waits until the status reads so: `10.0.1.1 on a, 10.0.1.2 on b`, or '' for empty. */
  async untilAssigned(name: string, wanted: string | RegExp): Promise<void> {
    await this.until(`the status of ${name} is ${wanted || 'empty'}`, () => {
      const assignments = this.assignments(name);
      return typeof wanted === 'string' ? assignments === wanted : wanted.test(assignments);
    });
  }

  /** The Events on objects of this name with this reason. */
  eventsOn(name: string, reason: string): KubeEvent[] {
    const all = [...this.events.objects.values()];
    return all.filter((event) => event.regarding.name === name && event.reason === reason);
  }

  async untilEvent(name: string, reason: string, note = /./): Promise<KubeEvent> {
    const find = (): KubeEvent | undefined =>
      this.eventsOn(name, reason).find((event) => note.test(event.note));
    await this.until(`an event ${reason} ${note} on ${name}`, () => find() !== undefined);
    const found = find();
    assert.ok(found);
    return found;
  }

  until(what: string, isSo: () => boolean, withinMs = MAX_WAIT_MS): Promise<void> {
    return untilChanged(this.#watches, what, isSo, { withinMs, snapshot: () => this.snapshot() });
  }

  /** What an error message shows of the cluster. */
  snapshot(): string {
    const all = [...this.egressIPs.objects.keys()].map(
      (name) => `\n${name}: ${this.assignments(name)}`,
    );
    const event = [...this.events.objects.values()].slice(-8);
    return [...all, ...event.map(({ reason, note }) => `\n${reason} ${note}`)].join('');
  }
}
