/** All three services with claims, in a simulated cluster with two nodes and one range. */
import assert from 'node:assert/strict';
import { property } from '../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, NAMESPACES, RANGES } from '../../core/kinds.ts';
import { conditionsOf } from '../../core/kube-object.ts';
import type { KubeObject, KubeRequest } from '../../core/ports.ts';
import { type Way, wayOf } from '../../core/ways.ts';
import { claimObject, rangeObject } from '../../dev/cluster/claim-objects.ts';
import { publisherPerform, publisherSources } from '../../services/publisher/adapter.ts';
import { publisher } from '../../services/publisher/service.ts';
import type { SimulatedCloud } from '../../simulation/cloud.ts';
import { egressServices, simulated, usualSettings } from '../../simulation/services.ts';
import type { SimulatedService } from '../../simulation/simulation.ts';
import { BuiltInScene, labelled } from '../simulation/built-in-scene.ts';

export class ClaimsScene extends BuiltInScene {
  /** The watcher and the publisher read them at their start. */
  readonly settings: { claims: boolean };

  constructor(way: Way = wayOf('ask'), cloud?: SimulatedCloud) {
    const settings = {
      ...usualSettings,
      beside: way.beside,
      claims: true,
      ...(cloud && { platform: 'AWS' }),
    };
    const publishing: SimulatedService = {
      name: 'publisher',
      run: (parts, signal) =>
        simulated(publisher({ way, areClaimsOff: !settings.claims }), ({ cluster, clock }) => ({
          sources: publisherSources(cluster, clock),
          perform: publisherPerform(cluster, clock),
        })).run(parts, signal),
    };
    super({ services: [...egressServices(settings).slice(0, 2), publishing], claims: true, cloud });
    this.settings = settings;
    const network = [{ ifaddr: { ipv4: '10.0.0.0/16' }, capacity: { ip: 10 } }];
    const annotations = cloud
      ? { 'cloud.network.openshift.io/egress-ipconfig': JSON.stringify(network) }
      : {};
    for (const name of ['a', 'b']) this.node(name, { labels: labelled, annotations });
    this.create(RANGES, rangeObject('dmz', ['10.0.1.10-10.0.1.19']));
  }

  create(path: string, body: object): void {
    const request = { method: 'POST', path, contentType: 'application/json', body } as const;
    assert.equal(this.cluster.action(request).message, '');
  }

  /** Creates the claim `web`, and its namespace if that is missing. */
  claim(namespace: string, spec: object = {}): void {
    if (this.cluster.get(NAMESPACES, namespace) === undefined) {
      const labels = { 'kubernetes.io/metadata.name': namespace };
      this.create(NAMESPACES, { metadata: { name: namespace, labels } });
    }
    this.create(claimsIn(namespace), claimObject(namespace, 'web', { range: 'dmz', ...spec }));
  }

  egressIPOf(namespace: string): KubeObject | undefined {
    return this.cluster.get(EGRESSIPS, `claim.${namespace}.web`);
  }

  statusOf(namespace: string): unknown {
    return property(this.cluster.get(CLAIMS, `${namespace}/web`), 'status');
  }

  reasonOf(namespace: string): string | undefined {
    return conditionsOf(this.statusOf(namespace)).find(({ type }) => type === 'Ready')?.reason;
  }

  /** The writes of Sluice during the work and the time after it, without Kubernetes Events. */
  async writesOf(work: () => unknown, ms = 60_000): Promise<readonly KubeRequest[]> {
    const { length } = this.cluster.requests;
    await work();
    await this.advance(ms);
    const requests = this.cluster.requests.slice(length).map(({ request }) => request);
    return requests.filter(({ method, path }) => method !== 'GET' && !path.includes('/events'));
  }
}
