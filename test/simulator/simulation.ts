/** One simulation: servers, processes, faults and checks. */
import { isCloud } from '../../core/cloud-private-ip.ts';
import { INFRASTRUCTURES, isDryRun } from '../../core/kinds.ts';
import type {
  Clock,
  Collection,
  EventBatch,
  KubeAnswer,
  KubeRequest,
  WatchEvent,
} from '../../core/ports.ts';
import { CloudController } from '../../simulation/cloud-controller.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';
import { isRead } from '../../dev/emulators/aws/access.ts';
import type { Answer } from '../../dev/emulators/aws/serve.ts';
import type { Session } from '../../dev/emulators/frrk8s/rules.ts';
import { clusterOf } from './api-port.ts';
import { ApiServer, type Change } from './api-server.ts';
import { BuiltIn } from './built-in.ts';
import type { Checker } from './checker.ts';
import { type Draw, draw } from './draw.ts';
import { strike } from './fault-effects.ts';
import { Faults } from './faults.ts';
import { type Append, LogServer } from './log-server.ts';
import { Network } from './network.ts';
import { Maintenance } from './maintenance.ts';
import { nodeNames } from './objects.ts';
import { endPausedTakeover, hasFewNodes } from './partitions.ts';
import { hasPartitions, hasWebhook, type Plan, type Step } from './plan.ts';
import { PoolsAdmission } from './pools-admission.ts';
import { Ports } from './probe-port.ts';
import { Process, Processes } from './processes.ts';
import { Administrator } from './rollouts/administrator.ts';
import { isRolloutStep } from './rollouts/steps.ts';
import { type Wire, wireOf } from './routing/aws-port.ts';
import { ExternalSystems } from './routing/systems.ts';
import { actRouting, isRoutingDeed, settleRouting } from './routing/workload.ts';
import { Scheduler } from './scheduler.ts';
import { RECORD } from './services.ts';
import { Tenants } from './tenants.ts';
import { isTwinFault } from './twins/faults.ts';
import { beginReturns } from './ways.ts';
import { act, isDeed, settle } from './workload.ts';

export const BEGINNING_MS = Date.UTC(2026, 0, 5, 10, 0, 0);

/** Where the publisher keeps how far the log had come; the chart makes it. */
const [NAMESPACE = '', RECORD_NAME = ''] = RECORD.split('/');
export const RECORDS = `/api/v1/namespaces/${NAMESPACE}/configmaps`;

export interface Failure {
  readonly checker: string;
  readonly sentence: string;
  readonly atMs: number;
}

/** A write that a service made, and when. */
export interface Wrote {
  readonly atMs: number;
  readonly by: string;
  readonly what: string;
}

export class Simulation {
  readonly plan: Plan;
  readonly scheduler: Scheduler;
  readonly draw: Draw;
  readonly faults: Faults;
  readonly network: Network;
  readonly server: ApiServer;
  readonly log: LogServer;
  readonly ports: Ports = new Ports(() => hasFewNodes(this));
  readonly cloud: SimulatedCloud;
  /** What surrounds the services where they route by BGP. */
  readonly external: ExternalSystems | undefined;
  readonly processes: Processes;
  readonly tenants: Tenants | undefined;
  readonly administrator: Administrator | undefined;
  /** Names and addresses that another writer changed, and when. */
  readonly meddled = new Map<string, number>();
  /** Writes of the services, to the cluster and to the log. */
  readonly writes: Wrote[] = [];
  readonly #checkers: readonly Checker[];
  readonly #print: (line: string) => void;
  failure: Failure | undefined;
  builtIn: BuiltIn | undefined;

