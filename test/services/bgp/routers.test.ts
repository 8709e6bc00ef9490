/** What happens to BGP sessions when a typo or a removed label leaves no router node. */
import assert from 'node:assert/strict';
import { BgpBench } from './bench.ts';
import { awsEndpoints, givenAws, givenConfig, givenRouting, zone, zones3 } from './givens.ts';
import { awsDecided } from '../publisher/bgp-decisions.ts';

const typo = { routerNodeSelector: { 'bgp-router': 'true' }, generation: 2 };

/** Three zones with a node each, and the network prod; all is Ready. */
async function running(): Promise<BgpBench> {
  const cluster = await BgpBench.ready('abc');
  cluster.namespace('app', 'prod');
  await cluster.routing(givenRouting()).rest();
  return cluster;
}

/** `6 sessions, Degraded: False NoRouterNodes`: what runs, and what the config reports. */
function status(cluster: BgpBench): string {
  const up = [...cluster.sessions.values()].filter((state) => state === 'Established');
  const { phase } = cluster.configState();
  return `${up.length} sessions, ${phase}: ${cluster.condition('SessionsEstablished')}`;
}

const message = (cluster: BgpBench): string => cluster.message('SessionsEstablished');

const metric = (cluster: BgpBench, name: string): number =>
  [...(cluster.service.metrics?.(cluster.state) ?? [])]
    .filter((one) => one.name === name)
    .reduce((sum, { value }) => sum + value, 0);

describe('a typo in routerNodeSelector', () => {
  it('names the missing label at once, and closes the sessions only with consent', async () => {
    const cluster = await running();
    await cluster.config(givenConfig(typo)).rest();
    assert.equal(status(cluster), '6 sessions, Degraded: False NoRouterNodes');
    assert.match(
      message(cluster),
      /^no node has bgp-router=true \(.*\): keeping 6 sessions of .*to undo.*to go on/,
    );
    assert.equal(cluster.routingState().phase, 'Ready', 'the network is still reachable');
    assert.equal(metric(cluster, 'bgp_sessions_closing'), 6);
    await cluster.pass(400_000);
    await cluster.restart().rest();
    await cluster.pass(3_600_000);
    assert.equal(status(cluster), '6 sessions, Degraded: False NoRouterNodes');
    const consent = /continue-rollout=(\S+)/.exec(message(cluster))?.[1] ?? '';
    const annotations = { 'sluice.dev/continue-rollout': consent };
    await cluster.config(givenConfig({ ...typo, annotations })).rest();
    await cluster.pass(62_000);
    assert.equal(status(cluster), '0 sessions, Degraded: False NoRouterNodes');
    assert.equal(cluster.routingState().phase, 'Degraded');
    assert.equal(cluster.condition('SessionsEstablished', 'prod'), 'False NoSession');
    assert.equal(metric(cluster, 'bgp_sessions_desired'), 6);
    assert.equal(metric(cluster, 'bgp_sessions_established'), 0);
    const events = cluster.log.length;
    await cluster.restart().rest();
    assert.equal(cluster.log.length, events, 'a restart writes no event');
    await cluster.config(givenConfig({ generation: 3 })).rest();
    assert.equal(cluster.routingState().phase, 'Ready');
  });

  it('changes nothing if it is corrected within ten minutes', async () => {
    const cluster = await running();
    const before = cluster.spec('FRRConfiguration', 'cudn-bgp-us-east-1a');
    await cluster.config(givenConfig(typo)).rest();
    await cluster.pass(60_000);
    await cluster.config(givenConfig({ generation: 3 })).rest();
    assert.deepEqual(cluster.spec('FRRConfiguration', 'cudn-bgp-us-east-1a'), before);
    assert.equal(metric(cluster, 'bgp_sessions_closing'), 0);
    await cluster.pass(1_200_000);
    assert.equal(status(cluster), '6 sessions, Ready: True Established');
  });

  it('does not delay a deletion', async () => {
    const cluster = await running();
    await cluster.config(givenConfig(typo)).rest();
    await cluster.deleteRouting('prod').deleteConfig().rest();
    assert.deepEqual([cluster.configs.size, cluster.names('FRRConfiguration')], [0, []]);
  });

  it('closes no session in AWS, where a zone without a router node is no failure', async () => {
    const cluster = BgpBench.withNodes('a');
    const groups = [awsEndpoints('a', '10.0.1.1'), awsEndpoints('b', '10.0.2.1')];
    cluster.config(givenConfig({ zones: [], aws: givenAws }));
    cluster.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups });
    await cluster.observeAws(awsDecided('uid-config', 'Ready', [])).rest();
    await cluster.pass(120_000);
    assert.equal(cluster.configState().phase, 'Ready');
    cluster.config(givenConfig({ zones: [], aws: givenAws, ...typo }));
    await cluster.observeAws(awsDecided('uid-config', 'Ready', [], { generation: 2 })).rest();
    assert.equal(status(cluster), '1 sessions, Degraded: False NoRouterNodes');
    assert.match(message(cluster), /^no node has bgp-router=true .*keeping 1 session of worker-a/);
  });
});

