/** Results for an earlier spec must not be taken for results of the current one. */
import assert from 'node:assert/strict';
import type { BgpConfig } from '../../../core/events/bgp.ts';
import type { Event } from '../../../core/events/event.ts';
import { defaultTimes } from '../../../services/aws-sync/actions.ts';
import { awsSync } from '../../../services/aws-sync/service.ts';
import { type PublisherHarness, routingHarness } from '../publisher/harness.ts';
import {
  awsDecided,
  condition,
  configDecided,
  config as configObject,
  standing,
} from '../publisher/bgp-decisions.ts';
import { BgpBench } from './bench.ts';
import { CONFIG_FINALIZER, givenAws, givenConfig, neighbor, zone, zones3 } from './givens.ts';
import { updateOvnk } from './ovnk.ts';
import { MINUTE, nextHops, routed, zonesWith } from './routed.ts';

const inAws = (generation: number): BgpConfig =>
  givenConfig({ zones: [], aws: givenAws, generation });

describe('a CUDNBgpConfig whose spec is edited', () => {
  it('waits for a new result from AWS when spec.aws comes back', async () => {
    const cluster = BgpBench.withNodes('a');
    cluster.config(givenConfig({ zones: zones3.slice(0, 1), generation: 2 }));
    cluster.observeAws(awsDecided('uid-config', 'Ready', [], { generation: 2, released: true }));
    await cluster.rest();
    assert.equal(cluster.configState().phase, 'Ready');
    await cluster.config(inAws(3)).rest();
    assert.equal(cluster.configState().phase, 'Configuring');
    await cluster.observeAws(awsDecided('uid-config', 'Degraded', [], { generation: 3 })).rest();
    assert.equal(cluster.configState().phase, 'Degraded');
  });

  it('keeps its finalizer although AWS was released for a spec without spec.aws', async () => {
    const cluster = BgpBench.withNodes('a');
    cluster.config(givenConfig({ generation: 2 }));
    cluster.observeAws(awsDecided('uid-config', 'Ready', [], { generation: 2, released: true }));
    await cluster.rest();
    await cluster.config({ ...inAws(4), deleting: true, finalizers: [CONFIG_FINALIZER] }).rest();
    assert.equal(cluster.condition('DeletionBlocked'), 'True AWSResourcesExist');
    cluster.observeAws(awsDecided('uid-config', 'Ready', [], { generation: 4, released: true }));
    await cluster.rest();
    assert.equal(cluster.configs.size, 0);
  });

  it('withdraws only objects that were never created when it moves to AWS', async () => {
    const cluster = BgpBench.withNodes('ab');
    await cluster.config(givenConfig({ zones: zones3.slice(0, 1) })).rest();
    cluster.publisherStopped = true;
    await cluster.config(givenConfig({ zones: zones3.slice(0, 2), generation: 2 })).rest();
    const presence = (name: string): string =>
      cluster.desired.get(`FRRConfiguration/${name}`)?.desired ?? '';
    assert.equal(presence('cudn-bgp-us-east-1b'), 'present', 'it cannot be created');
    await cluster.config(inAws(3)).rest();
    assert.equal(presence('cudn-bgp-us-east-1b'), 'absent');
    assert.equal(presence('cudn-bgp-us-east-1a'), 'present');
    cluster.publisherStopped = false;
    await cluster.rest();
    assert.deepEqual(cluster.names('FRRConfiguration'), ['cudn-bgp-us-east-1a']);
    assert.equal(cluster.condition('FRRConfigurationApplied'), 'Unknown WaitingForNeighbors');
  });

  it('withdraws an edit that was refused before it moved to AWS', async () => {
    const cluster = await BgpBench.ready('a');
    const running = cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1a')?.spec;
    cluster.publisherStopped = true;
    await cluster.config(givenConfig({ zones: [zone('a', '10.0.1.99')], generation: 2 })).rest();
    await cluster.config(inAws(3)).rest();
    assert.equal(cluster.desired.get('FRRConfiguration/cudn-bgp-us-east-1a')?.spec, running);
  });
});

