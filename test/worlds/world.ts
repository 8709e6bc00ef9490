/** Sluice as it ships in a simulated cluster, and what a test does and reads there. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import {
  DRAIN,
  EGRESS_ASSIGNABLE,
  EGRESSIP_MARK,
  HOST_CIDRS,
  type Labels,
} from '../../core/annotations.ts';
import { serviceNames, type StoredEvent } from '../../core/events/event.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS, EVENTS, isDryRun, NAMESPACES, NODES } from '../../core/kinds.ts';
import type { KubeAnswer, KubeRequest } from '../../core/ports.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import { egressIPObject, nodeObject, type NodeOptions } from '../../dev/cluster/objects.ts';
import { itemsIn } from '../../dev/emulators/built-in/memory.ts';
import { SimulatedBuiltIn } from '../../dev/emulators/built-in/simulated.ts';
import { Vacancy } from '../../runtime/vacancy.ts';
import { withHeadroom } from '../../services/assigner/headroom/metrics.ts';
import { assigner } from '../../services/assigner/service.ts';
import { publisherPerform, publisherSources } from '../../services/publisher/adapter.ts';
import { withWayLog } from '../../services/publisher/adapters/way-log.ts';
import { publisher } from '../../services/publisher/service.ts';
import type { EvidenceSettings } from '../../services/publisher/state/standing.ts';
import type { State } from '../../services/publisher/targets/kinds.ts';
import { unwatchedTimes, watcherPerform, watcherSources } from '../../services/watcher/adapter.ts';
import { watcher } from '../../services/watcher/service.ts';
import { type Settings, simulated, usualSettings } from '../../simulation/services.ts';
import {
  type SimulatedService,
  Simulation,
  type SimulationOptions,
} from '../../simulation/simulation.ts';

export const labelled: Labels = { [EGRESS_ASSIGNABLE]: '' };

export interface WorldOptions extends Pick<SimulationOptions, 'cloud' | 'startMs'> {
  readonly way?: Way | undefined;
  /** What differs from the defaults of production. */
  readonly settings?: Partial<Settings>;
  /** Without it, the publisher takes for granted that the cluster has what its way needs. */
  readonly evidence?: EvidenceSettings;
  readonly restoresAlways?: boolean;
  /** These run instead of watcher, assigner and publisher. */
  readonly services?: readonly SimulatedService[];
}

/** The process of the publisher, which outlives a restart of its service. */
interface Process extends Pick<WorldOptions, 'evidence' | 'restoresAlways'> {
  egressNodes?: Settings['egressNodes'];
  way: Way;
  state?: State;
  perform?: ReturnType<typeof publisherPerform> | undefined;
  readonly warnings: string[];
}

/** The state of the running assigner. It has a headroom only if a test gives it one. */
interface Assigning {
  state?: ReturnType<ReturnType<typeof withHeadroom>['initialState']>;
}

function assignerWithState({ excluded }: Settings, assigning: Assigning): SimulatedService['run'] {
  const service = withHeadroom(assigner({ excluded }));
  const initialState = () => (assigning.state = service.initialState());
  return simulated({ ...service, initialState }, () => ({})).run;
}

function componentsOf(
  settings: Settings,
  process: Process,
  assigning: Assigning,
): readonly SimulatedService[] {
  const logger = { info: () => {}, warn: (line: string) => void process.warnings.push(line) };
  const run: SimulatedService['run'] = (parts, signal) => {
    const service = withWayLog(publisher({ ...process, areClaimsOff: !settings.claims }), logger);
    const initialState = (): State => (process.state = service.initialState());
    return simulated({ ...service, initialState }, ({ cluster, clock }) => ({
      sources: publisherSources(cluster, clock, randomUUID),
      perform: (process.perform ??= publisherPerform(cluster, clock)),
    })).run(parts, signal);
  };
  return [
    { name: 'watcher', run: watcherWithVacancies(settings) },
    { name: 'assigner', run: assignerWithState(settings, assigning) },
    { name: 'publisher', run },
  ];
}

/** The end of a run stands for the last renewal of the lease. */
function watcherWithVacancies(settings: Settings): SimulatedService['run'] {
  let endedMs = Infinity;
  return async (parts, signal) => {
    const vacancy = new Vacancy();
    vacancy.notePause(endedMs, parts.clock.nowMs());
    const service = simulated(watcher(settings), ({ cluster, clock, prober }) => ({
      sources: (within) => [
        unwatchedTimes(vacancy.beginnings(within)),
        ...watcherSources(cluster, clock, settings)(within),
      ],
      perform: watcherPerform(prober, cluster),
    }));
    await service.run(parts, signal).finally(() => (endedMs = parts.clock.nowMs()));
  };
}

export class World extends Simulation {
  /** The stand-in for the built-in controller. It runs only if it is started. */
  readonly builtIn: SimulatedBuiltIn;
  /** The watcher and the publisher read them at their start. */
  readonly settings: { claims?: boolean | undefined; egressNodes?: Settings['egressNodes'] };
  readonly publisher: Process;
  readonly assigner: Assigning;
  /** Answers to reads of these paths, in place of those of the cluster. */
  readonly answers = new Map<string, KubeAnswer>();
  readonly #stored: StoredEvent[] = [];
  #numbers = 0;

