/** The service bgp in a simulated cluster, with the publisher, OVN-Kubernetes and FRR. */
import assert from 'node:assert/strict';
import type {
  BgpConfig,
  BgpRouting,
  ManagedKind,
  ManagedObject,
  UdnNamespace,
} from '../../../core/events/bgp.ts';
import type { Event, ServiceName, StoredEvent } from '../../../core/events/event.ts';
import type { Node } from '../../../core/events/fact.ts';
import { canonicalJson } from '../../../core/json.ts';
import { bgp } from '../../../services/bgp/service.ts';
import { Streams } from '../../../simulation/streams.ts';
import type { ObjectDecided, State } from '../../../services/bgp/state.ts';
import {
  CONFIG_FINALIZER,
  givenConfig,
  givenNamespace,
  givenNode,
  NOW_MS,
  ROUTING_FINALIZER,
  zones3,
} from './givens.ts';
import { allSessions, refusalOf, updateOvnk } from './ovnk.ts';
import { checkReason } from './operator-reasons.ts';

const allKinds = [
  ...['cudnbgpconfigs', 'cudnbgproutings', 'networks', 'frrconfigurations'],
  ...['clusteruserdefinednetworks', 'routeadvertisements', 'namespaces', 'frrpods'],
  'bgpsessionstates',
];

export class BgpSimulation {
  readonly service = bgp();
  state: State = this.service.initialState();
  nowMs = NOW_MS;
  /** All events, for a restart. */
  log: StoredEvent[] = [];
  readonly #streams = new Streams(() => this.nowMs);
  readonly objects = new Map<string, ManagedObject>();
  readonly configs = new Map<string, BgpConfig>();
  readonly routings = new Map<string, BgpRouting>();
  readonly nodes = new Map<string, Node>();
  readonly namespaces = new Map<string, UdnNamespace>();
  readonly readyPods = new Set<string>();
  /** Neighbours that do not answer. */
  readonly silentPeers = new Set<string>();
  readonly sessions = new Map<string, string>();
  /** What the webhook of frr-k8s denied: each denial is a bug. */
  readonly denied: string[] = [];
  /** The latest decision on each object. */
  readonly desired = new Map<string, ObjectDecided>();
  readonly written: string[] = [];
  /** The publisher writes nothing. */
  publisherStopped = false;
  /** OVN-Kubernetes neither copies nor reports. */
  ovnStopped = false;
  #uid = 0;
  #wakeMs = Number.POSITIVE_INFINITY;
  #wakes = 0;

  /** All kinds are served, the Network is there, and a node with FRR for each letter. */
  static withNodes(letters: string, unserved: readonly string[] = []): BgpSimulation {
    const simulation = new BgpSimulation();
    simulation.serve(unserved);
    for (const letter of letters) simulation.addNode(`worker-${letter}`, letter);
    return simulation;
  }

  /** As `withNodes`, with a CUDNBgpConfig that has the zones of these nodes and is Ready. */
  static ready(letters: string): BgpSimulation {
    const simulation = BgpSimulation.withNodes(letters);
    simulation.config(givenConfig({ zones: zones3.slice(0, letters.length) })).rest();
    return simulation;
  }

  serve(unserved: readonly string[] = []): this {
    for (const plural of allKinds)
      this.observe({ kind: 'KindObserved', plural, served: !unserved.includes(plural) });
    this.observe({ kind: 'Synced', kinds: ['nodes'], probing: 'off' });
    if (!unserved.includes('networks')) this.put('Network', 'cluster', { spec: '{}' });
    return this;
  }

  addNode(name: string, letter: string, ready = true): this {
    const node = givenNode(name, letter);
    this.nodes.set(name, node);
    this.observe({ kind: 'NodeObserved', node });
    this.pod(name, ready);
    return this;
  }

  /** As `kubectl label` does; undefined takes the label away. */
  label(name: string, key: string, value?: string): this {
    const known = this.nodes.get(name);
    assert.ok(known);
    const { [key]: _, ...others } = known.labels;
    const node = { ...known, labels: value === undefined ? others : { ...others, [key]: value } };
    this.nodes.set(name, node);
    this.observe({ kind: 'NodeObserved', node });
    return this;
  }

  removeNode(name: string): this {
    this.nodes.delete(name);
    this.observe({ kind: 'NodeDeleted', name, uid: `uid-${name}` });
    return this;
  }

  pod(node: string, ready: boolean): this {
    if (ready) this.readyPods.add(node);
    else this.readyPods.delete(node);
    const name = `frr-k8s-${node}`;
    this.observe({ kind: 'FrrPodObserved', pod: { name, uid: `uid-${name}`, node, ready } });
    return this;
  }

  namespace(name: string, network: string, more: { deleting?: boolean } = {}): this {
    this.observe({
      kind: 'NamespaceObserved',
      namespace: { ...givenNamespace(name, network), ...more },
    });
    return this;
  }