  constructor(plan: Plan, checkers: readonly Checker[], print: (line: string) => void) {
    this.plan = plan;
    this.#checkers = checkers;
    this.#print = print;
    this.draw = draw(plan.seed, 'world');
    this.scheduler = new Scheduler(draw(plan.seed, 'order'), BEGINNING_MS);
    this.faults = new Faults(plan.seed, plan.shares);
    this.network = new Network(draw(plan.seed, 'latency'), this.faults);
    const clock: Clock = {
      nowMs: () => this.scheduler.nowMs,
      sleep: never,
      yieldToEventLoop: never,
    };
    const { cloud, statusSubresource, movesInPlace, pageSize } = plan.shape;
    this.server = new ApiServer(clock, cloud, statusSubresource);
    this.log = new LogServer(this.scheduler);
    this.cloud = new SimulatedCloud({ canMove: movesInPlace, retryMs: 500 });
    const { server, faults, network } = this;
    if (plan.shape.routing !== 'none') {
      const random = draw(plan.seed, 'field');
      this.external = new ExternalSystems(server, this.scheduler, random, plan.seed, plan.shape);
      this.external.onSessions = (before) => this.#sessionsChanged(before);
    }
    this.processes = new Processes(this, {
      server,
      faults,
      network,
      pageSize,
      watchLife: watchLifeOf(plan),
      onServed: (by, request, answer, sentMs) => this.#served(by, request, answer, sentMs),
      onSeen: (by, collection, events) => this.#seen(by, collection, events),
      onWatch: (by, collection, version) => {
        for (const { onWatch } of this.#checkers) onWatch?.(this, by, collection, version);
      },
    });
    if (plan.shape.claims) this.tenants = new Tenants(this);
    if (plan.shape.routers) this.administrator = new Administrator(this);
    server.onChange = (change) => this.#changed(change);
    this.log.onAppend = (append) => this.#appended(append);
    this.log.onNews = (service) => this.processes.news(service);
  }

  /** One line of what happens; part of the trace. */
  note(who: string, what: string): void {
    const at = ((this.scheduler.nowMs - BEGINNING_MS) / 1_000).toFixed(3);
    this.scheduler.trace(`${who} ${what}`);
    this.#print(`${at.padStart(9)} ${who.padEnd(12)} ${what}`);
  }

  fail(checker: string, sentence: string): void {
    if (this.failure !== undefined) return;
    this.note('JUDGE', `${checker}: ${sentence}`);
    this.failure = { checker, sentence, atMs: this.scheduler.nowMs };
  }

  /** Something that has to happen in some seeds, or they test less than they seem to. */
  sometimes(what: string): void {
    this.faults.count(`sometimes ${what}`);
  }

  /** Creates the cluster of the plan and starts the services. */
  begin(): void {
    this.open(() => {
      if (this.tenants !== undefined) return this.tenants.fill();
      if (this.administrator !== undefined) return this.administrator.fill();
      settle(this, draw(this.plan.seed, 'beginning'));
      settleRouting(this, draw(this.plan.seed, 'routing beginning'));
    });
    for (const name of nodeNames.filter(() => this.draw.chance(0.1))) {
      this.ports.setReachable(name, false);
      this.ports.neverHeard.add(name);
    }
    if (this.plan.shape.drains !== undefined) new Maintenance(this).begin();
    for (const [index, step] of this.plan.steps.entries())
      this.scheduler.after(step.afterMs, undefined, `step ${index}`, () => this.#step(index));
  }

  /** Creates the initial cluster and its surroundings. */
  prepare(fill: () => void): void {
    this.server.setServed(RECORDS, true);
    this.server.set(RECORDS, RECORD_NAME, { data: {} });
    if (this.plan.shape.cloud) this.#beginCloud();
    this.external?.begin(this.plan.shape.routing);
    fill();
  }

  /** Starts the cloud and the services in the initial cluster. */
  open(fill: () => void): void {
    if (this.plan.shape.beside === 'pools')
      this.server.pools = new PoolsAdmission(hasWebhook(this.plan.seed), this.sometimes.bind(this));
    this.prepare(fill);
    if (this.plan.shape.looks) beginReturns(this);
    if (this.plan.shape.beside !== undefined) this.builtIn = new BuiltIn(this);
    this.builtIn?.begin();
    this.processes.start();
  }

  #step(index: number): void {
    const step = this.plan.steps[index];
    if (step === undefined) return;
    const { kind, seed } = step;
    const random = draw(seed, kind);
    const what = this.#act(kind, random);
    if (what !== '') this.note('STEP', `${index} ${kind}: ${what}`);
  }

  #act(kind: Step['kind'], random: Draw): string {
    if (isTwinFault(kind)) throw new Error(`only twins have the fault: ${kind}`);
    if (isDeed(kind)) return act(kind, this, random);
    if (isRoutingDeed(kind)) return actRouting(kind, this, random);
    if (isRolloutStep(kind)) return this.administrator?.act(kind, random) ?? '';
    const what = strike(kind, this, random);
    if (what !== '') this.faults.count(kind);
    return what;
  }

  get shape(): Plan['shape'] {
    return this.plan.shape;
  }

