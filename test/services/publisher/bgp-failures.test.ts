/** Writes for BGP routing that fail: reported on their owner, retried, and not blocking others. */
import assert from 'node:assert/strict';
import type { KubeAnswer } from '../../../core/ports.ts';
import type { Json } from './cluster-model.ts';
import { type PublisherHarness, routingHarness } from './harness.ts';
import {
  condition,
  config,
  configDecided,
  decided,
  frr,
  frrIn,
  frrSpec,
  LABELS,
  routing,
  routingDecided,
  standing,
} from './bgp-decisions.ts';
import { answer } from './harness.ts';

const TYPE = 'FRRConfigurationApplied';
const WEBHOOK = '"frrconfigurationsvalidationwebhook.metallb.io"';
const DOWN = `Internal error occurred: failed calling webhook ${WEBHOOK}`;
const WHY =
  `admission webhook ${WEBHOOK} denied the request: ` +
  'multiple asns specified for 10.0.1.47: resource is invalid for node worker-1';
const DENIED = answer(403, {}, WHY);

/** bgp waits for cudn-bgp-a and cudn-bgp-b; writes of cudn-bgp-a get this answer. */
async function failing(
  given: KubeAnswer,
  reason = 'Applying',
  message = 'being applied',
): Promise<PublisherHarness> {
  const bench = routingHarness();
  const uid = config(bench);
  bench.model.fault = ({ method, path, body }) => {
    const target = method === 'POST' ? (body as Json).metadata?.name : path.split('?')[0];
    return String(target).endsWith('cudn-bgp-a') ? given : undefined;
  };
  const applying = condition(TYPE, 'False', reason, message);
  bench.receive('bgp', configDecided(uid, 'Configuring', [applying]));
  return await bench.append('bgp', frr(), decided('FRRConfiguration', 'cudn-bgp-b'));
}

const phaseOf = ({ model }: PublisherHarness): string =>
  model.get('cudnbgpconfigs', 'cluster').status.phase;

/** The attempts to write cudn-bgp-a since the last call. */
const attempts = (bench: PublisherHarness): number =>
  bench.writes().filter((write) => write.endsWith('/cudn-bgp-a')).length;

describe('a write that an admission webhook denies', () => {
  it('is reported with the object, the node and the reason, as Degraded', async () => {
    const bench = await failing(DENIED);
    const { reason, message } = standing(bench, TYPE);
    assert.deepEqual([reason, phaseOf(bench)], ['ApplyFailed', 'Degraded']);
    assert.equal(message, `FRRConfiguration cudn-bgp-a is denied: ${WHY}`);
  });

  it('keeps the cause that bgp has found', async () => {
    const bench = await failing(DENIED, 'ApplyFailed', 'theirs conflicts');
    assert.match(standing(bench, TYPE).message, /^theirs conflicts; .* is denied/);
  });

  it('is retried even if the clock was set back', async () => {
    const bench = await failing(DENIED);
    assert.equal(attempts(bench), 1);
    bench.putBack(100_000);
    await bench.pass(300_000);
    assert.ok(attempts(bench) > 1);
  });

  it('is retried every 30 s, reported once, and does not block other objects', async () => {
    const bench = await failing(DENIED);
    assert.ok(bench.model.get('frrconfigurations', 'cudn-bgp-b') !== undefined);
    await bench.pass(30_000);
    attempts(bench);
    await bench.pass(300_000);
    const many = attempts(bench);
    assert.ok(many >= 10 && many <= 20, `${many} attempts in 5 minutes`);
    const outcomes = bench.outcomes().filter(({ event }) => event.kind === 'ObjectPublished');
    assert.equal(outcomes.length, 2, 'one for each object');
    const statuses = bench.model.requests.filter(({ path }) => path.includes('/status'));
    assert.ok(statuses.length <= 2, `${statuses.length} statuses`);
  });

  it('is retried at once after a new decision', async () => {
    const bench = await failing(DENIED);
    attempts(bench);
    await bench.append('bgp', frr({ spec: { ...frrSpec, nodeSelector: {} } }));
    assert.equal(attempts(bench), 1);
  });

  it('is retried at once if the object was replaced', async () => {
    const bench = await failing(DENIED);
    bench.model.fault = () => undefined;
    const metadata = { name: 'cudn-bgp-a', labels: LABELS };
    const { uid } = bench.model.put('frrconfigurations', { metadata, spec: {} }).metadata;
    await bench.append('bgp', frr({ uid }));
    assert.deepEqual(frrIn(bench).spec, frrSpec);
  });

  it('is no longer reported once it succeeds', async () => {
    const bench = await failing(DENIED);
    bench.model.fault = () => undefined;
    await bench.pass(30_000);
    const { reason } = standing(bench, TYPE);
    assert.deepEqual([reason, phaseOf(bench)], ['Applying', 'Configuring']);
  });

  it('is retried after a restart without another report', async () => {
    const bench = await failing(DENIED);
    bench.writes();
    bench.outcomes();
    await bench.restart();
    assert.deepEqual(bench.writes(), ['POST frrconfigurations/cudn-bgp-a']);
    await bench.restart({ order: (log) => log.toReversed() });
    assert.deepEqual(bench.writes(), ['POST frrconfigurations/cudn-bgp-a']);
    assert.deepEqual(bench.outcomes(), []);
  });
});

