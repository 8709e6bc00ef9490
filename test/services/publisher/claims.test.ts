/** What the publisher writes for claims and ranges, and what it leaves alone. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { EGRESS_NODE_SELECTOR } from '../../../core/annotations.ts';
import { listOf, property } from '../../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, NAMESPACES, RANGES } from '../../../core/kinds.ts';
import { conditionsOf } from '../../../core/kube-object.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import { type Way, wayOf } from '../../../core/ways.ts';
import { failure } from '../../../simulation/api-server.ts';
import {
  addClaim,
  claimsWorld,
  egressIPOf,
  keyOf,
  reasonOf,
  statusOf,
} from '../../worlds/claims.ts';
import type { World } from '../../worlds/world.ts';

const CLAIM = `${claimsIn('shop')}/web`;
const EGRESS_IP = `${EGRESSIPS}/claim.shop.web`;
const RANGE = `${RANGES}/dmz`;

const creates = ({ method, path }: KubeRequest): boolean =>
  method === 'POST' && path.startsWith(EGRESSIPS);

describe('the publisher and claims', () => {
  let world: World;
  afterEach(() => world.end());

  async function begin(way?: Way): Promise<void> {
    world = claimsWorld({ way });
    world.start();
    await world.advance(1_000);
  }

  async function beginWithClaim(spec: object = {}): Promise<void> {
    await begin();
    addClaim(world, 'shop', spec);
    await world.advance(1_000);
    assert.equal(reasonOf(world, 'shop'), 'Assigned');
  }

  const spec = (field: string): unknown => property(egressIPOf(world, 'shop'), 'spec', field);
  const holds = (): readonly unknown[] =>
    listOf(property(world.cluster.get(RANGES, 'dmz'), 'status', 'holds'));
  const failures = (): readonly string[] =>
    world.log
      .events('publisher')
      .flatMap(({ event }) => (event.kind === 'ClaimPublished' ? event.failure : []));

  it('creates the EgressIP, and writes nothing at rest or after a restart', async () => {
    await beginWithClaim({ podSelector: { matchLabels: { app: 'cart' } } });
    const key = keyOf(world, 'shop');
    assert.deepEqual(property(egressIPOf(world, 'shop'), 'metadata', 'labels'), {
      'sluice.dev/claim-key-digest': hash('sha256', key).slice(0, 20),
      'sluice.dev/claim': 'web',
      'sluice.dev/claim-namespace': 'shop',
      'sluice.dev/claim-namespace-uid': world.cluster.get(NAMESPACES, 'shop')?.metadata.uid,
      'sluice.dev/range': 'dmz',
    });
    assert.deepEqual(spec('namespaceSelector'), {
      matchLabels: { 'kubernetes.io/metadata.name': 'shop' },
    });
    assert.deepEqual(spec('podSelector'), { matchLabels: { app: 'cart' } });
    assert.deepEqual(property(statusOf(world, 'shop'), 'addresses'), spec('egressIPs'));
    assert.deepEqual(await world.writesOf(() => undefined), []);
    assert.deepEqual(await world.writesOf(() => world.restart()), []);
  });

  it('creates it beside the built-in controller, and nothing in shadow mode', async () => {
    await begin(wayOf('ask', 'shadow'));
    assert.deepEqual(await world.writesOf(() => addClaim(world, 'shop')), []);
    await world.end();
    await begin(wayOf('assist'));
    world.builtIn.start();
    await world.writesOf(() => addClaim(world, 'shop'));
    assert.equal(reasonOf(world, 'shop'), 'Assigned');
  });

  it('follows the claim, and keeps the time of its condition', async () => {
    await beginWithClaim({ podSelector: { matchLabels: { app: 'cart' } } });
    const [before] = conditionsOf(statusOf(world, 'shop'));
    await world.writesOf(() => world.restart());
    await world.writesOf(() => world.patch(CLAIM, { spec: { podSelector: null } }));
    assert.equal(spec('podSelector'), undefined);
    assert.deepEqual(conditionsOf(statusOf(world, 'shop')), [{ ...before, observedGeneration: 2 }]);
  });

  it('restores an EgressIP after an edit or a deletion, with the labels of others', async () => {
    await beginWithClaim();
    const before = property(egressIPOf(world, 'shop'), 'spec');
    const namespaceSelector = { matchLabels: { tier: 'all' } };
    const edit = {
      metadata: { labels: { team: 'net' } },
      spec: { egressIPs: ['10.0.2.1'], namespaceSelector },
    };
    await world.writesOf(() => world.patch(EGRESS_IP, edit));
    assert.deepEqual(property(egressIPOf(world, 'shop'), 'spec'), before);
    assert.equal(property(egressIPOf(world, 'shop'), 'metadata', 'labels', 'team'), 'net');
    await world.writesOf(() => world.delete(EGRESS_IP));
    assert.deepEqual(property(egressIPOf(world, 'shop'), 'spec'), before);
  });

  for (const [selector, text] of [
    [{ matchExpressions: [{ key: 'pool', operator: 'DoesNotExist' }] }, '!pool'],
    [{}, '!sluice.dev/no-node'],
  ] as const)
    it(`keeps the selector ${text} where the CRD prunes the field`, async () => {
      await beginWithClaim();
      const annotation = (): unknown =>
        property(world.annotationsOf('claim.shop.web'), EGRESS_NODE_SELECTOR);
      await world.writesOf(() => world.patch(RANGE, { spec: { egressNodeSelector: selector } }));
      assert.deepEqual([spec('egressNodeSelector'), annotation()], [selector, text]);
      const prune = (): void => world.patch(EGRESS_IP, { spec: { egressNodeSelector: null } });
      assert.deepEqual(await world.writesOf(prune), []);
      assert.deepEqual(await world.writesOf(() => world.restart()), []);
      await world.writesOf(() => world.patch(RANGE, { spec: { egressNodeSelector: null } }));
      assert.equal(annotation(), undefined);
    });

  it('deletes the EgressIP only after the hold is in the cluster', async () => {
    await beginWithClaim();
    world.cluster.fault = ({ path }) => (path.startsWith(RANGE) ? failure(500, 'no') : undefined);
    await world.writesOf(() => world.delete(CLAIM));
    assert.ok(egressIPOf(world, 'shop'));
    world.cluster.fault = () => undefined;
    await world.advance(60_000);
    assert.equal(egressIPOf(world, 'shop'), undefined);
    assert.deepEqual(
      holds().map((one) => property(one, 'claim')),
      ['shop/web'],
    );
    assert.deepEqual(await world.writesOf(() => world.restart()), []);
  });

  it('deletes no EgressIP whose claim is back, though no fact shows that yet', async () => {
    await beginWithClaim();
    const uid = egressIPOf(world, 'shop')?.metadata.uid;
    world.cluster.hold(RANGES);
    await world.writesOf(() => world.delete(CLAIM), 1_000);
    world.cluster.hold(CLAIMS);
    addClaim(world, 'shop');
    await world.writesOf(() => world.cluster.release(RANGES));
    await world.writesOf(() => world.cluster.release(CLAIMS));
    assert.equal(egressIPOf(world, 'shop')?.metadata.uid, uid);
    assert.equal(reasonOf(world, 'shop'), 'Assigned');
  });

  it('leaves an EgressIP alone that has lost a label, though no fact shows that yet', async () => {
    await beginWithClaim();
    world.cluster.hold(EGRESSIPS);
    world.patch(EGRESS_IP, { metadata: { labels: { 'sluice.dev/claim': null } } });
    const before = egressIPOf(world, 'shop');
    await world.writesOf(() =>
      world.patch(CLAIM, { spec: { podSelector: { matchLabels: { a: 'b' } } } }),
    );
    await world.writesOf(() => world.delete(CLAIM));
    assert.equal(holds().length, 1);
    assert.equal(egressIPOf(world, 'shop'), before);
  });

  it('creates no EgressIP with an address that another one lists', async () => {
    await begin();
    await world.stop(['publisher']);
    await world.writesOf(() => addClaim(world, 'shop', { addresses: ['10.0.1.12'] }), 1_000);
    await world.stop(['assigner']);
    await world.writesOf(() => world.egressIP('by-hand', ['10.0.1.12']), 1_000);
    assert.deepEqual((await world.writesOf(() => world.start(['publisher']))).filter(creates), []);
    assert.match(failures().join(), /another EgressIP lists 10\.0\.1\.12/);
  });

  it('shows a lasting failure in the condition, without the words of the server', async () => {
    await begin();
    world.cluster.fault = (request) =>
      creates(request) ? failure(403, 'overlaps with bank') : undefined;
    await world.writesOf(() => addClaim(world, 'shop'));
    assert.equal(reasonOf(world, 'shop'), 'WriteFailed');
    assert.doesNotMatch(JSON.stringify(statusOf(world, 'shop')), /bank/);
    assert.ok((await world.writesOf(() => world.restart())).every(creates));
    world.cluster.fault = () => undefined;
    await world.advance(60_000);
    assert.equal(reasonOf(world, 'shop'), 'Assigned');
    assert.deepEqual(failures(), ['cannot write EgressIP claim.shop.web: overlaps with bank', '']);
  });

  it('reports annotations that a webhook removes, and does not write them in a loop', async () => {
    await begin();
    world.cluster.fault = (request) =>
      request.method === 'PATCH' && request.path.split('?')[0] === CLAIM
        ? world.cluster.action({ ...request, body: {} })
        : undefined;
    assert.ok((await world.writesOf(() => addClaim(world, 'shop'))).length < 20);
    assert.match(failures().join(), /did not store it as written/);
  });

  it('writes nothing that was decided before claims were switched off', async () => {
    await beginWithClaim();
    await world.stop(['publisher']);
    await world.writesOf(() => addClaim(world, 'bank'), 1_000);
    world.settings.claims = false;
    await world.writesOf(() => world.restart(['watcher']), 1_000);
    assert.deepEqual(await world.writesOf(() => world.start()), []);
    assert.deepEqual(await world.writesOf(() => world.delete(CLAIM)), []);
    world.settings.claims = true;
    await world.writesOf(() => world.restart(['watcher', 'publisher']));
    assert.deepEqual([egressIPOf(world, 'shop'), reasonOf(world, 'bank')], [undefined, 'Assigned']);
  });

  it('moves an address before it writes for waiting claims', async () => {
    await beginWithClaim();
    await world.stop(['publisher']);
    await world.writesOf(() => ['x', 'y', 'z'].map((name) => addClaim(world, name)), 1_000);
    await world.writesOf(() => world.label(world.nodesOf('claim.shop.web'), false), 1_000);
    const [first] = await world.writesOf(() => world.start());
    assert.ok(first?.path.startsWith(EGRESS_IP), first?.path);
  });
});