  /** Nothing runs before `start`. */
  constructor(options: WorldOptions = {}) {
    const { way = wayOf('ask'), cloud, evidence, restoresAlways = true } = options;
    const settings = { ...usualSettings, beside: way.beside, ...options.settings };
    const process: Process = { way, restoresAlways, warnings: [], ...(evidence && { evidence }) };
    process.egressNodes = settings.egressNodes;
    const assigning: Assigning = {};
    const services = componentsOf(settings, process, assigning);
    super({ services, ...options, claims: settings.claims });
    this.assigner = assigning;
    this.builtIn = new SimulatedBuiltIn(this, { cloud: cloud !== undefined });
    this.settings = settings;
    this.publisher = process;
    this.log.onStored = (stored) => void this.#stored.push(stored);
    this.cluster.fault = ({ method, path }) =>
      method === 'GET' ? this.answers.get(path) : undefined;
  }

  /** Starts a new process of the publisher, and the other services if they do not run. */
  async startAnew(way: Way = this.publisher.way): Promise<void> {
    await this.stop(['publisher']);
    Object.assign(this.publisher, { way, perform: undefined });
    this.start();
  }

  override async end(): Promise<void> {
    await this.builtIn.stop();
    await super.end();
  }

  node(name: string, options: NodeOptions = { labels: labelled }): void {
    this.cluster.set(NODES, name, { ...nodeObject(name, ++this.#numbers, options) });
  }

  egressIP(name: string, addresses: readonly string[], more: object = {}): void {
    this.cluster.set(EGRESSIPS, name, { ...egressIPObject(name, addresses), ...more });
  }

  /** An EgressIP that has these nodes for 10.0.1.N, 10.0.1.N+1, and so on. */
  placed(name: string, first: number, ...nodes: readonly string[]): void {
    const items = nodes.map((node, index) => ({ node, egressIP: `10.0.1.${first + index}` }));
    const addresses = items.map(({ egressIP }) => egressIP);
    this.egressIP(name, addresses, { status: { items } });
  }

  namespace(name: string, labels: Labels = { 'kubernetes.io/metadata.name': name }): void {
    this.cluster.set(NAMESPACES, name, { metadata: { name, labels } });
  }

  create(path: string, body: object): void {
    const request = { method: 'POST', path, contentType: 'application/json', body } as const;
    assert.equal(this.cluster.action(request).message, '');
  }

  patch(path: string, body: object): void {
    const contentType = 'application/merge-patch+json';
    const { message } = this.cluster.action({ method: 'PATCH', path, contentType, body });
    assert.equal(message, '');
  }

  /** A node without the label joins, and `ovnkube-node` has not annotated it yet. */
  joining(name: string): void {
    this.node(name, {});
    this.patch(`${NODES}/${name}`, { metadata: { annotations: { [HOST_CIDRS]: null } } });
  }

  delete(path: string): void {
    this.cluster.action({ method: 'DELETE', path, contentType: '', body: undefined });
  }

  /** Sets or removes `egress-assignable`. */
  label(node: string, isLabelled: boolean): void {
    const labels = { [EGRESS_ASSIGNABLE]: isLabelled ? '' : null };
    this.patch(`${NODES}/${node}`, { metadata: { labels } });
  }

  drain(node: string, isDrained = true): void {
    const annotations = { [DRAIN]: isDrained ? 'true' : null };
    this.patch(`${NODES}/${node}`, { metadata: { annotations } });
  }

  get nowMs(): number {
    return this.clock.nowMs();
  }

  /** The events that are on the log, in the order in which they were stored. */
  get events(): readonly StoredEvent[] {
    const kept = new Set(serviceNames.flatMap((name) => this.log.events(name)));
    return this.#stored.filter((stored) => kept.has(stored));
  }

  /** The nodes in the status: `a b`. */
  nodesOf(name: string): string {
    const egressIP = this.cluster.get(EGRESSIPS, name);
    assert.ok(egressIP);
    const nodes = itemsIn(egressIP).map(({ node }) => node);
    return nodes.sort().join(' ');
  }

  annotationsOf(name: string): unknown {
    return property(this.cluster.get(EGRESSIPS, name), 'metadata', 'annotations');
  }

  markOf(name: string): unknown {
    return property(this.annotationsOf(name), EGRESSIP_MARK);
  }

  /** The writes of Sluice below this path, after its first `from` requests. */
  writesTo(path: string, from = 0): readonly KubeRequest[] {
    const requests = this.cluster.requests.slice(from).map(({ request }) => request);
    const writes = requests.filter((request) => request.method !== 'GET' && !isDryRun(request));
    return writes.filter((request) => request.path.startsWith(path));
  }

  /** What Sluice has written, but for Kubernetes Events: `nodes/a`. */
  get writes(): readonly string[] {
    return this.writesTo('/')
      .filter(({ path }) => !path.startsWith(EVENTS))
      .map(({ path }) => path.replace(/^.*\/(\w+\/[^/?]+).*$/, '$1'));
  }

  /** The writes of Sluice during the work and the time after it, without Kubernetes Events. */
  async writesOf(work: () => unknown, ms = 60_000): Promise<readonly KubeRequest[]> {
    const { length } = this.cluster.requests;
    await work();
    await this.advance(ms);
    return this.writesTo('/', length).filter(({ path }) => !path.includes('/events'));
  }

  /** The requests of the built-in controller while the time passes, without those for its Lease. */
  async requestsWithin(ms: number): Promise<readonly KubeRequest[]> {
    const from = this.builtIn.requests.length;
    await this.advance(ms);
    const requests = this.builtIn.requests.slice(from).map(({ request }) => request);
    return requests.filter(({ path }) => !path.includes('/leases'));
  }
}
