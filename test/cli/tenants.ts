/** The real services on a simulated cluster with the tenants `shop` and `bank`. */
import type { Labels } from '../../core/annotations.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { EGRESSIPS, NAMESPACES, NODES } from '../../core/kinds.ts';
import { egressServices, usualSettings } from '../../simulation/services.ts';
import { Simulation } from '../../simulation/simulation.ts';
import { node, START_MS } from './scene.ts';

/** Longer than the watcher waits before it compares selectors. */
const REST_MS = 5_000;

export class Tenants {
  readonly events: StoredEvent[] = [];
  readonly #simulation: Simulation;
  readonly cluster: Simulation['cluster'];

  constructor(claims: boolean) {
    const services = egressServices({ ...usualSettings, probing: 'off', claims });
    this.#simulation = new Simulation({ services, claims, startMs: START_MS });
    this.cluster = this.#simulation.cluster;
  }

  static async open(claims = false): Promise<Tenants> {
    const site = new Tenants(claims);
    const { cluster } = site;
    site.#simulation.log.onStored = (stored) => void site.events.push(stored);
    cluster.setServed(NAMESPACES, true);
    for (const number of [1, 2]) {
      const { name, annotations } = node(`worker-${number}`, number);
      const status = { conditions: [{ type: 'Ready', status: 'True' }] };
      cluster.set(NODES, name, { metadata: { name, annotations }, status });
    }
    site.#simulation.start();
    for (const tenant of ['shop', 'bank']) await site.namespace(tenant, { tenant });
    await site.egressIP('shop', '203.0.113.100', { tenant: 'shop' });
    await site.egressIP('bank', '203.0.113.200', { tenant: 'bank' });
    return site;
  }

  get nowMs(): number {
    return this.#simulation.clock.nowMs();
  }

  namespace(name: string, labels: Labels): Promise<void> {
    this.cluster.set(NAMESPACES, name, { metadata: { name, labels } });
    return this.pass(REST_MS);
  }

  egressIP(name: string, address: string, namespaces: Labels, pods: Labels = {}): Promise<void> {
    const spec = {
      egressIPs: [address],
      egressNodeSelector: {},
      namespaceSelector: { matchLabels: namespaces },
      podSelector: { matchLabels: pods },
    };
    const known = this.cluster.get(EGRESSIPS, name) ?? { metadata: { name } };
    this.cluster.set(EGRESSIPS, name, { ...known, spec });
    return this.pass(REST_MS);
  }

  delete(name: string): Promise<void> {
    const path = `${EGRESSIPS}/${name}`;
    this.cluster.action({ method: 'DELETE', path, contentType: '', body: undefined });
    return this.pass(REST_MS);
  }

  async restart(): Promise<void> {
    await this.#simulation.restart();
    await this.pass(60_000);
  }

  pass(ms: number): Promise<void> {
    return this.#simulation.advance(ms);
  }

  stop(): Promise<void> {
    return this.#simulation.end();
  }
}