  #beginCloud(): void {
    const status = { platformStatus: { type: this.plan.shape.movesInPlace ? 'OpenStack' : 'AWS' } };
    if (!isCloud(status.platformStatus.type)) throw new Error('no cloud');
    this.server.set(INFRASTRUCTURES, 'cluster', { status });
    const process = new Process('cloud', this.scheduler, draw(this.plan.seed, 'cloud'));
    const { server, faults, network } = this;
    const watches = this.processes.watches;
    const listeners = { onServed: none, onSeen: none, onWatch: none };
    const api = { server, faults, network, watches, pageSize: 500, ...listeners };
    const clock: Clock = {
      nowMs: () => this.scheduler.nowMs,
      sleep: this.#sleep(process),
      yieldToEventLoop: never,
    };
    const cluster = clusterOf(api, process, true);
    const controller = new CloudController({ cluster, clock }, this.cloud);
    process.within(() => void controller.run(process.stop.signal));
  }

  /** The cloud controller lies down before each call: that is when the cloud may fail or lag. */
  #sleep(process: Process): Clock['sleep'] {
    return (ms) => {
      if (this.faults.happens('cloud call fails')) this.cloud.outages++;
      const lateMs = this.faults.happens('cloud call slow') ? this.draw.between(100, 20_000) : 0;
      return new Promise((wake) => {
        this.scheduler.after(Math.min(ms, 30_000) + lateMs, process, 'cloud', wake);
      });
    };
  }

  #changed(change: Change): void {
    const { type, collection, object, by, version } = change;
    const kind = collection.split('/').at(-1);
    this.note(by, `${type} ${kind}/${object.metadata.name} at ${version} ${summary(change)}`);
    this.processes.changed(collection);
    this.external?.changed(collection);
    for (const { onChange } of this.#checkers) onChange?.(this, change);
  }

  #sessionsChanged(before: readonly Session[]): void {
    const now = this.external?.frr.established ?? [];
    if (now.length !== before.length || now.some((session, index) => session !== before[index])) {
      const rows = now.map(({ node, peer, prefixes }) => `${node}-${peer} [${prefixes.join()}]`);
      this.note('ROUTER', rows.join(' ') || 'has no session');
    }
    for (const { onSessions } of this.#checkers) onSessions?.(this, before);
  }

  #served(by: Process, request: KubeRequest, answer: KubeAnswer, sentMs: number): void {
    if (isDryRun(request)) return;
    const what = `${request.method} ${request.path.split('?')[0]} → ${answer.status}`;
    this.note(by.name, `${what} ${answer.message}`);
    this.writes.push({ atMs: this.scheduler.nowMs, by: by.name, what });
    for (const { onServed } of this.#checkers) onServed?.(this, by, request, answer, sentMs);
  }

  #seen(by: Process, collection: Collection, events: readonly WatchEvent[]): void {
    for (const { onSeen } of this.#checkers) onSeen?.(this, by, collection, events);
  }

  #appended(append: Append): void {
    const { stored, by } = append;
    const what = `${stored.stream} ${stored.sequence} ${stored.event.kind}`;
    this.note(by, `wrote ${what} ${nameIn(stored.event)}: ${stored.summary}`);
    this.writes.push({ atMs: this.scheduler.nowMs, by, what });
    for (const { onAppend } of this.#checkers) onAppend?.(this, append);
  }

  /** AWS answered a process. */
  answered(by: Process, answer: Answer, sentMs: number): void {
    const { action, code } = answer;
    if (!isRead(action)) {
      this.note(by.name, `AWS ${action} → ${code || 'ok'} ${answer.delivery}`);
      this.writes.push({ atMs: this.scheduler.nowMs, by: by.name, what: action });
    }
    for (const { onAnswer } of this.#checkers) onAnswer?.(this, by, answer, sentMs);
  }

  /** How aws-sync reaches AWS; undefined in a cluster without AWS. */
  wireOf(process: Process): Wire | undefined {
    return this.external && wireOf(this, this.external, process);
  }

  read(by: Process, batch: EventBatch): void {
    for (const { onRead } of this.#checkers) onRead?.(this, by, batch);
  }

  /** Ends all faults and restarts everything that is down. */
  heal(): void {
    const { server, log, scheduler, ports, faults } = this;
    this.note('STEP', 'the world heals');
    faults.healed = true;
    server.awayUntilMs = 0;
    server.frozen = undefined;
    const { refusal } = server;
    if (refusal !== undefined)
      server.refusal = { ...refusal, untilMs: Math.min(refusal.untilMs, this.scheduler.nowMs) };
    log.awayUntilMs = 0;
    ports.heal();
    if (hasPartitions(this.plan.seed)) endPausedTakeover(this);
    this.external?.heal();
    this.processes.heal();
    scheduler.trace('healed');
  }

  /** Asks all checkers of a time what they find. */
  judge(time: 'eventually' | 'finally'): void {
    for (const checker of this.#checkers)
      for (const sentence of checker[time]?.(this) ?? []) this.fail(checker.name, sentence);
  }

  hasConverged(): boolean {
    return this.#checkers.every(({ eventually }) => (eventually?.(this) ?? []).length === 0);
  }

  async run(ms: number): Promise<void> {
    const over = (): boolean => this.failure !== undefined;
    await this.scheduler.runUntil(this.scheduler.nowMs + ms, over);
  }
}

function watchLifeOf({ seed, shape }: Plan): 'real' | 'long' | 'endless' {
  if (shape.routers !== undefined) return seed % 8 === 5 ? 'long' : 'endless';
  return seed % 8 === 5 ? 'real' : 'long';
}

const never = (): Promise<never> => new Promise(() => undefined);
const none = (): void => undefined;

const nameIn = (event: object): string => ('name' in event ? String(event.name) : '');

/** A short description of an object for the trace. */
function summary({ object, collection }: Change): string {
  const { spec, status } = object as { spec?: object; status?: object };
  if (collection.endsWith('/events')) return JSON.stringify(object['reason'] ?? '');
  if (collection.endsWith('/nodes')) return JSON.stringify(object.metadata).slice(0, 300);
  return `${JSON.stringify(spec ?? {})} ${JSON.stringify(status ?? {})}`;
}