describe('a write whose webhook is down', () => {
  for (const [status, why] of [
    [500, `${DOWN}: connection refused`],
    [503, 'no endpoints available for webhook'],
    [504, 'failed calling webhook: context deadline exceeded'],
    [0, 'connect ECONNREFUSED'],
  ] as const)
    it(`is retried ever less often, but is not Degraded: status ${status}`, async () => {
      const bench = await failing(answer(status, {}, why));
      const { reason, message } = standing(bench, TYPE);
      assert.deepEqual([reason, phaseOf(bench)], ['ApplyFailed', 'Configuring']);
      assert.ok(message.includes(why), message);
      attempts(bench);
      await bench.pass(1_000);
      assert.ok(attempts(bench) >= 2, 'soon');
      await bench.pass(600_000);
      const many = attempts(bench);
      assert.ok(many >= 19 && many <= 45, `${many} attempts in ten minutes`);
      bench.model.fault = () => undefined;
      await bench.pass(31_000);
      assert.ok(frrIn(bench) !== undefined);
      assert.equal(standing(bench, TYPE).reason, 'Applying');
    });

  it('is reported once although the client port in the message changes', async () => {
    const bench = routingHarness();
    const uid = config(bench);
    let port = 40_000;
    bench.model.fault = ({ method }) =>
      method === 'POST'
        ? answer(500, {}, `${DOWN}: read tcp 10.0.0.5:${port++}->10.0.0.9:9443: reset`)
        : undefined;
    await bench.append('bgp', configDecided(uid, 'Configuring', []), frr());
    bench.writes();
    await bench.pass(120_000);
    const others = bench.writes().filter((write) => !write.startsWith('POST'));
    assert.deepEqual(others, []);
  });
});

describe('a write that violates the schema', () => {
  it('is reported with the required version if the CRD declares ASNs as int32', async () => {
    const invalid =
      'FRRConfiguration.frrk8s.metallb.io "cudn-bgp-a" is invalid: spec.bgp.routers[0].asn: ' +
      'Invalid value: Maximum boundary value must be of type integer with format int32 in ' +
      'spec.bgp.routers[0].asn';
    const bench = await failing(answer(422, {}, invalid));
    const { reason, message } = standing(bench, TYPE);
    assert.deepEqual([reason, phaseOf(bench)], ['ApplyFailed', 'Degraded']);
    assert.match(message, /refused as invalid: .*int32/);
    assert.match(message, /bring frr-k8s, or its CRDs, to 0\.0\.25 or later$/);
    attempts(bench);
    await bench.pass(300_000);
    const many = attempts(bench);
    assert.ok(many >= 10 && many <= 25, `${many} attempts in 5 minutes`);
  });

  it('is recognized by its status code, whatever the name of the object', async () => {
    const invalid = 'FRRConfiguration "testing-cudn-bgp-a" is invalid: spec: Required value';
    const bench = await failing(answer(422, {}, invalid));
    assert.equal(standing(bench, TYPE).reason, 'ApplyFailed');
  });
});

