/** What happens to BGP sessions when a typo or a removed label leaves no router node. */
import assert from 'node:assert/strict';
import { BgpSimulation } from './field.ts';
import { awsEndpoints, givenAws, givenConfig, givenRouting, zone, zones3 } from './givens.ts';
import { awsDecided } from '../publisher/bgp-scene.ts';

const typo = { routerNodeSelector: { 'bgp-router': 'true' }, generation: 2 };

/** Three zones with a node each, and the network prod; all is Ready. */
function running(): BgpSimulation {
  const cluster = BgpSimulation.ready('abc');
  cluster.namespace('app', 'prod');
  cluster.routing(givenRouting()).rest();
  return cluster;
}

/** `6 sessions, Degraded: False NoRouterNodes`: what runs, and what the config reports. */
function status(cluster: BgpSimulation): string {
  const up = [...cluster.sessions.values()].filter((state) => state === 'Established');
  const { phase } = cluster.configState();
  return `${up.length} sessions, ${phase}: ${cluster.condition('SessionsEstablished')}`;
}

const message = (cluster: BgpSimulation): string => cluster.message('SessionsEstablished');

const metric = (cluster: BgpSimulation, name: string): number =>
  [...(cluster.service.metrics?.(cluster.state) ?? [])]
    .filter((one) => one.name === name)
    .reduce((sum, { value }) => sum + value, 0);

describe('a typo in routerNodeSelector', () => {
  it('is reported at once with the missing label, and closes the sessions after 10 minutes', () => {
    const cluster = running();
    cluster.config(givenConfig(typo)).rest();
    assert.equal(status(cluster), '6 sessions, Degraded: False NoRouterNodes');
    assert.match(
      message(cluster),
      /^no node has bgp-router=true \(.*\): 6 sessions of .* will be closed at \d{4}-\d\d-\d\d/,
    );
    assert.equal(cluster.routingState().phase, 'Ready', 'the network is still reachable');
    assert.equal(metric(cluster, 'bgp_sessions_closing'), 6);
    cluster.pass(400_000).restart().rest();
    cluster.pass(199_000);
    assert.equal(status(cluster), '6 sessions, Degraded: False NoRouterNodes');
    cluster.pass(62_000);
    assert.equal(status(cluster), '0 sessions, Degraded: False NoRouterNodes');
    assert.equal(cluster.routingState().phase, 'Degraded');
    assert.equal(cluster.condition('SessionsEstablished', 'prod'), 'False NoSession');
    assert.equal(metric(cluster, 'bgp_sessions_desired'), 6);
    assert.equal(metric(cluster, 'bgp_sessions_established'), 0);
    const events = cluster.log.length;
    cluster.restart().rest();
    assert.equal(cluster.log.length, events, 'a restart writes no event');
    cluster.config(givenConfig({ generation: 3 })).rest();
    assert.equal(cluster.routingState().phase, 'Ready');
  });

  it('changes nothing if it is corrected within ten minutes', () => {
    const cluster = running();
    const before = cluster.spec('FRRConfiguration', 'cudn-bgp-us-east-1a');
    cluster.config(givenConfig(typo)).rest();
    cluster.pass(60_000);
    cluster.config(givenConfig({ generation: 3 })).rest();
    assert.deepEqual(cluster.spec('FRRConfiguration', 'cudn-bgp-us-east-1a'), before);
    assert.equal(metric(cluster, 'bgp_sessions_closing'), 0);
    cluster.pass(1_200_000);
    assert.equal(status(cluster), '6 sessions, Ready: True Established');
  });

  it('does not delay a deletion', () => {
    const cluster = running();
    cluster.config(givenConfig(typo)).rest();
    cluster.deleteRouting('prod').deleteConfig().rest();
    assert.deepEqual([cluster.configs.size, cluster.names('FRRConfiguration')], [0, []]);
  });

  it('closes no session in AWS either, where zones without a router node are no failure', () => {
    const cluster = BgpSimulation.withNodes('a');
    const groups = [awsEndpoints('a', '10.0.1.1'), awsEndpoints('b', '10.0.2.1')];
    cluster.config(givenConfig({ zones: [], aws: givenAws }));
    cluster.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups });
    cluster.observeAws(awsDecided('uid-config', 'Ready', [])).rest();
    cluster.pass(120_000);
    assert.equal(cluster.configState().phase, 'Ready');
    cluster.config(givenConfig({ zones: [], aws: givenAws, ...typo }));
    cluster.observeAws(awsDecided('uid-config', 'Ready', [], { generation: 2 })).rest();
    assert.equal(status(cluster), '1 sessions, Degraded: False NoRouterNodes');
    assert.match(message(cluster), /^no node has bgp-router=true .*worker-a will be closed/);
  });
});

