/** Creates egress IPs, and records each change of their statuses as OVN-Kubernetes would see it. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Labels } from '../../core/annotations.ts';
import { type Cluster, hub, until } from './cluster/cluster.ts';
import { egressAddress } from './cluster/layout.ts';

export interface Change {
  readonly atMs: number;
  readonly name: string;
  readonly from: readonly string[];
  readonly to: readonly string[];
}

interface WatchEvent {
  readonly object?: {
    readonly metadata: { readonly name?: string };
    readonly status?: { readonly items?: readonly { node: string }[] };
  };
}

/** Each EgressIP has one address. */
export class Addresses {
  readonly changes: Change[] = [];
  readonly #cluster: Cluster;
  readonly #nodes = new Map<string, readonly string[]>();
  #watch: ChildProcess;
  #created = 0;
  #judged = 0;

  /** The watch ends with the cluster. */
  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#watch = this.#open(cluster);
  }

  #open(cluster: Cluster): ChildProcess {
    const path = '/apis/k8s.ovn.org/v1/egressips?watch=1&timeoutSeconds=86400';
    const [file = '', ...args] = [...cluster.on(hub), ...cluster.request(path)];
    const watch = spawn(file, args, { env: cluster.env, stdio: ['ignore', 'pipe', 'ignore'] });
    createInterface({ input: watch.stdout }).on('line', (line) => this.#record(line));
    // The API server ends the watch when the CRD changes.
    return watch.on('exit', (code) => {
      if (code === 0 && cluster.initOf(hub) !== undefined) this.#watch = this.#open(cluster);
    });
  }

  #record(line: string): void {
    const { object } = JSON.parse(line) as WatchEvent;
    const name = object?.metadata.name;
    if (name === undefined) return;
    const from = this.#nodes.get(name) ?? [];
    const to = object?.status?.items?.map(({ node }) => node).filter(Boolean) ?? [];
    if (from.join() !== to.join()) this.changes.push({ atMs: Date.now(), name, from, to });
    this.#nodes.set(name, to);
  }

  /** The names of the EgressIPs on a node. */
  on(node: string): string[] {
    return [...this.#nodes].filter(([, nodes]) => nodes.includes(node)).map(([name]) => name);
  }

  /** Creates an EgressIP, and waits until it is assigned. */
  async add(annotations: Labels = {}): Promise<void> {
    const name = `web-${++this.#created}`;
    const spec = {
      egressIPs: [egressAddress(this.#created)],
      namespaceSelector: { matchLabels: { tenant: name } },
    };
    await this.#cluster.apply([
      { apiVersion: 'k8s.ovn.org/v1', kind: 'EgressIP', metadata: { name, annotations }, spec },
    ]);
    await until(`${name} is assigned`, () => this.#nodes.get(name)?.[0]);
  }

  /** Adds addresses until each worker has one. A new address goes to the node with the fewest. */
  async cover(): Promise<void> {
    const empty = (): string[] => this.#cluster.workers.filter((one) => this.on(one).length === 0);
    for (let left = empty().length + 10; left > 0 && empty().length > 0; left--) await this.add();
    assert.deepEqual(empty(), [], 'new addresses avoid a node that works');
  }

  /** Waits until all addresses are on other nodes; returns when the last one arrived. */
  async untilGoneFrom(...lost: readonly string[]): Promise<number> {
    const isLost = (node: string): boolean => lost.includes(node);
    const isGone = (): boolean =>
      [...this.#nodes.values()].every((nodes) => nodes.length > 0 && !nodes.some(isLost));
    await until(`the addresses of ${lost.join()} are on other nodes`, isGone);
    return this.changes.at(-1)?.atMs ?? Number.NaN;
  }

  /** Wrong changes since the last call: to two nodes, or away from any node but `lost`. */
  faults(...lost: readonly (string | undefined)[]): string[] {
    assert.equal(this.#watch.exitCode ?? this.#watch.signalCode, null, 'the watch has ended');
    const recent = this.changes.slice(this.#judged);
    this.#judged = this.changes.length;
    const isWrong = ({ from, to }: Change): boolean =>
      to.length > 1 ||
      from.some((node) => !lost.includes(node)) ||
      to.some((node) => lost.includes(node));
    return recent.filter(isWrong).map(describeChange);
  }
}

export const describeChange = ({ atMs, name, from, to }: Change): string =>
  `${new Date(atMs).toISOString()} ${name}: ${from.join() || 'none'} → ${to.join() || 'none'}`;