  config(config: BgpConfig): this {
    this.configs.set(config.name, config);
    this.observe({ kind: 'BgpConfigObserved', config });
    return this;
  }

  routing(routing: BgpRouting): this {
    this.routings.set(routing.name, routing);
    this.observe({ kind: 'BgpRoutingObserved', routing });
    return this;
  }

  /** As `kubectl delete` does: without a finalizer it is gone at once. */
  deleteRouting(name: string): this {
    const routing = this.routings.get(name);
    assert.ok(routing);
    if (routing.finalizers.length > 0) this.routing({ ...routing, deleting: true });
    else this.dropRouting(name);
    return this;
  }

  dropRouting(name: string): this {
    const uid = this.routings.get(name)?.uid ?? '';
    this.routings.delete(name);
    this.observe({ kind: 'BgpRoutingDeleted', name, uid });
    return this;
  }

  deleteConfig(): this {
    const config = this.configs.get('cluster');
    assert.ok(config);
    this.config({ ...config, deleting: true });
    return this;
  }

  put(object: ManagedKind, name: string, more: Partial<ManagedObject>): ManagedObject {
    const known = this.objects.get(`${object}/${name}`);
    const seen: ManagedObject = {
      object,
      name,
      uid: known?.uid ?? `uid-${++this.#uid}`,
      generation: 1,
      labels: {},
      annotations: {},
      finalizers: [],
      deleting: false,
      spec: '{}',
      conditions: [],
      ...known,
      ...more,
    };
    this.objects.set(`${object}/${name}`, seen);
    this.observe({ kind: 'ObjectObserved', observed: seen });
    return seen;
  }

  remove(object: ManagedKind, name: string): this {
    const known = this.objects.get(`${object}/${name}`);
    if (known === undefined) return this;
    this.objects.delete(`${object}/${name}`);
    this.observe({ kind: 'ObjectDeleted', object, name, uid: known.uid });
    return this;
  }

  object(object: ManagedKind, name: string): ManagedObject | undefined {
    return this.objects.get(`${object}/${name}`);
  }

  spec(object: ManagedKind, name: string): unknown {
    return JSON.parse(this.object(object, name)?.spec ?? 'null');
  }

  names(object: ManagedKind): string[] {
    const all = [...this.objects.values()].filter((one) => one.object === object);
    const own = all.filter(({ name }) => !name.startsWith('ovnk-generated-'));
    return own.map(({ name }) => name).toSorted();
  }

  /** The watcher writes an event. */
  observe(event: Event): this {
    if (event.kind === 'NamespaceObserved')
      this.namespaces.set(event.namespace.name, event.namespace);
    if (event.kind === 'NamespaceDeleted') this.namespaces.delete(event.name);
    this.#deliver('watcher', event);
    return this;
  }

  /** aws-sync writes an event. */
  observeAws(event: Event): this {
    this.#deliver('aws-sync', event);
    return this;
  }

