/** A cluster in which one node has 25 addresses, and the commands that tell what happened to it. */
import assert from 'node:assert/strict';
import { history } from '../../cli/history/history.ts';
import { incidentHistory } from '../../cli/history/incidents.ts';
import { targetOf } from '../../cli/history/target.ts';
import type { IncidentRecord } from '../../cli/shared/incidents/text.ts';
import type { Answering } from '../../cli/shared/components.ts';
import { status, type StatusAsk } from '../../cli/status/status.ts';
import { why } from '../../cli/why/why.ts';
import { EGRESS_IPCONFIG } from '../../core/annotations.ts';
import { INFRASTRUCTURES, NODES } from '../../core/kinds.ts';
import { wayOf } from '../../core/ways.ts';
import { readiness } from '../../dev/cluster/objects.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';
import { answer } from '../services/publisher/harness.ts';
import { assistWorld } from '../worlds/assist.ts';
import { begin, MANAGER, managerObject, managersIn, wayWorld } from '../worlds/ways.ts';
import { labelled, World } from '../worlds/world.ts';
import { logOf, screenAt } from './stage.ts';

export const names = Array.from({ length: 25 }, (_, index) => `web-${index + 1}`);

const settings = { excluded: undefined };

export const ways = {
  assist: () => assistWorld(),
  pools: () => wayWorld(wayOf('pools')),
  'a takeover': () => new World(),
  'a takeover on a cloud': () => new World({ cloud: new SimulatedCloud({ delayMs: 4_000 }) }),
  'assist on a cloud': () => assistWorld({ cloud: new SimulatedCloud({ delayMs: 4_000 }) }),
};

/** The built-in controller assigns, and Sluice does not steer it. */
export const idleWays = {
  'bgp-only': () => wayWorld(wayOf('never')),
  'no way': () => besideManager(wayWorld(wayOf('ask'))),
  'shadow mode': () => wayWorld(wayOf('ask', 'shadow')),
  'assist in shadow mode': () => wayWorld(wayOf('assist', 'shadow'), {}, assistWorld),
  'bgp-only on a cloud': () =>
    wayWorld(
      wayOf('never'),
      {},
      (options) => new World({ ...options, cloud: new SimulatedCloud({ delayMs: 4_000 }) }),
    ),
};

function besideManager(world: World): World {
  const path = `${managersIn('openshift-ovn-kubernetes')}/${MANAGER}`;
  world.answers.set(path, answer(200, managerObject(true)));
  return world;
}

export type WayName = keyof typeof ways | keyof typeof idleWays;

export class Site {
  readonly world: World;
  readonly #way: WayName;

  readonly names: readonly string[];

  constructor(way: WayName, egressIPs = names.length) {
    this.#way = way;
    this.names = names.slice(0, egressIPs);
    this.world = { ...ways, ...idleWays }[way]();
  }

  /** The node `worker-4` has all addresses. The spare nodes join when those are placed. */
  async start(...spares: readonly string[]): Promise<this> {
    const { world } = this;
    const status = { platformStatus: { type: 'AWS' } };
    if (this.#way.includes('cloud'))
      world.cluster.set(INFRASTRUCTURES, 'cluster', { metadata: { name: 'cluster' }, status });
    this.addNode('worker-4');
    if (!this.#way.includes('takeover')) world.builtIn.start();
    if (this.#way === 'pools') await begin(world);
    else world.start();
    await world.advance(15_000);
    for (const [index, name] of this.names.entries()) world.egressIP(name, [`10.0.1.${index + 1}`]);
    await world.advance(30_000);
    assert.equal(this.on('worker-4'), this.names.length);
    for (const spare of spares) this.addNode(spare);
    await world.advance(120_000);
    return this;
  }

  addNode(name: string): void {
    const ipconfig = [{ interface: 'eni', ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ip: 30 } }];
    const annotations = { [EGRESS_IPCONFIG]: JSON.stringify(ipconfig) };
    this.world.node(name, {
      labels: labelled,
      ...(this.#way.includes('cloud') && { annotations }),
    });
  }

  /** How many addresses the statuses have on the node; '' = on none. */
  on(node: string): number {
    return this.names.filter((name) => this.world.nodesOf(name) === node).length;
  }

  setReady(node: string, isReady: boolean): void {
    const { cluster } = this.world;
    cluster.set(NODES, node, { ...cluster.get(NODES, node), status: readiness(isReady) });
  }

  /** Returns the time at which the cluster first shows it, to 50 ms. */
  async until(holds: () => boolean): Promise<number> {
    for (const endMs = this.world.nowMs + 300_000; !holds(); await this.world.advance(50))
      assert.ok(this.world.nowMs < endMs, 'the cluster never shows it');
    return this.world.nowMs;
  }

  get log(): Answering {
    return logOf(this.world.events);
  }

  async status(ask: Partial<StatusAsk> = {}, log = this.log) {
    const screen = screenAt(this.world.nowMs);
    const usual = {
      output: 'table',
      watch: false,
      headers: true,
      place: 'here',
      settings,
    } as const;
    const code = await status(log, { ...usual, ...ask }, screen);
    return { code, text: screen.text() };
  }

  /** The texts of the lines RECENT. */
  async recent(ask: Partial<StatusAsk> = {}, log = this.log): Promise<string[]> {
    const { text } = await this.status(ask, log);
    return [...text.matchAll(/^RECENT +(.*)$/gm)].map(([, line = '']) => line);
  }

  async history(output: 'text' | 'json' = 'text', sinceMs?: number): Promise<string> {
    const screen = screenAt(this.world.nowMs);
    await incidentHistory(this.log, { sinceMs, output, settings }, screen);
    return screen.text();
  }

  /** Those of `history`, which must also be those of `status` within an hour. */
  async incidents(): Promise<IncidentRecord[]> {
    const { incidents } = JSON.parse(await this.history('json'));
    const { text } = await this.status({ output: 'json' });
    assert.deepEqual(new Set(JSON.parse(text).incidents), new Set(incidents));
    return incidents;
  }

  async about(command: 'history' | 'why', target: string, log = this.log): Promise<string> {
    const screen = screenAt(this.world.nowMs);
    const ask = { output: 'text', settings, sinceMs: undefined, atMs: undefined } as const;
    if (command === 'history') await history(log, { ...ask, target: targetOf(target) }, screen);
    else await why(log, { ...ask, target, address: undefined, all: false }, screen);
    return screen.text();
  }
}
