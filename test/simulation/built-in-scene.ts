/** A simulated cluster in which the built-in controller runs, with or without Sluice. */
import assert from 'node:assert/strict';
import {
  EGRESS_ASSIGNABLE,
  EGRESSIP_MARK,
  HOST_CIDRS,
  type Labels,
} from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import type { KubeRequest } from '../../core/ports.ts';
import { egressIPObject, nodeObject, type NodeOptions } from '../../dev/cluster/objects.ts';
import { itemsIn } from '../../dev/emulators/built-in/memory.ts';
import { SimulatedBuiltIn } from '../../dev/emulators/built-in/simulated.ts';
import { Simulation, type SimulationOptions } from '../../simulation/simulation.ts';

export const labelled: Labels = { [EGRESS_ASSIGNABLE]: '' };

export class BuiltInScene extends Simulation {
  /** It runs only if it is started. */
  readonly builtIn: SimulatedBuiltIn;
  #numbers = 0;

  constructor(options: SimulationOptions) {
    super(options);
    this.builtIn = new SimulatedBuiltIn(this, { cloud: options.cloud !== undefined });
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

  /** The requests of the built-in controller while the time passes, without those for its Lease. */
  async requestsWithin(ms: number): Promise<readonly KubeRequest[]> {
    const from = this.builtIn.requests.length;
    await this.advance(ms);
    const requests = this.builtIn.requests.slice(from).map(({ request }) => request);
    return requests.filter(({ path }) => !path.includes('/leases'));
  }
}
