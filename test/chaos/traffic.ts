/** Random changes of nodes and EgressIPs from a seed, and which nodes match because of them. */
import { HOST_CIDRS, PRIMARY_IFADDR } from '../../core/annotations.ts';
import {
  egressIPObject,
  egressIPs,
  nodeObject,
  nodes,
  readiness,
} from '../../dev/cluster/objects.ts';
import type { Api, ApiAnswer, ApiObject } from '../../dev/controlplane/api.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import type { Draw } from '../simulator/draw.ts';
import type { Nodes } from './judge.ts';

export const hosts = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
/** Of its agent and of its host, on loopback. */
export const addressOf = (node: string): string => `127.64.${hosts.indexOf(node) + 1}.2`;
/** At least this many nodes match, so that every address can be assigned. */
const atLeast = 3;
const pool = { pool: 'a' };
const objects = 14;
/** An API server that has just started answers 404 and 503 for a moment. */
const patience = { everyMs: 200 };

export class Traffic implements Nodes {
  readonly #api: Api;
  readonly #good = new Set(hosts);
  #touched = new Set<string>();
  #dark: readonly string[] = [];

  constructor(api: Api) {
    this.#api = api;
  }

  isGood(node: string): boolean {
    return this.#good.has(node) && !this.isDark(node);
  }

  isDark(node: string): boolean {
    return this.#dark.includes(node);
  }

  /** These nodes have no power now; their objects do not show it. */
  darken(dark: readonly string[]): void {
    this.#dark = dark;
    for (const node of dark) this.#touched.add(node);
  }

  async restoreAll(draw: Draw): Promise<void> {
    while (this.#good.size < hosts.length) await this.#comfort(draw);
  }

  stayedGood(node: string): boolean {
    return this.#good.has(node) && !this.#touched.has(node);
  }

  /** From now on, nodes that do not change must keep their addresses. */
  beginRound(): void {
    this.#touched = new Set();
  }

  /** Creates the first nodes and EgressIPs. */
  async open(): Promise<void> {
    for (const name of hosts) await this.#putNode(name);
    for (let index = 0; index < objects / 2; index++) await this.#put(index, 1 + (index % 2));
    for (const name of ['rival-1', 'rival-2']) await this.#contend(name);
  }

  async run(draw: Draw, steps: number): Promise<void> {
    for (let step = 0; step < steps; step++) await this.#step(draw);
  }

  async #step(draw: Draw): Promise<void> {
    const index = draw.between(0, objects - 1);
    const count = draw.between(1, 2);
    switch (draw.between(0, 7)) {
      case 0:
        return this.#disturb(draw);
      case 1:
        return this.#comfort(draw);
      case 2:
        return this.#remove(`${egressIPs}/e-${index}`);
      case 3: {
        const rival = draw.one(['rival-1', 'rival-2']);
        await this.#remove(`${egressIPs}/${rival}`);
        return this.#contend(rival);
      }
      case 4:
        await this.#remove(`${egressIPs}/e-${index}`);
        return this.#put(index, count);
      default:
        return this.#put(index, count);
    }
  }

  /** Takes a node out of the pool, after another one has returned where few are left. */
  async lose(node: string, draw: Draw): Promise<void> {
    while (this.#good.size <= atLeast) await this.#comfort(draw);
    await this.#disturb(draw, node);
  }

  /** A node loses its label, its readiness, or is deleted. */
  async #disturb(draw: Draw, node = draw.one(hosts)): Promise<void> {
    const how = draw.between(0, 2);
    if (!this.#good.has(node) || this.#good.size <= atLeast) return;
    this.#good.delete(node);
    this.#touched.add(node);
    if (how === 0) await this.#patch(`${nodes}/${node}`, { metadata: { labels: { pool: null } } });
    if (how === 1) await this.#patch(`${nodes}/${node}/status`, { status: readiness(false) });
    if (how === 2) await this.#remove(`${nodes}/${node}`);
  }

  /** Replaces a node that does not match by a new one of the same name. */
  async #comfort(draw: Draw): Promise<void> {
    const node = draw.one(hosts.filter((host) => !this.#good.has(host)).concat('none'));
    if (node === 'none') return;
    this.#touched.add(node);
    await this.#remove(`${nodes}/${node}`);
    await this.#putNode(node);
    this.#good.add(node);
  }

  #putNode(name: string): Promise<void> {
    const [number, host] = [hosts.indexOf(name) + 1, `${addressOf(name)}/16`];
    const annotations = {
      [PRIMARY_IFADDR]: JSON.stringify({ ipv4: host }),
      [HOST_CIDRS]: JSON.stringify([host, `10.0.0.${number}/16`]),
    };
    const object = nodeObject(name, number, { labels: pool, annotations });
    return this.#insist(() => this.#api.call('POST', nodes, object), [409]);
  }

  #put(index: number, count: number): Promise<void> {
    const addresses = [`10.0.30.${index}`, `10.0.31.${index}`].slice(0, count);
    return this.#apply(egressIPObject(`e-${index}`, addresses, pool));
  }

  /** Two objects ask for the same address; one may have it. */
  #contend(name: string): Promise<void> {
    return this.#apply(egressIPObject(name, ['10.0.32.1'], pool));
  }

  #apply(object: ApiObject): Promise<void> {
    return this.#insist(async () => ({ status: 200, body: await this.#api.apply(object) }));
  }

  #patch(path: string, body: object): Promise<void> {
    return this.#insist(async () => ({ status: 200, body: await this.#api.patch(path, body) }));
  }

  #remove(path: string): Promise<void> {
    const gone = /"reason":"NotFound"/;
    return this.#insist(async () => {
      const answer = await this.#api.call('DELETE', path);
      const isGone = answer.status === 404 && gone.test(JSON.stringify(answer.body));
      return isGone ? { ...answer, status: 200 } : answer;
    });
  }

  /** Repeats the call until it succeeds. */
  async #insist(call: () => Promise<ApiAnswer>, fine: readonly number[] = []): Promise<void> {
    let last = '';
    const waiting = { ...patience, detail: () => `: ${last}` };
    await eventually('the API server does it', waiting, async () => {
      try {
        const { status, body } = await call();
        last = `${status} ${body?.message ?? ''}`;
        return status < 300 || fine.includes(status);
      } catch (error) {
        last = String(error);
        return false;
      }
    });
  }
}
