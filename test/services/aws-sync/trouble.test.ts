/** AWS: credentials, permissions, throttling and lost connections. */
import assert from 'node:assert/strict';
import { canonicalJson } from '../../../core/json.ts';
import { ACCOUNT } from '../../../dev/emulators/aws/control.ts';
import { theCloud } from '../../../services/aws-sync/adapter.ts';
import {
  calls,
  condition,
  existingPeer,
  living,
  message,
  node,
  scene,
  seen,
  standing,
  synced,
} from './cluster.ts';

const MINUTE = 60_000;
const DISCOVERED = 'AWSEndpointsDiscovered';

describe('aws-sync', () => {
  it('reports invalid credentials at once, and recovers without a restart', async () => {
    const s = scene();
    const good = s.bench.key;
    s.bench.key = { ...good, secret: 'x', id: 'AKIAUNKNOWN00000000' };
    await s.bench.run(5_000);
    assert.equal(standing(s.bench, DISCOVERED), 'False AWSCredentialsInvalid');
    assert.equal(s.bench.last('AwsDecided')?.phase, 'Degraded');
    await s.bench.run(5 * MINUTE);
    const tries = s.bench.aws.calls().length;
    assert.ok(tries <= 12, `${tries} calls in five minutes`);
    s.bench.key = good;
    await s.bench.run(2 * MINUTE);
    assert.equal(s.bench.last('AwsDecided')?.phase, 'Ready');
    assert.equal(living(s).length, 6);
  });

  it('does not call AWS more often when the clock of the watcher is ahead', async () => {
    const s = scene();
    await s.bench.run(2 * MINUTE);
    const before = s.bench.aws.calls().length;
    await s.bench.run(5 * MINUTE);
    const usual = s.bench.aws.calls().length - before;
    s.bench.watcherAheadMs = 10 * MINUTE;
    s.edit({});
    await s.bench.run(5 * MINUTE);
    const now = s.bench.aws.calls().length - before - usual;
    assert.ok(now < 2 * usual, `${now} calls in five minutes, ${usual} before`);
  });

  it('renews expired credentials without a report', async () => {
    const s = scene();
    await s.bench.run(2 * MINUTE);
    const before = s.bench.events.length;
    s.bench.aws.fault({ action: 'DescribeRouteServers', kind: 'expired' });
    await s.bench.run(5 * MINUTE);
    const kinds = s.bench.events.slice(before).map(({ event }) => event.kind);
    assert.deepEqual(new Set(kinds), new Set(['AwsDecided']));
    assert.equal(s.bench.last('AwsDecided')?.phase, 'Ready');
  });

  it('names a missing permission and continues with its other work', async () => {
    const s = scene();
    s.bench.aws.deny('ec2:AuthorizeSecurityGroupIngress');
    await s.bench.run(2 * MINUTE);
    assert.equal(standing(s.bench), 'False AWSReconcileFailed');
    const { message = '' } = condition(s.bench, 'AWSResourcesReconciled') ?? {};
    assert.match(message, /ec2:AuthorizeSecurityGroupIngress is not allowed/);
    assert.equal(calls(s, 'ModifyNetworkInterfaceAttribute'), 3);
    assert.ok(calls(s, 'CreateRouteServerPeer') <= 6 * 5);
    s.bench.aws.allow('ec2:AuthorizeSecurityGroupIngress');
    await s.bench.run(2 * MINUTE);
    assert.equal(standing(s.bench), 'True Reconciled');
  });

  it('never writes an account id or an encoded message', async () => {
    const s = scene();
    for (const action of ['CreateRouteServerPeer', 'DescribeInstances', 'CreateTags'])
      s.bench.aws.deny(action);
    await s.bench.run(MINUTE);
    s.bench.aws.deny('DescribeRouteServers');
    await s.bench.run(MINUTE);
    const text = canonicalJson(s.bench.events);
    assert.match(text, /is not allowed/);
    assert.ok(!text.includes(ACCOUNT));
    assert.doesNotMatch(text, /[A-Za-z0-9+/_-]{80,}/);
    assert.doesNotMatch(text, /arn:aws:iam::\d/);
  });

  it('reports throttling only after two minutes', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    const before = s.bench.events.length;
    s.bench.aws.fault({ action: 'DescribeRouteServers', kind: 'throttle', times: Infinity });
    await s.bench.run(50_000);
    assert.ok(s.bench.aws.calls().some(({ code }) => code === 'RequestLimitExceeded'));
    assert.equal(s.bench.events.length, before, 'less than two minutes after the last good look');
    await s.bench.run(30_000);
    assert.equal(standing(s.bench, DISCOVERED), 'False AWSDiscoveryFailed');
    assert.equal(standing(s.bench, 'AWSResourcesReconciled'), 'Unknown NotDiscovered');
    s.bench.aws.clearFaults();
    await s.bench.run(90_000);
    assert.equal(s.bench.last('AwsDecided')?.phase, 'Ready');
    s.bench.aws.check();
  });

  it('reports a refused connection only after two minutes', async () => {
    const s = scene();
    s.bench.network.isCut = true;
    await s.bench.run(110_000);
    assert.notEqual(standing(s.bench, DISCOVERED), 'False AWSDiscoveryFailed');
    await s.bench.run(MINUTE);
    assert.equal(standing(s.bench, DISCOVERED), 'False AWSDiscoveryFailed');
    s.bench.network.isCut = false;
    await s.bench.run(90_000);
    assert.equal(s.bench.last('AwsDecided')?.phase, 'Ready');
  });

  it('offers its lease without a network, to a standby whose discovery succeeds', async () => {
    const { bench } = scene();
    const dependency = theCloud(bench.open());
    assert.ok('test' in dependency);
    const isPassed = async () => {
      let result: boolean | undefined;
      const { signal } = new AbortController();
      void dependency.test(bench.state, signal).then((passed) => (result = passed));
      await bench.until('the standby has an answer', 5 * MINUTE, () => result !== undefined);
      return result;
    };
    bench.network.isCut = true;
    await bench.until('the cloud is lost', MINUTE, () => dependency.isLost(bench.state));
    assert.equal(await isPassed(), false);
    bench.network.isCut = false;
    assert.equal(await isPassed(), true);
    await bench.until('the cloud is back', 2 * MINUTE, () => !dependency.isLost(bench.state));
    // Another replica has the same permissions.
    bench.aws.deny('DescribeRouteServers');
    await bench.run(10 * MINUTE);
    assert.equal(dependency.isLost(bench.state), false);
  });

  it('reports a region without Route Servers at once', async () => {
    const s = scene();
    s.bench.region.state.disabled = true;
    await s.bench.run(5_000);
    assert.equal(standing(s.bench, DISCOVERED), 'False AWSDiscoveryFailed');
  });

  for (const kind of ['fail-after-apply', 'lost-reply', 'hang-after-apply'] as const)
    it(`looks for a created peer before it creates it again: ${kind}`, async () => {
      const s = scene();
      s.bench.aws.fault({ action: 'CreateRouteServerPeer', kind, times: 6 });
      await s.bench.run(5 * MINUTE);
      assert.equal(living(s).length, 6);
      assert.equal(calls(s, 'CreateRouteServerPeer'), 6);
      assert.equal(standing(s.bench), 'True Reconciled');
      s.bench.aws.check();
    });

  it('finds a peer that it created without tags although the list lags', async () => {
    const manners = { tagOnCreate: false, lagsMs: [0, 9_000, 25_000] };
    const s = scene({ awsOptions: manners, aws: { adoptionPolicy: 'Never' } });
    s.bench.aws.fault({ action: 'CreateRouteServerPeer', kind: 'lost-reply', times: 3 });
    await s.bench.run(8 * MINUTE);
    assert.equal(calls(s, 'CreateRouteServerPeer'), 6);
    assert.equal(standing(s.bench), 'True Reconciled');
    s.bench.aws.check();
  });

  it('creates no second peer when the log is lost right after a create', async () => {
    const s = scene({ awsOptions: { lagsMs: [25_000] } });
    await s.bench.until('the first peer is made', MINUTE, () => living(s).length > 0);
    const aws = '{"routeServers":[]}';
    const status = { phase: 'Progressing', observedGeneration: 1, conditions: [], aws };
    s.bench.forget(...synced, ...s.nodes, seen({ ...s.config, status }));
    await s.bench.run(2 * MINUTE);
    assert.equal(calls(s, 'CreateRouteServerPeer'), 6, 'none was made twice');
    assert.equal(standing(s.bench), 'True Reconciled');
    s.bench.aws.check();
  });

  it('leaves no new peer behind when the log is lost and the config is deleted', async () => {
    const s = scene({ awsOptions: { lagsMs: [25_000] } });
    await s.bench.until('the first peer is made', MINUTE, () => living(s).length > 0);
    const aws = '{"routeServers":[]}';
    const status = { phase: 'Progressing', observedGeneration: 1, conditions: [], aws };
    s.bench.forget(...synced, ...s.nodes, seen({ ...s.config, status, deleting: true }));
    const isReleased = () => s.bench.last('AwsDecided')?.released === true;
    await s.bench.until('the config may go', 10 * MINUTE, isReleased);
    assert.deepEqual(living(s), []);
  });

  it('creates its first peers at once', async () => {
    const s = scene();
    await s.bench.until('all peers are made', 20_000, () => living(s).length === 6);
  });

  it('adopts a peer that AWS reports as a duplicate', async () => {
    const s = scene({ awsOptions: { duplicatePeers: 'reject', lagsMs: [0, 60_000] } });
    existingPeer(s);
    await s.bench.run(5 * MINUTE);
    assert.equal(standing(s.bench), 'True Reconciled');
    assert.equal(living(s).length, 6);
  });

  it('creates the other peers while one endpoint refuses them', async () => {
    const s = scene();
    const when = { RouteServerEndpointId: s.made.endpoints[0]?.id ?? '' };
    s.bench.aws.fault({
      action: 'CreateRouteServerPeer',
      kind: 'error',
      when,
      times: Infinity,
      code: 'InvalidParameterValue',
      message: 'not today',
    });
    await s.bench.run(2 * MINUTE);
    assert.equal(living(s).length, 5);
    assert.match(message(s.bench), /8 of 9 .* ready, 1 failed/);
  });

  it('changes nothing after a failed list', async () => {
    const s = scene();
    await s.bench.run(MINUTE);
    s.bench.aws.fault({ action: 'DescribeRouteServerPeers', kind: 'internal', times: Infinity });
    const machine = s.bench.region.instance({ subnet: s.made.subnets[0]?.id ?? '' });
    s.bench.observe(node('worker-9', machine));
    const before = s.bench.aws.mutations().length;
    await s.bench.run(90_000);
    assert.equal(s.bench.aws.mutations().length, before);
    s.bench.aws.check();
  });
});

describe('aws-sync, when all is reconciled', () => {
  it('makes four calls a minute, all of them reads, and writes no event', async () => {
    const s = scene();
    await s.bench.run(2 * MINUTE);
    const before = s.bench.events.length;
    s.bench.aws.clearLog();
    s.bench.aws.rest(5 * 60);
    await s.bench.run(60 * MINUTE);
    assert.equal(s.bench.events.length, before);
    assert.equal(s.bench.aws.calls().length, 4 * 60);
    s.bench.aws.check();
  });

  it('writes and changes nothing after a restart', async () => {
    const s = scene();
    await s.bench.run(2 * MINUTE);
    const before = s.bench.events.length;
    const changes = s.bench.aws.mutations().length;
    s.bench.restart();
    await s.bench.run(3 * MINUTE);
    assert.deepEqual(
      s.bench.events.slice(before).map(({ event }) => event.kind),
      [],
    );
    assert.equal(s.bench.aws.mutations().length, changes);
  });
});