  #deliver(stream: ServiceName, event: Event, summary = ''): void {
    const stored = this.#streams.add(stream, event, { summary });
    this.log.push(stored);
    this.service.apply(this.state, stored);
  }

  /** Lets the service decide until it has nothing to add; returns how many events it wrote. */
  decide(): number {
    const written = this.#decide();
    this.state.dirty = true;
    assert.equal(this.#decide(), 0, 'its own events lead to no further ones');
    return written;
  }

  #decide(): number {
    let written = 0;
    for (let cycles = 0; ; cycles++) {
      assert.ok(cycles < 1_000, 'bgp stops deciding');
      const { events, more, wakeAtMs } = this.service.decide(this.state);
      for (const { event, summary } of events) {
        if ('conditions' in event) event.conditions.forEach(checkReason);
        this.#deliver('bgp', event, summary);
        if (event.kind === 'ObjectDecided')
          this.desired.set(`${event.object}/${event.name}`, event);
      }
      written += events.length;
      this.#wakeMs = wakeAtMs;
      if (!more && events.length === 0) return written;
    }
  }

  /** Runs until nothing changes; returns how many events bgp wrote. */
  rest(): number {
    for (let round = 0, all = 0; ; round++) {
      assert.ok(round < 100, 'the cluster comes to rest');
      const written = this.decide();
      all += written;
      if (!this.react() && written === 0) return all;
    }
  }

  /** Time passes; bgp is woken when it asked for it. */
  pass(ms: number): this {
    const endMs = this.nowMs + ms;
    while (this.#wakeMs <= endMs) {
      const atMs = this.#wakeMs;
      // Half of the timers fire a millisecond early.
      this.nowMs = Math.max(this.nowMs, atMs - (this.#wakes++ % 2));
      this.service.advanceTime(this.state, this.nowMs);
      this.rest();
    }
    this.nowMs = endMs;
    return this;
  }

  /** The rest of the cluster reacts once; returns whether anything changed. */
  react(): boolean {
    const before = this.log.length;
    if (!this.publisherStopped) for (const decided of this.desired.values()) this.#write(decided);
    this.#carryFinalizers();
    if (!this.ovnStopped) updateOvnk(this);
    this.#frr();
    return this.log.length > before;
  }

  /** As the publisher does: it changes no object with another uid. */
  #write(decided: ObjectDecided): void {
    const { object, name, uid, desired, labels, removedLabels } = decided;
    const seen = this.object(object, name);
    // A Network is patched, not replaced.
    const spec =
      object === 'Network' && desired === 'present'
        ? canonicalJson({ ...JSON.parse(seen?.spec ?? '{}'), ...JSON.parse(decided.spec) })
        : decided.spec;
    if (desired === 'unmanaged' || (seen !== undefined && seen.uid !== uid)) return;
    if (desired === 'absent') {
      if (seen === undefined) return;
      if (seen.finalizers.length === 0) this.remove(object, name);
      else if (!seen.deleting) this.put(object, name, { deleting: true });
      return;
    }
    if (seen?.deleting === true) return;
    const kept = Object.entries(seen?.labels ?? {}).filter(([key]) => !removedLabels.includes(key));
    const next = { ...Object.fromEntries(kept), ...labels };
    if (seen?.spec === spec && canonicalJson(seen.labels) === canonicalJson(next)) return;
    const denial = object === 'FRRConfiguration' ? refusalOf(this, name, spec) : undefined;
    if (denial !== undefined) {
      this.denied.push(`${name}: ${denial}`);
      return;
    }
    this.written.push(`${seen === undefined ? 'create' : 'update'} ${name}`);
    const edited = seen !== undefined && seen.spec !== spec;
    const generation = (seen?.generation ?? 1) + Number(edited);
    this.put(object, name, { labels: next, spec, generation });
  }

  #carryFinalizers(): void {
    for (const decided of this.state.routingsDecided.values()) {
      const routing = this.routings.get(decided.name);
      if (routing?.uid !== decided.uid) continue;
      const has = routing.finalizers.length > 0;
      if (routing.deleting && !decided.finalizer) this.dropRouting(routing.name);
      else if (has !== decided.finalizer && !routing.deleting)
        this.routing({ ...routing, finalizers: decided.finalizer ? [ROUTING_FINALIZER] : [] });
    }
    const config = this.configs.get('cluster');
    const decided = this.state.configsDecided.get('cluster');
    if (config === undefined || decided?.uid !== config.uid) return;
    if (!config.deleting && config.finalizers.length === 0 && decided.finalizer)
      this.config({ ...config, finalizers: [CONFIG_FINALIZER] });
    if (!config.deleting || decided.finalizer) return;
    this.configs.delete('cluster');
    this.observe({ kind: 'BgpConfigDeleted', name: 'cluster', uid: config.uid });
  }

  #frr(): void {
    const expected = new Map<string, string>();
    for (const { node, peer } of allSessions(this))
      expected.set(`${node}-${peer}`, this.silentPeers.has(peer) ? 'Active' : 'Established');
    for (const [name, bgpStatus] of expected) {
      const node = name.slice(0, name.lastIndexOf('-'));
      // A dead FRR reports nothing.
      if (this.sessions.get(name) === bgpStatus || !this.readyPods.has(node)) continue;
      this.sessions.set(name, bgpStatus);
      const peer = name.slice(node.length + 1);
      const session = { name: `${node}-${peer.replaceAll('.', '-')}`, uid: `uid-${name}`, node };
      this.observe({
        kind: 'SessionObserved',
        session: { ...session, peer, vrf: '', bgpStatus, bfdStatus: '' },
      });
    }
    for (const name of [...this.sessions.keys()].filter((one) => !expected.has(one))) {
      this.sessions.delete(name);
      this.observe({ kind: 'SessionDeleted', name: name.replaceAll('.', '-'), uid: `uid-${name}` });
    }
  }

  /** Restarts bgp, which reads the log again. */
  restart(): this {
    this.state = this.service.initialState();
    for (const stored of this.log) this.service.apply(this.state, stored);
    return this;
  }

  configState() {
    const decided = this.state.configsDecided.get('cluster');
    assert.ok(decided, 'the config is decided on');
    return decided;
  }

  routingState(name = 'prod') {
    const decided = this.state.routingsDecided.get(name);
    assert.ok(decided, `${name} is decided on`);
    return decided;
  }

  /** `True Applied`: status and reason of a condition of the config, or of a routing. */
  condition(type: string, routing?: string): string {
    const { conditions } = routing === undefined ? this.configState() : this.routingState(routing);
    const found = conditions.find((one) => one.type === type);
    return found === undefined ? '' : `${found.status} ${found.reason}`;
  }

  message(type: string, routing?: string): string {
    const { conditions } = routing === undefined ? this.configState() : this.routingState(routing);
    return conditions.find((one) => one.type === type)?.message ?? '';
  }
}
