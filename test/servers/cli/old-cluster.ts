/** A cluster whose EgressIPs have a long past, on a real log, and `status` from far away. */
import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import type { CopyStatus } from '../../../adapters/nats/services.ts';
import { status } from '../../../cli/status/status.ts';
import type { EgressIP, Fact } from '../../../core/events/fact.ts';
import type { WayReported } from '../../../core/events/outcome.ts';
import { withHeadroom } from '../../../services/assigner/headroom/metrics.ts';
import { assigner } from '../../../services/assigner/service.ts';
import { type NatsServer, startNatsServer } from '../../adapters/nats-server.ts';
import { egressIPAt, nodeAt, sees, synced } from '../../bench/cluster.ts';
import { answerOf, appendTo } from '../../bench/long-log.ts';
import { range } from '../../bench/measure.ts';
import { type LinkSpeed, slowLink } from '../../chaos/slow-link.ts';
import { allRun } from '../../cli/process.ts';
import { Scene, where } from '../../cli/scene.ts';
import { screenAt } from '../../cli/stage.ts';
import { itemsOf } from '../../facts.ts';

const MINUTE = 60_000;
const settings = { excluded: undefined };

export interface Shape {
  readonly way: WayReported['way'];
  readonly nodes: number;
  readonly egressIPs: number;
  /** The earlier statuses of each EgressIP. */
  readonly rounds: number;
  /** So many more EgressIPs select no node. */
  readonly neverPlaced?: number;
}

/** All are on one network. */
const hostAt = (index: number, isReady = true) => nodeAt(4 * index, isReady);

function observed(index: number, more: Partial<EgressIP>): Fact {
  const addresses = [`10.8.${index >> 7}.${1 + (index % 128)}`];
  const egressIP = { ...egressIPAt(index), addresses, nodeSelector: undefined, ...more };
  return { kind: 'EgressIPObserved', egressIP };
}

export class OldCluster {
  readonly #shape: Shape;
  readonly #scene = new Scene();
  readonly #answers: Record<string, Partial<CopyStatus>> = {};
  #server!: NatsServer;
  #log!: NatsLog;
  #written = 0;
  /** It dates the scene, so that its long past has ended three hours ago. */
  #shiftMs = 0;
  /** NATS has stored that past before this time. */
  #storedMs = 0;

  constructor(shape: Shape) {
    this.#shape = shape;
  }

  async start(): Promise<this> {
    const { way, nodes, egressIPs, rounds, neverPlaced = 0 } = this.#shape;
    const scene = this.#scene;
    this.#server = await startNatsServer();
    this.#log = await openLog({ servers: [this.#server.url], name: 'test' });
    const report = { way, mode: 'enforce', held: false, builtIn: 'runs' } as const;
    scene.say('publisher', { kind: 'WayReported', ...report }, 'the way');
    for (const age of range(2 * rounds + 1).reverse())
      scene.seeUndecided(...range(nodes).map((index) => sees(hostAt(index, age % 2 === 0))));
    for (const round of range(rounds + 1))
      for (const index of range(egressIPs))
        this.#place(index, hostAt((index + round) % nodes).name);
    const nodeSelector = where({ pool: 'none' });
    for (const index of range(neverPlaced))
      scene.seeUndecided(observed(egressIPs + index, { nodeSelector }));
    scene.see(synced);
    this.#shiftMs = Date.now() - 180 * MINUTE - scene.nowMs;
    await this.#write();
    await sleep(5);
    this.#storedMs = Date.now();
    scene.wait(170 * MINUTE);
    await allRun(this.#log, (service) => this.#answers[service] ?? {});
    return this;
  }

  async stop() {
    await this.#log.close();
    await this.#server.stop();
  }

  /** The first nodes become NotReady, and the statuses of their addresses name others. */
  async fail(nodes: number) {
    const failed = range(nodes).map((index) => hostAt(index, false));
    const { events } = this.#scene;
    const { length } = events;
    this.#scene.see(...failed.map(sees)).wait(100);
    for (const { event } of events.slice(length))
      if (event.kind === 'EgressIPDecided' && event.transitions?.length)
        this.#place(Number(event.name.split('-')[1]), itemsOf(event.placements)[0]!.node);
    this.#scene.decide();
    await this.#write();
  }

  /** Another controller moves the first addresses, for no reason that the log has. */
  async shuffle(egressIPs: number) {
    const { nodes, rounds } = this.#shape;
    for (const index of range(egressIPs))
      this.#place(index, hostAt((index + rounds + 1) % nodes).name);
    this.#scene.decide();
    await this.#write();
  }

  /** The last node is NotReady for five minutes, in which nobody moves its addresses. */
  async outlastFailure() {
    const last = this.#shape.nodes - 1;
    this.#scene.wait(2 * MINUTE);
    this.#scene.seeUndecided(sees(hostAt(last, false))).wait(5 * MINUTE);
    this.#scene.see(sees(hostAt(last)));
    await this.#write();
  }

  /** From now on, `status` skips the EgressIPs without a problem. */
  async assure() {
    this.#answers['assigner'] = await answerOf(withHeadroom(assigner(settings)), this.#log);
    this.#answers['publisher'] = { assured: { troubled: [] }, processed: { publisher: 1 } };
  }

  /** The texts of the lines RECENT, and all bytes that the command has received. */
  async status(speed: LinkSpeed, release = { openLog, status }) {
    const link = await slowLink(Number(new URL(this.#server.url).port), speed);
    const log = await release.openLog({
      servers: [`127.0.0.1:${link.port}`],
      name: 'far',
      makes: false,
    });
    // NATS searches by the time at which it has stored an event.
    const read: NatsLog['read'] = ({ sinceMs, ...options }, signal) => {
      const isRecent = sinceMs !== undefined && sinceMs > Date.now() - 120 * MINUTE;
      return log.read({ ...options, ...(isRecent && { sinceMs: this.#storedMs }) }, signal);
    };
    try {
      const screen = screenAt(Date.now());
      const ask = { output: 'table', watch: false, headers: true, place: '', settings } as const;
      await release.status({ ...log, read }, ask, screen);
      const recent = [...screen.text().matchAll(/^RECENT +(.*)$/gm)].map(([, line]) => line);
      return { recent: recent.join('\n'), bytes: link.receivedBytes() };
    } finally {
      await log.close();
      link.close();
    }
  }

  #place(index: number, node: string) {
    const egressIP = `10.8.${index >> 7}.${1 + (index % 128)}`;
    this.#scene.seeUndecided(observed(index, { items: [{ egressIP, node }] }));
  }

  async #write() {
    const fresh = this.#scene.events.slice(this.#written);
    this.#written += fresh.length;
    for (const [stream, own] of Map.groupBy(fresh, (one) => one.stream)) {
      const events = own.map(({ event, causes, summary, atMs }) => {
        return { event, causes, summary, atMs: atMs + this.#shiftMs };
      });
      await appendTo(this.#log, stream, events);
    }
  }
}
