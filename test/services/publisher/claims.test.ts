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
import { ClaimsScene } from '../claims-scene.ts';

const CLAIM = `${claimsIn('shop')}/web`;
const EGRESS_IP = `${EGRESSIPS}/claim.shop.web`;
const RANGE = `${RANGES}/dmz`;

const creates = ({ method, path }: KubeRequest): boolean =>
  method === 'POST' && path.startsWith(EGRESSIPS);

describe('the publisher and claims', () => {
  let scene: ClaimsScene;
  afterEach(() => scene.end());

  async function begin(way?: Way): Promise<void> {
    scene = new ClaimsScene(way);
    scene.start();
    await scene.advance(1_000);
  }

  async function beginWithClaim(spec: object = {}): Promise<void> {
    await begin();
    scene.claim('shop', spec);
    await scene.advance(1_000);
    assert.equal(scene.reasonOf('shop'), 'Assigned');
  }

  const spec = (field: string): unknown => property(scene.egressIPOf('shop'), 'spec', field);
  const holds = (): readonly unknown[] =>
    listOf(property(scene.cluster.get(RANGES, 'dmz'), 'status', 'holds'));
  const failures = (): readonly string[] =>
    scene.log
      .events('publisher')
      .flatMap(({ event }) => (event.kind === 'ClaimPublished' ? event.failure : []));

  it('creates the EgressIP, and writes nothing at rest or after a restart', async () => {
    await beginWithClaim({ podSelector: { matchLabels: { app: 'cart' } } });
    const key = scene.cluster.get(CLAIMS, 'shop/web')?.metadata.uid ?? '';
    assert.deepEqual(property(scene.egressIPOf('shop'), 'metadata', 'labels'), {
      'sluice.dev/claim-key-digest': hash('sha256', key).slice(0, 20),
      'sluice.dev/claim': 'web',
      'sluice.dev/claim-namespace': 'shop',
      'sluice.dev/claim-namespace-uid': scene.cluster.get(NAMESPACES, 'shop')?.metadata.uid,
      'sluice.dev/range': 'dmz',
    });
    assert.deepEqual(spec('namespaceSelector'), {
      matchLabels: { 'kubernetes.io/metadata.name': 'shop' },
    });
    assert.deepEqual(spec('podSelector'), { matchLabels: { app: 'cart' } });
    assert.deepEqual(property(scene.statusOf('shop'), 'addresses'), spec('egressIPs'));
    assert.deepEqual(await scene.writesOf(() => undefined), []);
    assert.deepEqual(await scene.writesOf(() => scene.restart()), []);
  });

  it('creates it beside the built-in controller, and nothing in shadow mode', async () => {
    await begin(wayOf('ask', 'shadow'));
    assert.deepEqual(await scene.writesOf(() => scene.claim('shop')), []);
    await scene.end();
    await begin(wayOf('assist'));
    scene.builtIn.start();
    await scene.writesOf(() => scene.claim('shop'));
    assert.equal(scene.reasonOf('shop'), 'Assigned');
  });

  it('follows the claim, and keeps the time of its condition', async () => {
    await beginWithClaim({ podSelector: { matchLabels: { app: 'cart' } } });
    const [before] = conditionsOf(scene.statusOf('shop'));
    await scene.writesOf(() => scene.restart());
    await scene.writesOf(() => scene.patch(CLAIM, { spec: { podSelector: null } }));
    assert.equal(spec('podSelector'), undefined);
    assert.deepEqual(conditionsOf(scene.statusOf('shop')), [{ ...before, observedGeneration: 2 }]);
  });

  it('restores an EgressIP after an edit or a deletion, with the labels of others', async () => {
    await beginWithClaim();
    const before = property(scene.egressIPOf('shop'), 'spec');
    const namespaceSelector = { matchLabels: { tier: 'all' } };
    const edit = {
      metadata: { labels: { team: 'net' } },
      spec: { egressIPs: ['10.0.2.1'], namespaceSelector },
    };
    await scene.writesOf(() => scene.patch(EGRESS_IP, edit));
    assert.deepEqual(property(scene.egressIPOf('shop'), 'spec'), before);
    assert.equal(property(scene.egressIPOf('shop'), 'metadata', 'labels', 'team'), 'net');
    await scene.writesOf(() => scene.delete(EGRESS_IP));
    assert.deepEqual(property(scene.egressIPOf('shop'), 'spec'), before);
  });

  for (const [selector, text] of [
    [{ matchExpressions: [{ key: 'pool', operator: 'DoesNotExist' }] }, '!pool'],
    [{}, '!sluice.dev/no-node'],
  ] as const)
    it(`keeps the selector ${text} where the CRD prunes the field`, async () => {
      await beginWithClaim();
      const annotation = (): unknown =>
        property(scene.annotationsOf('claim.shop.web'), EGRESS_NODE_SELECTOR);
      await scene.writesOf(() => scene.patch(RANGE, { spec: { egressNodeSelector: selector } }));
      assert.deepEqual([spec('egressNodeSelector'), annotation()], [selector, text]);
      const prune = (): void => scene.patch(EGRESS_IP, { spec: { egressNodeSelector: null } });
      assert.deepEqual(await scene.writesOf(prune), []);
      assert.deepEqual(await scene.writesOf(() => scene.restart()), []);
      await scene.writesOf(() => scene.patch(RANGE, { spec: { egressNodeSelector: null } }));
      assert.equal(annotation(), undefined);
    });

  it('deletes the EgressIP only after the hold is in the cluster', async () => {
    await beginWithClaim();
    scene.cluster.fault = ({ path }) => (path.startsWith(RANGE) ? failure(500, 'no') : undefined);
    await scene.writesOf(() => scene.delete(CLAIM));
    assert.ok(scene.egressIPOf('shop'));
    scene.cluster.fault = () => undefined;
    await scene.advance(60_000);
    assert.equal(scene.egressIPOf('shop'), undefined);
    assert.deepEqual(
      holds().map((one) => property(one, 'claim')),
      ['shop/web'],
    );
    assert.deepEqual(await scene.writesOf(() => scene.restart()), []);
  });

  it('deletes no EgressIP whose claim is back, though no fact shows that yet', async () => {
    await beginWithClaim();
    const uid = scene.egressIPOf('shop')?.metadata.uid;
    scene.cluster.hold(RANGES);
    await scene.writesOf(() => scene.delete(CLAIM), 1_000);
    scene.cluster.hold(CLAIMS);
    scene.claim('shop');
    await scene.writesOf(() => scene.cluster.release(RANGES));
    await scene.writesOf(() => scene.cluster.release(CLAIMS));
    assert.equal(scene.egressIPOf('shop')?.metadata.uid, uid);
    assert.equal(scene.reasonOf('shop'), 'Assigned');
  });

  it('leaves an EgressIP alone that has lost a label, though no fact shows that yet', async () => {
    await beginWithClaim();
    scene.cluster.hold(EGRESSIPS);
    scene.patch(EGRESS_IP, { metadata: { labels: { 'sluice.dev/claim': null } } });
    const before = scene.egressIPOf('shop');
    await scene.writesOf(() =>
      scene.patch(CLAIM, { spec: { podSelector: { matchLabels: { a: 'b' } } } }),
    );
    await scene.writesOf(() => scene.delete(CLAIM));
    assert.equal(holds().length, 1);
    assert.equal(scene.egressIPOf('shop'), before);
  });

  it('creates no EgressIP with an address that another one lists', async () => {
    await begin();
    await scene.stop(['publisher']);
    await scene.writesOf(() => scene.claim('shop', { addresses: ['10.0.1.12'] }), 1_000);
    await scene.stop(['assigner']);
    await scene.writesOf(() => scene.egressIP('by-hand', ['10.0.1.12']), 1_000);
    assert.deepEqual((await scene.writesOf(() => scene.start(['publisher']))).filter(creates), []);
    assert.match(failures().join(), /another EgressIP lists 10\.0\.1\.12/);
  });

  it('shows a lasting failure in the condition, without the words of the server', async () => {
    await begin();
    scene.cluster.fault = (request) =>
      creates(request) ? failure(403, 'overlaps with bank') : undefined;
    await scene.writesOf(() => scene.claim('shop'));
    assert.equal(scene.reasonOf('shop'), 'WriteFailed');
    assert.doesNotMatch(JSON.stringify(scene.statusOf('shop')), /bank/);
    assert.ok((await scene.writesOf(() => scene.restart())).every(creates));
    scene.cluster.fault = () => undefined;
    await scene.advance(60_000);
    assert.equal(scene.reasonOf('shop'), 'Assigned');
    assert.deepEqual(failures(), ['cannot write EgressIP claim.shop.web: overlaps with bank', '']);
  });

  it('reports annotations that a webhook removes, and does not write them in a loop', async () => {
    await begin();
    scene.cluster.fault = (request) =>
      request.method === 'PATCH' && request.path.split('?')[0] === CLAIM
        ? scene.cluster.action({ ...request, body: {} })
        : undefined;
    assert.ok((await scene.writesOf(() => scene.claim('shop'))).length < 20);
    assert.match(failures().join(), /did not store it as written/);
  });

  it('writes nothing that was decided before claims were switched off', async () => {
    await beginWithClaim();
    await scene.stop(['publisher']);
    await scene.writesOf(() => scene.claim('bank'), 1_000);
    scene.settings.claims = false;
    await scene.writesOf(() => scene.restart(['watcher']), 1_000);
    assert.deepEqual(await scene.writesOf(() => scene.start()), []);
    assert.deepEqual(await scene.writesOf(() => scene.delete(CLAIM)), []);
    scene.settings.claims = true;
    await scene.writesOf(() => scene.restart(['watcher', 'publisher']));
    assert.deepEqual([scene.egressIPOf('shop'), scene.reasonOf('bank')], [undefined, 'Assigned']);
  });

  it('moves an address before it writes for waiting claims', async () => {
    await beginWithClaim();
    await scene.stop(['publisher']);
    await scene.writesOf(() => ['x', 'y', 'z'].map((name) => scene.claim(name)), 1_000);
    await scene.writesOf(() => scene.label(scene.nodesOf('claim.shop.web'), false), 1_000);
    const [first] = await scene.writesOf(() => scene.start());
    assert.ok(first?.path.startsWith(EGRESS_IP), first?.path);
  });
});