describe('a zone', () => {
  it('keeps its sessions for ten minutes after a typo in its selector', () => {
    const cluster = running();
    const wrong = zone('B', '10.0.2.91', '10.0.2.204');
    const zones = [zones3[0]!, wrong, zones3[2]!];
    cluster.config(givenConfig({ zones, generation: 2 })).rest();
    assert.match(status(cluster), /^6 sessions, Degraded/);
    assert.match(message(cluster), /zone=us-east-1B \(us-east-1B\): 2 sessions of worker-b/);
    cluster.pass(600_000);
    assert.match(status(cluster), /^4 sessions/);
  });

  it('loses its sessions at once when it is removed from the spec', () => {
    const cluster = running();
    cluster.config(givenConfig({ zones: zones3.slice(0, 2), generation: 2 })).rest();
    assert.equal(status(cluster), '4 sessions, Ready: True Established');
  });

  it('is reported as down when it has had no router node for a minute', () => {
    const cluster = running();
    cluster.removeNode('worker-b').rest();
    assert.match(status(cluster), /False SessionsDown$/);
    assert.match(message(cluster), /^4 of 6 .*no node has .* \(us-east-1b\)$/);
    cluster.pass(60_000);
    assert.match(status(cluster), /Degraded: False ZoneDown$/);
  });
});

describe('removing the router label', () => {
  it('from all nodes closes their sessions after ten minutes', () => {
    const cluster = running();
    for (const letter of 'abc') cluster.label(`worker-${letter}`, 'bgp_router');
    cluster.rest();
    cluster.pass(599_000);
    assert.equal(status(cluster), '6 sessions, Degraded: False NoRouterNodes');
    cluster.pass(1_000);
    assert.match(status(cluster), /^0 sessions/);
    for (const letter of 'abc') cluster.label(`worker-${letter}`, 'bgp_router', 'true');
    cluster.rest();
    assert.equal(cluster.configState().phase, 'Ready');
  });

  it('from the last node of a zone keeps its sessions at first', () => {
    const cluster = running();
    cluster.label('worker-b', 'bgp_router').rest();
    assert.match(status(cluster), /^6 sessions/);
    assert.match(message(cluster), /\(us-east-1b\): 2 sessions of worker-b will be closed/);
  });

  it('from one of two nodes of a zone closes the sessions of that node at once', () => {
    const cluster = running();
    cluster.addNode('worker-b2', 'b').rest();
    cluster.label('worker-b', 'bgp_router').rest();
    assert.equal(status(cluster), '6 sessions, Ready: True Established', 'those of b2, a and c');
  });
});

describe('a new CUDNBgpConfig', () => {
  it('is Degraded when no node has matched its selector for five minutes', () => {
    const cluster = BgpSimulation.withNodes('z');
    cluster.config(givenConfig({ routerNodeSelector: { bgp_router: 'none' } })).rest();
    assert.equal(status(cluster), '0 sessions, Configuring: False NoRouterNodes');
    cluster.pass(300_000);
    assert.equal(cluster.configState().phase, 'Degraded');
  });
});
