/** The Kubernetes Events and metrics of BGP routing. */
import assert from 'node:assert/strict';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import { BgpBench } from './bench.ts';
import { givenConfig, givenRouting, zones3 } from './givens.ts';

/** All notices since, each as `Warning Degraded: …`. */
function kubeEvents(cluster: BgpBench, from = 0): string[] {
  const notices = cluster.log
    .slice(from)
    .flatMap(({ event }): readonly KubeEvent[] => ('kubeEvents' in event ? event.kubeEvents : []));
  return notices.map(({ type, reason, note }) => `${type} ${reason}: ${note}`);
}

async function running(): Promise<BgpBench> {
  const cluster = BgpBench.withNodes('ab');
  cluster.config(givenConfig({ zones: zones3.slice(0, 2) }));
  cluster.namespace('app1', 'prod');
  await cluster.routing(givenRouting()).rest();
  return cluster;
}

describe('Kubernetes Events of BGP routing', () => {
  it('report the way to Ready without a Warning', async () => {
    const notices = kubeEvents(await running());
    assert.deepEqual(
      notices.filter((text) => text.startsWith('Warning')),
      [],
    );
    const ready = notices.filter((text) => text.startsWith('Normal Ready'));
    assert.equal(ready.length, 2, 'the config and the routing');
    assert.ok(notices.some((text) => text.startsWith('Normal WaitingForConfig: ')));
  });

  it('report once that a zone is down, by name, and once that it is back', async () => {
    const cluster = await running();
    const from = cluster.log.length;
    for (const { address } of zones3[1]!.neighbors) cluster.silentPeers.add(address);
    await cluster.rest();
    await cluster.pass(120_000);
    cluster.silentPeers.clear();
    await cluster.rest();
    const notices = kubeEvents(cluster, from).map((text) => text.replace(/;.*/, ''));
    assert.deepEqual(notices, [
      'Warning SessionsDown: 2 of 4 sessions established',
      'Warning ZoneDown: no session for a minute in us-east-1b',
      'Normal Ready: 4 sessions established',
    ]);
  });

  it('name the owner of a network on the duplicate only', async () => {
    const cluster = await running();
    const from = cluster.log.length;
    cluster.routing(givenRouting('twin', { network: 'prod', createdMs: cluster.nowMs + 1 }));
    await cluster.rest();
    assert.deepEqual(kubeEvents(cluster, from), [
      'Warning DuplicateNetwork: network "prod" already belongs to CUDNBgpRouting "prod"',
    ]);
  });

  it('report once that a deleted config waits for routings', async () => {
    const cluster = await running();
    const from = cluster.log.length;
    await cluster.deleteConfig().rest();
    await cluster.remove('FRRConfiguration', 'cudn-bgp-us-east-1a').rest();
    assert.deepEqual(kubeEvents(cluster, from), [
      'Normal Deleting: delete 1 CUDNBgpRouting first: prod',
    ]);
  });
});

describe('the metrics of BGP routing', () => {
  it('count sessions by zone, routings by phase, and claims', async () => {
    const cluster = await running();
    cluster.silentPeers.add('10.0.2.91');
    cluster.routing(givenRouting('twin', { network: 'prod', createdMs: cluster.nowMs + 1 }));
    await cluster.rest();
    const texts = [...(cluster.service.metrics?.(cluster.state) ?? [])].map(
      ({ name, value, labels = {} }) => `${name} ${Object.values(labels).join()} ${value}`,
    );
    assert.deepEqual(
      new Set(texts),
      new Set([
        'bgp_sessions_desired us-east-1a 2',
        'bgp_sessions_established us-east-1a 2',
        'bgp_sessions_closing us-east-1a 0',
        'bgp_sessions_desired us-east-1b 2',
        'bgp_sessions_established us-east-1b 1',
        'bgp_sessions_closing us-east-1b 0',
        'bgp_zone_excused us-east-1a 0',
        'bgp_zone_excused us-east-1b 0',
        'bgp_routings Pending 0',
        'bgp_routings Configuring 0',
        'bgp_routings Ready 1',
        'bgp_routings Degraded 1',
        'bgp_owned_networks  1',
      ]),
    );
  });

  it('are 0 without a CUDNBgpConfig', () => {
    const cluster = BgpBench.withNodes('a');
    cluster.decide();
    const values = [...(cluster.service.metrics?.(cluster.state) ?? [])].map(({ value }) => value);
    assert.deepEqual(new Set(values), new Set([0]));
  });
});

describe('a decision of bgp', () => {
  it('names the facts that caused it', async () => {
    const cluster = await running();
    cluster.routing(givenRouting('twin', { network: 'prod', createdMs: cluster.nowMs + 1 }));
    const sequence = cluster.log.at(-1)?.sequence;
    const { events } = cluster.service.decide(cluster.state);
    const all = [...events, ...cluster.service.decide(cluster.state).events];
    assert.deepEqual(all.at(-1)?.causes, [{ stream: 'watcher', sequence }]);
    assert.match(all.at(-1)?.summary ?? '', /^Degraded: network "prod" already belongs/);
  });
});