describe('a zone', () => {
  it('keeps its sessions for ten minutes after a typo in its selector', async () => {
    const cluster = await running();
    const wrong = zone('B', '10.0.2.91', '10.0.2.204');
    const zones = [zones3[0]!, wrong, zones3[2]!];
    await cluster.config(givenConfig({ zones, generation: 2 })).rest();
    assert.match(status(cluster), /^6 sessions, Degraded/);
    assert.match(message(cluster), /zone=us-east-1B \(us-east-1B\): 2 sessions of worker-b/);
    await cluster.pass(600_000);
    assert.match(status(cluster), /^4 sessions/);
  });

  it('loses its sessions at once when it is removed from the spec', async () => {
    const cluster = await running();
    await cluster.pass(60_000);
    await cluster.config(givenConfig({ zones: zones3.slice(0, 2), generation: 2 })).rest();
    assert.equal(status(cluster), '4 sessions, Ready: True Established');
  });

  it('is reported as down when it has had no router node for a minute', async () => {
    const cluster = await running();
    await cluster.removeNode('worker-b').rest();
    assert.match(status(cluster), /False SessionsDown$/);
    assert.match(message(cluster), /^4 of 6 .*no node has .* \(us-east-1b\)$/);
    await cluster.pass(60_000);
    assert.match(status(cluster), /Degraded: False ZoneDown$/);
  });
});

describe('removing the router label', () => {
  it('from all nodes closes their sessions after ten minutes', async () => {
    const cluster = await running();
    for (const letter of 'abc') cluster.label(`worker-${letter}`, 'bgp_router');
    await cluster.rest();
    await cluster.pass(599_000);
    assert.equal(status(cluster), '6 sessions, Degraded: False NoRouterNodes');
    await cluster.pass(1_000);
    assert.match(status(cluster), /^0 sessions/);
    for (const letter of 'abc') cluster.label(`worker-${letter}`, 'bgp_router', 'true');
    await cluster.rest();
    assert.equal(cluster.configState().phase, 'Ready');
  });

  it('from the last node of a zone keeps its sessions at first', async () => {
    const cluster = await running();
    await cluster.label('worker-b', 'bgp_router').rest();
    assert.match(status(cluster), /^6 sessions/);
    assert.match(message(cluster), /\(us-east-1b\): 2 sessions of worker-b will be closed/);
  });

  it('from one of two nodes of a zone closes the sessions of that node at once', async () => {
    const cluster = await running();
    await cluster.addNode('worker-b2', 'b').rest();
    await cluster.label('worker-b', 'bgp_router').rest();
    assert.equal(status(cluster), '6 sessions, Ready: True Established', 'those of b2, a and c');
  });
});

describe('a new CUDNBgpConfig', () => {
  it('is Degraded when no node has matched its selector for five minutes', async () => {
    const cluster = BgpBench.withNodes('z');
    await cluster.config(givenConfig({ routerNodeSelector: { bgp_router: 'none' } })).rest();
    assert.equal(status(cluster), '0 sessions, Configuring: False NoRouterNodes');
    await cluster.pass(300_000);
    assert.equal(cluster.configState().phase, 'Degraded');
  });
});

describe('a removed router label that bgp reads late', () => {
  it('counts from the next cycle, so the last router of a zone keeps its sessions', async () => {
    const cluster = await running();
    cluster.label('worker-a', 'bgp_router');
    cluster.nowMs += 30_000;
    await cluster.rest();
    assert.match(status(cluster), /^6 sessions/);
  });
});
