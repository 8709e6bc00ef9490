/** Sluice in assist, beside the stand-in for the built-in controller. */
import assert from 'node:assert/strict';
import { verify } from '../../cli/verify/verify.ts';
import { DRAIN, EGRESS_ASSIGNABLE, REMOVED_LABEL } from '../../core/annotations.ts';
import { serviceNames, type StoredEvent } from '../../core/events/event.ts';
import { property } from '../../core/json.ts';
import { EGRESSIPS, EVENTS, NODES } from '../../core/kinds.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import { publisherPerform, publisherSources } from '../../services/publisher/adapter.ts';
import { publisher } from '../../services/publisher/service.ts';
import type { SimulatedCloud } from '../../simulation/cloud.ts';
import { egressServices, simulated, usualSettings } from '../../simulation/services.ts';
import { logOf, screenAt } from '../cli/stage.ts';
import { BuiltInScene } from '../simulation/built-in-scene.ts';

export class AssistScene extends BuiltInScene {
  constructor(way: Way = wayOf('assist'), cloud?: SimulatedCloud, restoresAlways = true) {
    const others = egressServices({ ...usualSettings, beside: 'assist' }).slice(0, 2);
    const publishing = simulated(publisher({ way, restoresAlways }), ({ cluster, clock }) => ({
      sources: publisherSources(cluster, clock),
      perform: publisherPerform(cluster, clock),
    }));
    super({ services: [...others, publishing], cloud });
  }

  /** An EgressIP that has these nodes for 10.0.1.N, 10.0.1.N+1, and so on. */
  placed(name: string, first: number, ...nodes: readonly string[]): void {
    const items = nodes.map((node, index) => ({ node, egressIP: `10.0.1.${first + index}` }));
    const addresses = items.map(({ egressIP }) => egressIP);
    this.egressIP(name, addresses, { status: { items } });
  }

  /** Gives the EgressIP the selector `pool=POOL`. */
  select(name: string, pool: string, requiresLabel: boolean): void {
    const matchExpressions = requiresLabel ? [{ key: EGRESS_ASSIGNABLE, operator: 'Exists' }] : [];
    const egressNodeSelector = { matchLabels: { pool }, matchExpressions };
    this.patch(`${EGRESSIPS}/${name}`, { spec: { egressNodeSelector } });
  }

  async begin(): Promise<void> {
    this.builtIn.start();
    this.start();
    await this.advance(10_500);
  }

  drain(node: string, isDrained = true): void {
    const annotations = { [DRAIN]: isDrained ? 'true' : null };
    this.patch(`${NODES}/${node}`, { metadata: { annotations } });
  }

  /** The nodes that have the label, and in brackets those that have Sluice's record: `a (b)`. */
  get labels(): string {
    const words = this.cluster.list(NODES).flatMap(({ metadata }) => {
      const label = property(metadata, 'labels', EGRESS_ASSIGNABLE);
      const record = property(metadata, 'annotations', REMOVED_LABEL);
      const { name } = metadata;
      return [label !== undefined && name, record !== undefined && `(${name})`].filter(Boolean);
    });
    return words.join(' ');
  }

  /** What Sluice has written, but for Kubernetes Events. */
  get writes(): readonly string[] {
    return this.cluster.requests
      .map(({ request }) => request)
      .filter(({ method, path }) => method !== 'GET' && !path.startsWith(EVENTS))
      .map(({ path }) => path.replace(/^.*\/(\w+\/[^/?]+).*$/, '$1'));
  }

  /** Of the Kubernetes Events on nodes. */
  get reasons(): readonly string[] {
    const own = this.cluster
      .list(EVENTS)
      .filter((one) => property(one, 'regarding', 'kind') === 'Node');
    return own.map((one) => String(one['reason']));
  }

  /** Of the Kubernetes Events with this reason, a line each. */
  notes(reason: string): string {
    const own = this.cluster.list(EVENTS).filter((one) => one['reason'] === reason);
    return own.map((one) => String(one['note'])).join('\n');
  }

  get events(): readonly StoredEvent[] {
    return serviceNames.flatMap((name) => this.log.events(name)).sort((a, b) => a.atMs - b.atMs);
  }

  /** Every decision can be repeated from the log, and the cluster is as decided. */
  async verify(): Promise<void> {
    const screen = screenAt(this.clock.nowMs() + 60_000);
    const ask = { sinceMs: undefined, cluster: undefined, pause: async () => {} };
    const settings = { excluded: undefined };
    const code = await verify(logOf(this.events), { ...ask, output: 'text', settings }, screen);
    assert.equal(code, 0, screen.text());
  }
}
