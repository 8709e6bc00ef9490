/** The stand-in for the built-in controller follows docs/dev/built-in-controller.md. */
import assert from 'node:assert/strict';
import { EGRESS_IPCONFIG, EGRESSIP_MARK, HOST_CIDRS } from '../../core/annotations.ts';
import { property } from '../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, EVENTS, NODES } from '../../core/kinds.ts';
import type { KubeRequest } from '../../core/ports.ts';
import { readiness } from '../../dev/cluster/objects.ts';
import { BUILT_IN_LEASE } from '../../dev/emulators/built-in/requests.ts';
import { SimulatedCloud } from '../../simulation/cloud.ts';
import { BuiltInScene, labelled } from './built-in-scene.ts';

const WEB = `${EGRESSIPS}/web`;
const LIST = `GET ${EGRESSIPS}?limit=500&resourceVersion=0`;

const lines = (requests: readonly KubeRequest[]): string[] =>
  requests.map(({ method, path }) => `${method} ${path}`);
const on = (node: string, egressIP = '10.0.1.1') => ({ status: { items: [{ node, egressIP }] } });
const annotated = (annotations: object) => ({ metadata: { annotations } });
const marked = (mark: string) => annotated({ [EGRESSIP_MARK]: mark });

describe('the stand-in for the built-in controller', () => {
  let scene: BuiltInScene;
  beforeEach(() => void (scene = new BuiltInScene({ services: [] })));
  afterEach(() => scene.end());

  /** Nodes a and b, and the EgressIP web on a. */
  async function start(): Promise<void> {
    scene.node('a');
    scene.node('b');
    scene.egressIP('web', ['10.0.1.1'], { ...on('a'), ...marked('50000') });
    scene.builtIn.start();
    await scene.settle();
  }

  it('1: picks the least loaded usable node, never rebalances, and rests', async () => {
    scene.node('unlabelled', {});
    scene.node('not-ready', { labels: labelled, ready: false });
    scene.node('silent');
    scene.prober.setReachable('silent', false);
    await start();
    scene.egressIP('db', ['10.0.1.2']);
    scene.egressIP('mail', ['10.0.1.3', '10.0.1.4', '10.0.1.5']);
    await scene.advance(2_000);
    assert.deepEqual([scene.nodesOf('db'), scene.nodesOf('mail')], ['b', 'a b']);
    scene.patch(`${EGRESSIPS}/mail`, { spec: { egressIPs: ['10.0.1.3', '10.0.1.4'] } });
    scene.node('c');
    await scene.settle();
    const from = scene.builtIn.requests.length;
    await scene.advance(60_000);
    const atRest = scene.builtIn.requests.slice(from).map(({ request }) => request.path);
    assert.deepEqual(atRest, [BUILT_IN_LEASE, BUILT_IN_LEASE]);
    assert.deepEqual(['web', 'db', 'mail'].map(scene.nodesOf, scene), ['a', 'b', 'a b']);
  });

  it('2: moves with one JSON patch without a precondition', async () => {
    await start();
    scene.label('a', false);
    assert.deepEqual((await scene.requestsWithin(0)).slice(1), [
      {
        method: 'PATCH',
        path: WEB,
        contentType: 'application/json-patch+json',
        body: [{ op: 'replace', path: '/status', value: on('b').status }],
      },
    ]);
  });

  it('2: sends 50 requests at once, then 50 in a second', async () => {
    await start();
    await scene.advance(2_000);
    for (let n = 1; n <= 120; n++) scene.egressIP(`e${n}`, [`10.0.2.${n}`]);
    assert.equal((await scene.requestsWithin(0)).length, 50);
    assert.equal((await scene.requestsWithin(1_000)).length, 50);
  });

  it('3: counts marks up, and erases other annotations with the mark', async () => {
    await start();
    scene.egressIP('db', ['10.0.1.2'], annotated({ 'sluice.dev/prefer': 'fast' }));
    await scene.settle();
    assert.deepEqual(scene.annotationsOf('db'), { [EGRESSIP_MARK]: '50001' });
  });

  it('4: replaces a foreign status', async () => {
    await start();
    scene.patch(WEB, on('b'));
    assert.deepEqual(lines(await scene.requestsWithin(0)), [`PATCH ${WEB}`]);
    assert.equal(scene.nodesOf('web'), 'a');
  });

  it('4: under the policy gives only the mark, and returns to its choice without', async () => {
    await start();
    scene.builtIn.isNeutralised = true;
    scene.egressIP('db', ['10.0.1.2'], annotated({ kept: 'yes' }));
    assert.equal((await scene.requestsWithin(60_000)).length, 2);
    assert.deepEqual(scene.annotationsOf('db'), { [EGRESSIP_MARK]: '50001', kept: 'yes' });
    assert.equal(scene.nodesOf('db'), '');
    scene.patch(WEB, on('b'));
    assert.equal((await scene.requestsWithin(60_000)).length, 1);
    scene.builtIn.isNeutralised = false;
    await scene.advance(60_000);
    assert.equal(scene.nodesOf('web'), 'b');
    scene.patch(WEB, annotated({ edited: 'yes' }));
    await scene.settle();
    assert.equal(scene.nodesOf('web'), 'a');
  });

  it('5: lists at a change of a node, and assigns only incomplete objects', async () => {
    await start();
    scene.patch(`${NODES}/a/status`, { status: readiness(false) });
    assert.deepEqual(lines(await scene.requestsWithin(0)), [LIST, `PATCH ${WEB}`]);
    scene.egressIP('two', ['10.0.1.2', '10.0.1.3']);
    await scene.settle();
    scene.patch(`${NODES}/a/status`, { status: readiness(true) });
    assert.deepEqual(lines(await scene.requestsWithin(0)), [LIST, `PATCH ${EGRESSIPS}/two`]);
    assert.deepEqual([scene.nodesOf('web'), scene.nodesOf('two')], ['b', 'a b']);
  });

  it('6: without a usable node empties each status, and marks no new object', async () => {
    await start();
    scene.label('a', false);
    scene.label('b', false);
    scene.egressIP('db', ['10.0.1.2']);
    await scene.settle();
    assert.deepEqual(scene.cluster.get(EGRESSIPS, 'web')?.['status'], { items: [] });
    assert.equal(scene.cluster.get(EGRESSIPS, 'db')?.['status'], undefined);
    assert.equal(scene.markOf('db'), undefined);
    const reasons = scene.cluster.list(EVENTS).map((event) => event['reason']);
    assert.deepEqual(new Set(reasons), new Set(['NoMatchingNodeFound']));
  });

  it('7: condemns a node in the second failed round, and restores it in one', async () => {
    await start();
    scene.prober.setReachable('a', false);
    await scene.advance(10_900);
    assert.equal(scene.nodesOf('web'), 'a');
    await scene.advance(200);
    assert.equal(scene.nodesOf('web'), 'b');
    scene.prober.setReachable('a', true);
    assert.deepEqual(lines(await scene.requestsWithin(4_000)), [LIST]);
  });

  it('7: lets a label wait for the round, one second for each silent node', async () => {
    scene.node('c');
    await start();
    for (const node of ['a', 'c']) scene.prober.setReachable(node, false);
    await scene.advance(5_100);
    for (const node of ['a', 'c']) scene.label(node, false);
    await scene.advance(1_800);
    assert.equal(scene.nodesOf('web'), 'a');
    await scene.advance(200);
    assert.equal(scene.nodesOf('web'), 'b');
  });

  it('8: uses a dead node at once when it is labelled again', async () => {
    await start();
    scene.label('a', false);
    scene.prober.setReachable('a', false);
    await scene.advance(20_100);
    scene.label('a', true);
    scene.egressIP('db', ['10.0.1.2']);
    await scene.settle();
    assert.equal(scene.nodesOf('db'), 'a');
    await scene.advance(6_000);
    assert.equal(scene.nodesOf('db'), 'b');
  });

  it('9: adopts statuses at its start, but none on a node without the label', async () => {
    scene.node('pool', {});
    scene.egressIP('bare', ['10.0.1.2'], on('a', '10.0.1.2'));
    scene.egressIP('pooled', ['10.0.1.3'], { ...on('pool', '10.0.1.3'), ...marked('50001') });
    await start();
    assert.deepEqual(['web', 'bare', 'pooled'].map(scene.nodesOf, scene), ['a', 'a', 'b']);
    const first = scene.builtIn.requests.find(({ request }) => request.path.endsWith('/bare'));
    assert.deepEqual(first?.request.body, [
      { op: 'add', path: '/metadata/annotations', value: { [EGRESSIP_MARK]: '50002' } },
    ]);
  });

  for (const isNeutralised of [false, true])
    it(`10: gives 50000 twice and exits, ${isNeutralised ? 'with' : 'no'} policy`, async () => {
      scene.builtIn.isNeutralised = isNeutralised;
      scene.egressIP('new', ['10.0.1.2']);
      await start();
      assert.equal(scene.markOf('new'), '50000');
      await scene.advance(61_000);
      assert.equal(scene.builtIn.exit, 'mark 50000 is given twice');
      await scene.builtIn.restart();
      await scene.advance(1_000);
      scene.delete(`${EGRESSIPS}/new`);
      await scene.advance(58_000);
      assert.equal(scene.builtIn.exit, '');
      await scene.advance(2_000);
      assert.equal(scene.builtIn.exit, 'mark 50000 is given twice');
      await scene.builtIn.restart();
      await scene.advance(61_000);
      assert.equal(scene.builtIn.exit, '');
    });

  it('11: on a cloud writes a status only when the cloud has the address', async () => {
    scene = new BuiltInScene({ services: [], cloud: new SimulatedCloud({ delayMs: 1_000 }) });
    const config = `${CLOUD_PRIVATE_IP_CONFIGS}/10.0.1.1`;
    const requested = (): unknown =>
      property(scene.cluster.get(CLOUD_PRIVATE_IP_CONFIGS, '10.0.1.1'), 'spec', 'node');
    const annotations = { [EGRESS_IPCONFIG]: '[{"ifaddr":{"ipv4":"10.0.0.0/16"}}]' };
    scene.node('a', { labels: labelled, annotations });
    scene.start();
    scene.builtIn.start();
    await scene.settle();
    scene.egressIP('web', ['10.0.1.1']);
    await scene.settle();
    assert.deepEqual([requested(), scene.nodesOf('web')], ['a', '']);
    scene.node('b', { labels: labelled, annotations });
    await scene.advance(1_100);
    assert.equal(scene.nodesOf('web'), 'a');
    scene.label('a', false);
    const move = lines(await scene.requestsWithin(0));
    assert.deepEqual(move.slice(0, 3), [LIST, `PATCH ${WEB}`, `PATCH ${config}`]);
    assert.deepEqual([requested(), scene.nodesOf('web')], ['b', '']);
    await scene.advance(2_200);
    assert.equal(scene.nodesOf('web'), 'b');
    scene.patch(config, { spec: { node: 'a' } });
    await scene.advance(35_000);
    assert.deepEqual([requested(), scene.nodesOf('web')], ['b', 'b']);
  });

  for (const end of ['repair', 'deletion'])
    it(`12: assigns nothing beside a node without host-cidrs, nor after its ${end}`, async () => {
      await start();
      scene.joining('new');
      await scene.advance(1_000);
      assert.equal(scene.nodesOf('web'), 'a');
      scene.label('a', false);
      await scene.advance(1_000);
      if (end === 'repair') scene.node('new', {});
      else scene.delete(`${NODES}/new`);
      await scene.advance(120_000);
      assert.equal(scene.nodesOf('web'), '');
      scene.label('a', true);
      await scene.settle();
      assert.notEqual(scene.nodesOf('web'), '');
    });

  it('12: assigns again when the repaired node is a usable one', async () => {
    await start();
    scene.patch(`${NODES}/b`, annotated({ [HOST_CIDRS]: null }));
    scene.label('a', false);
    await scene.settle();
    assert.equal(scene.nodesOf('web'), '');
    scene.patch(`${NODES}/b`, annotated({ [HOST_CIDRS]: '["10.0.0.2/16"]' }));
    await scene.settle();
    assert.equal(scene.nodesOf('web'), 'b');
  });

  it('13: neither moves nor marks an EgressIP with an invalid address', async () => {
    await start();
    scene.patch(WEB, { spec: { egressIPs: ['10.0.1.1', 'typo'] } });
    scene.egressIP('db', ['10.0.1.2', 'typo']);
    scene.label('a', false);
    await scene.advance(60_000);
    assert.deepEqual([scene.nodesOf('web'), scene.nodesOf('db')], ['a', '']);
    assert.equal(scene.markOf('db'), undefined);
    scene.patch(WEB, { spec: { egressIPs: ['10.0.1.1'] } });
    await scene.settle();
    assert.equal(scene.nodesOf('web'), 'b');
  });

  it('14: obeys selectors only as the announced controller, at each change of labels', async () => {
    for (const node of ['c', 'd']) scene.node(node, { labels: { pool: node } });
    await start();
    const matchExpressions = [{ key: 'pool', operator: 'In', values: ['c', 'd'] }];
    const onlyC = { matchLabels: { pool: 'c' }, matchExpressions: [] };
    scene.patch(WEB, { spec: { egressNodeSelector: onlyC } });
    await scene.settle();
    assert.equal(scene.nodesOf('web'), 'a');
    scene.builtIn.obeysSelectors = true;
    await scene.builtIn.restart();
    await scene.settle();
    assert.equal(scene.nodesOf('web'), 'c');
    scene.egressIP('db', ['10.0.1.2', '10.0.1.3']);
    scene.patch(`${EGRESSIPS}/db`, { spec: { egressNodeSelector: { matchExpressions } } });
    await scene.settle();
    scene.patch(`${NODES}/c`, { metadata: { labels: { pool: 'd' } } });
    await scene.settle();
    assert.deepEqual([scene.nodesOf('web'), scene.nodesOf('db')], ['', 'c d']);
    scene.patch(`${NODES}/d`, { metadata: { labels: { pool: 'c' } } });
    await scene.settle();
    assert.equal(scene.nodesOf('web'), 'd');
    scene.prober.setReachable('d', false);
    await scene.advance(12_000);
    assert.deepEqual([scene.nodesOf('web'), scene.nodesOf('db')], ['', 'c']);
  });
});