describe('a failed write', () => {
  it('waits until its kind is served again', async () => {
    const bench = await failing(answer(404, {}, 'could not find the requested resource'));
    const kind = { kind: 'KindObserved', plural: 'frrconfigurations' } as const;
    await bench.append('watcher', { ...kind, served: false });
    attempts(bench);
    await bench.pass(120_000);
    assert.equal(attempts(bench), 0);
    bench.model.fault = () => undefined;
    await bench.append('watcher', { ...kind, served: true });
    assert.equal(attempts(bench), 1);
  });

  /** Writes of this kind are denied. */
  const deny = ({ model }: PublisherHarness, plural: string): void => {
    model.fault = ({ method, path }) =>
      method === 'POST' && path.includes(plural) ? answer(403, {}, 'denied') : undefined;
  };

  it('is reported on the routing if it concerns the network of the routing', async () => {
    const bench = routingHarness();
    const uid = config(bench);
    const own = routing(bench);
    deny(bench, 'clusteruserdefinednetworks');
    const creating = condition('CUDNCreated', 'False', 'Creating');
    const owner = { owner: 'cudnbgprouting/prod', condition: 'CUDNCreated' };
    await bench.append(
      'bgp',
      configDecided(uid, 'Ready', [condition(TYPE)]),
      routingDecided(own, 'Configuring', [creating]),
      decided('ClusterUserDefinedNetwork', 'cluster-udn-prod', owner),
    );
    const { phase, conditions } = bench.model.get('cudnbgproutings', 'prod').status;
    assert.deepEqual([phase, conditions[0].reason], ['Degraded', 'CUDNFailed']);
    assert.equal(phaseOf(bench), 'Ready');
  });

  it('is reported on each routing with this condition if they share the object', async () => {
    const bench = routingHarness();
    config(bench);
    const uids = ['prod', 'twin'].map((name) => routing(bench, name));
    deny(bench, 'routeadvertisements');
    const creating = condition('RouteAdvertisementsCreated', 'False', 'Creating');
    const duplicate = condition('CUDNCreated', 'False', 'DuplicateNetwork');
    const owner = { owner: 'cudnbgprouting/*', condition: 'RouteAdvertisementsCreated' };
    await bench.append(
      'bgp',
      routingDecided(uids[0] ?? '', 'Configuring', [creating]),
      routingDecided(uids[1] ?? '', 'Degraded', [duplicate], { name: 'twin' }),
      decided('RouteAdvertisements', 'cudn-bgp-route-advertisements', owner),
    );
    const reasons = ['prod', 'twin'].map((name) =>
      bench.model.get('cudnbgproutings', name).status.conditions.map((one: Json) => one.reason),
    );
    assert.deepEqual(reasons, [
      ['RAFailed', 'Degraded'],
      ['DuplicateNetwork', 'Degraded'],
    ]);
  });

  it('of a status is retried and does not block objects', async () => {
    const bench = routingHarness();
    const uid = config(bench);
    bench.model.fault = ({ path }) => (path.includes('/status') ? answer(500, {}) : undefined);
    await bench.append('bgp', configDecided(uid, 'Ready', [condition(TYPE)]), frr());
    assert.ok(frrIn(bench) !== undefined);
    await bench.pass(60_000);
    const outcomes = bench.outcomes().filter(({ event }) => event.kind === 'ResourcePublished');
    assert.equal(outcomes.length, 1, 'reported once');
    bench.model.fault = () => undefined;
    await bench.pass(31_000);
    assert.equal(phaseOf(bench), 'Ready');
  });
});