describe('an invalid CUDNBgpConfig that an old schema accepts', () => {
  const zoneOf = (
    nodeSelector: Readonly<Record<string, string>>,
    ...neighbors: readonly ReturnType<typeof neighbor>[]
  ): Partial<BgpConfig> => ({ zones: [{ nodeSelector, neighbors }] });
  const address = 'availabilityZones[0].neighbors[0].address: "10.0.0.300" is not';
  const twice = 'neighbors[1].remoteASN: ::ffff:10.0.1.1 has 2 here, but 1 earlier in the list';
  const invalid: Readonly<Record<string, Partial<BgpConfig>>> = {
    'spec.bgp.localASN: 0 is not an ASN': { localASN: 0 },
    'spec.bgp.livenessDetection: "ping" must be bfd or': { livenessDetection: 'ping' },
    'spec.bgp.connectTime: "soon" is not a duration': { connectTime: 'soon' },
    '"not/a/key" is not a valid label key': { routerNodeSelector: { 'not/a/key': '' } },
    'set spec.aws or spec.bgp.availabilityZones, not both': { aws: givenAws },
    'spec.bgp.availabilityZones: required': { zones: [] },
    'nodeSelector: zone: "a b" is no': zoneOf({ zone: 'a b' }, neighbor('10.0.1.1')),
    'availabilityZones[0].neighbors: at least one': zoneOf({}),
    [address]: zoneOf({}, neighbor('10.0.0.300')),
    'neighbors[0].remoteASN: 0 is not': zoneOf({}, neighbor('10.0.1.1', 0)),
    [twice]: zoneOf({}, neighbor('10.0.1.1', 1), neighbor('::ffff:10.0.1.1', 2)),
  };
  for (const [words, more] of Object.entries(invalid))
    it(`reports the invalid field: ${words}`, async () => {
      const cluster = BgpBench.withNodes('a');
      await cluster.config(givenConfig({ zones: zones3.slice(0, 1), ...more })).rest();
      assert.equal(cluster.condition('FRRConfigurationApplied'), 'False ApplyFailed');
      assert.ok(cluster.message('FRRConfigurationApplied').includes(words));
      assert.equal(cluster.configState().phase, 'Degraded');
      assert.deepEqual(cluster.names('FRRConfiguration'), []);
    });

  it('keeps the running FRRConfigurations until it is corrected', async () => {
    const cluster = BgpBench.withNodes('a');
    const zones = zones3.slice(0, 1);
    await cluster.config(givenConfig({ zones })).rest();
    const before = cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1a');
    await cluster.config(givenConfig({ zones, localASN: 0, generation: 2 })).rest();
    assert.deepEqual(cluster.object('FRRConfiguration', 'cudn-bgp-us-east-1a'), before);
    assert.equal(cluster.condition('SessionsEstablished'), 'Unknown InvalidSpec');
    await cluster.config(givenConfig({ zones, generation: 3 })).rest();
    assert.equal(cluster.configState().phase, 'Ready');
  });
});

describe('aws-sync', () => {
  it('reports Pending when spec.aws comes back after it had released everything', () => {
    const service = awsSync({ times: defaultTimes, peersPerEndpoint: 20 });
    const state = service.initialState();
    let sequence = 0;
    const apply = (stream: 'watcher' | 'aws-sync', event: Event): void => {
      const stored = { stream, sequence: ++sequence, atMs: 1, causes: [], summary: '', event };
      service.apply(state, stored);
    };
    apply('aws-sync', awsDecided('uid-config', 'Ready', [], { generation: 2, released: true }));
    apply('watcher', { kind: 'BgpConfigObserved', config: inAws(3) });
    service.advanceTime(state, 2);
    const events = service.decide(state).events.map(({ event }) => event);
    const [decided] = events.filter((event) => event.kind === 'AwsDecided');
    assert.deepEqual(
      [decided?.generation, decided?.phase, decided?.released, decided?.conditions[0]?.reason],
      [3, 'Pending', false, 'Discovering'],
    );
  });
});

