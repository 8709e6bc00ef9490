/** What `sluice plan` calls unsafe, and what it only warns of. */
import assert from 'node:assert/strict';
import { BgpBench } from '../services/bgp/bench.ts';
import { awsEndpoints, givenAws, givenConfig, zones3 } from '../services/bgp/givens.ts';
import { tenantsWorld } from '../worlds/tenants.ts';
import type { World } from '../worlds/world.ts';
import { configObject, egressIPObject, planned } from './planned.ts';

describe('the problems of a plan', () => {
  let world: World;
  before(async () => {
    world = await tenantsWorld();
  });
  after(() => world.end());

  const usual = {
    egressIPs: ['203.0.113.100'],
    namespaceSelector: { matchLabels: { tenant: 'shop' } },
  };
  const app = (operator: string, ...values: string[]) => ({ key: 'app', operator, values });
  const pods = (...matchExpressions: object[]) => ({ podSelector: { matchExpressions } });
  const verdictOn = async (...objects: object[]): Promise<string> => {
    const { code, safe, reasons } = await planned(world.events, world.nowMs, objects);
    assert.equal(safe, code === 0);
    return [code, ...new Set(reasons)].join(', ');
  };
  const shop = (more: object): object => egressIPObject('shop', { ...usual, ...more });

  it('has an edit that selects every namespace, also with a negation', async () => {
    const negated = { matchExpressions: [{ key: 'tenant', operator: 'NotIn', values: ['x'] }] };
    for (const namespaceSelector of [{}, negated])
      assert.match(
        await verdictOn(shop({ namespaceSelector })),
        /^2, problem SelectsEveryNamespace/,
      );
  });

  it('has the loss of the last address, but not its replacement', async () => {
    assert.equal(await verdictOn(shop({ egressIPs: [] })), '2, problem NoAddressLeft');
    assert.equal(await verdictOn(shop({ egressIPs: ['203.0.113.101'] })), '0');
  });

  it('has a podSelector that matches no pod, or fewer', async () => {
    for (const some of [pods(app('In', 'a'), app('In', 'b')), pods(app('In', 'a'))])
      assert.equal(await verdictOn(shop(some)), '2, problem PodsDeselected');
  });

  it('lets a second EgressIP take the other pods, if it gets a node', async () => {
    const rest = (address: string): object =>
      egressIPObject('rest', { ...usual, egressIPs: [address], ...pods(app('NotIn', 'a')) });
    const narrowed = shop(pods(app('In', 'a')));
    assert.equal(await verdictOn(narrowed, rest('203.0.113.101')), '0');
    assert.equal(
      await verdictOn(narrowed, rest('198.51.100.1')),
      '2, problem PodsDeselected, warning NoNode',
    );
  });

  it('predicts a problem that it has no rule for: a drain that cannot finish', async () => {
    const drained = (name: string): object => ({
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, annotations: { 'sluice.dev/drain': 'true' } },
    });
    const verdict = await verdictOn(drained('worker-1'), drained('worker-2'));
    assert.equal(verdict, '0, warning DrainNotFinished');
  });

  it('is not safe while a component is down', async () => {
    const { code, safe } = await planned(
      world.events,
      world.nowMs,
      [shop({})],
      ['watcher is down'],
    );
    assert.deepEqual({ code, safe }, { code: 3, safe: false });
  });

  it('has a new ASN, unless another node in a cloud carries the traffic meanwhile', async () => {
    const manual = await BgpBench.ready('ab');
    const edited = configObject({ localASN: 65002, availabilityZones: zones3.slice(0, 2) });
    const { code, reasons } = await planned(manual.log, manual.nowMs, [edited]);
    assert.deepEqual([code, ...reasons], [2, 'problem SessionsReset']);
    for (const [letters, expected] of [
      ['a', [2, 'problem SessionsReset']],
      ['ab', [0, 'warning SessionsReset']],
      ['aa', [0, 'warning SessionsReset']],
    ] as const) {
      const field = BgpBench.withNodes('');
      for (const [at, letter] of letters.split('').entries()) field.addNode(`worker-${at}`, letter);
      const groups = [...new Set(letters)].map((one, at) => awsEndpoints(one, `10.0.${at}.5`));
      field.config(givenConfig({ zones: [], aws: givenAws }));
      await field.observeAws({ kind: 'NeighborsObserved', uid: 'uid-config', groups }).rest();
      const object = configObject({ localASN: 65002 });
      const aws = { region: givenAws.region, routeServerIDs: givenAws.routeServerIDs };
      const found = await planned(field.log, field.nowMs, [
        { ...object, spec: { ...object.spec, aws } },
      ]);
      assert.deepEqual([found.code, ...found.reasons], expected);
    }
  });
});

describe('a plan for a first config', () => {
  it('says that it will never be Ready only if it selects no router node', async () => {
    const { log, nowMs } = BgpBench.withNodes('abc');
    const isNotReady = async (selector: object) => {
      const config = configObject({ availabilityZones: zones3 }, selector);
      return (await planned(log, nowMs, [config])).reasons.includes('warning NotReady');
    };
    assert.equal(await isNotReady({ bgp_router: 'typo' }), true);
    assert.equal(await isNotReady({ bgp_router: 'true' }), false);
  });
});