describe('the status of an edited CUDNBgpConfig in AWS', () => {
  const found = condition('AWSEndpointsDiscovered', 'True', 'Discovered');
  const ready = condition('FRRNamespaceReady', 'True', 'Ready');

  async function edited(): Promise<{ bench: PublisherHarness; uid: string }> {
    const bench = routingHarness();
    const uid = configObject(bench, true);
    bench.receive('bgp', configDecided(uid, 'Ready', [ready]));
    bench.receive('aws-sync', awsDecided(uid, 'Ready', [found], { status: '{"routeServers":[]}' }));
    await bench.rest();
    bench.model.edit('cudnbgpconfigs', 'cluster', ({ spec }) => (spec.bgp.localASN = 65_002));
    await bench.rest();
    bench.writes();
    bench.receive('bgp', configDecided(uid, 'Configuring', [ready], { generation: 2 }));
    await bench.rest();
    return { bench, uid };
  }

  it('is written once when bgp and aws-sync decide within a second', async () => {
    const { bench, uid } = await edited();
    await bench.pass(500);
    bench.receive('aws-sync', awsDecided(uid, 'Ready', [found], { generation: 2 }));
    await bench.pass(5_000);
    assert.deepEqual(bench.writes(), ['PATCH cudnbgpconfigs/cluster/status']);
    assert.equal(standing(bench, found.type).status, 'True');
  });

  it('shows AWS as Unknown until aws-sync has read the new spec', async () => {
    const { bench, uid } = await edited();
    await bench.pass(5_000);
    const { phase, observedGeneration, aws } = bench.model.get('cudnbgpconfigs', 'cluster').status;
    assert.deepEqual([phase, observedGeneration, aws], ['Configuring', 2, undefined]);
    const unknown = standing(bench, found.type);
    assert.deepEqual([unknown.reason, unknown.observedGeneration], ['NotJudged', 2]);
    bench.receive('bgp', configDecided(uid, 'Ready', [ready], { generation: 2 }));
    bench.receive('aws-sync', awsDecided(uid, 'Ready', [found], { generation: 2 }));
    await bench.rest();
    assert.equal(standing(bench, found.type).status, 'True');
  });
});

describe('a CUDNBgpConfig that is deleted before FRR was enabled', () => {
  it('does not claim that FRR is being enabled', async () => {
    const cluster = BgpBench.withNodes('a');
    await cluster.config({ ...inAws(1), deleting: true, finalizers: ['ours'] }).rest();
    assert.equal(cluster.condition('NetworkOperatorPatched'), 'Unknown Deleting');
    assert.equal(cluster.spec('Network', 'cluster') instanceof Object, true);
    assert.equal(cluster.condition('DeletionBlocked'), 'True AWSResourcesExist');
  });
});

describe('one edit of an FRRConfiguration by another client', () => {
  const HOME = 'cudn-bgp-us-east-1a';

  async function edited(): Promise<BgpBench> {
    const cluster = await routed('ab');
    const spec = cluster.object('FRRConfiguration', HOME)?.spec.replace('64512', '64999') ?? '';
    cluster.put('FRRConfiguration', HOME, { spec });
    return cluster;
  }

  const writtenBy = (cluster: BgpBench, from: number): readonly string[] =>
    cluster.log
      .slice(from)
      .flatMap(({ event }) => (event.kind === 'ObjectObserved' ? event.observed.name : []));

  it('is undone once, and begins no rollout', async () => {
    const cluster = await edited();
    const { length } = cluster.log;
    await cluster.rest();
    await cluster.pass(MINUTE);
    assert.deepEqual([writtenBy(cluster, length), zonesWith(cluster, '64999')], [[HOME], '']);
  });

  it('is undone in a turn within seconds if a copy has got it first', async () => {
    const cluster = await edited();
    updateOvnk(cluster);
    await cluster.rest();
    await cluster.pass(10_000);
    assert.deepEqual([zonesWith(cluster, '64999'), nextHops(cluster)], ['', 'ab']);
  });
});
