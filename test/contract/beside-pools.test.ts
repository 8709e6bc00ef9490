/** The life of an installation with `pools`, beside the built-in controller and its operator. */
import assert from 'node:assert/strict';
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { egressIPObject, egressIPs, markKey } from '../../dev/cluster/objects.ts';
import { tested } from '../../dev/ovnkube/choice.ts';
import { assertHandsBack, untilBuiltInWrites } from '../servers/cluster/beside-pools-steps.ts';
import { assignable, PUBLISHER, Site } from '../servers/cluster/beside-site.ts';
import {
  assertFailover,
  assertNoMove,
  assertNoWrite,
  patientProbes,
  upgradePlatform,
} from '../servers/cluster/beside-steps.ts';
import { steps } from '../hooks.ts';

const dmz = { pool: 'dmz' };
const pooled = ['p1', 'p2', 'p3', 'p4'];

describe('Sluice with node pools beside the built-in controller', function () {
  steps();
  let site: Site;

  before(async () => {
    site = await Site.open({
      way: 'pools',
      nodes: { d1: dmz, d2: dmz, d3: dmz, d4: dmz, l1: assignable, l2: assignable },
      builtInProbes: false,
      values: patientProbes,
    });
    site.operator.keepReconciling(10_000);
    await site.request('old', ['10.0.2.1']);
    await site.request('pair', ['10.0.2.2', '10.0.2.3']);
    await site.untilPlaced();
  });
  after(() => site?.stop());

  const annotationsOf = (name: string): Readonly<Record<string, string>> =>
    site.egressIPs.objects.get(name)?.metadata.annotations ?? {};

  it('is installed without a move', async () => {
    await assertNoMove(site, () => site.install());
    await untilBuiltInWrites(site, false);
  });

  it('places new addresses in their pool, and the cluster manager marks them', async () => {
    const { length } = site.moves;
    for (const [at, name] of pooled.entries())
      await site.request(name, [`10.0.1.${at + 1}`], 'pool=dmz');
    await site.untilPlaced();
    await site.until('all are marked', () => pooled.every((one) => markKey in annotationsOf(one)));
    await assertNoWrite(site);
    const moves = site.moves.slice(length).map(({ from, to }) => `${from}>${to}`);
    assert.deepEqual(moves.sort(), ['>d1', '>d2', '>d3', '>d4']);
    for (const name of pooled) assert.equal(annotationsOf(name)[EGRESS_NODE_SELECTOR], 'pool=dmz');
  });

  it('gives an invalid selector no node, although the built-in controller has one', async () => {
    await assertNoMove(site, async () => {
      await site.request('typo', ['10.0.3.1'], 'pool in dmz');
      await site.untilEvent('typo', 'InvalidSelector', /"pool in dmz" is not a label selector/);
    });
    await site.api.delete(`${egressIPs}/typo`);
  });

  it('moves the addresses of a dead node within the pool', async () => {
    await assertFailover(site, 'd1');
    site.port('d1').revive();
  });

  it('moves nothing at a restart of either controller', async () => {
    await assertNoMove(site, () => site.restartSluice());
    await assertNoMove(site, () => site.manager.restart());
  });

  it('gives a free mark to an EgressIP that is created while both are down', async () => {
    await Promise.all([site.stopSluice(), site.manager.stop()]);
    await site.request('late', ['10.0.1.9'], 'pool=dmz');
    await site.manager.restart();
    await site.restartSluice();
    await site.untilPlaced();
    const marks = [...site.egressIPs.objects.keys()].map((name) => annotationsOf(name)[markKey]);
    assert.equal(new Set(marks.filter((mark) => mark !== undefined)).size, 7);
  });

  it('survives an upgrade of the platform, and then two dead nodes', async () => {
    await assertNoMove(site, () => upgradePlatform(site));
    await assertFailover(site, 'd2', 'd3');
    await assertNoWrite(site);
    for (const node of ['d2', 'd3']) site.port(node).revive();
  });

  it('has kept each address in its pool, and was never refused', () => {
    const outside = site.moves.filter(
      ({ address, to }) => address.startsWith('10.0.1.') !== to.startsWith('d'),
    );
    assert.deepEqual(outside, []);
    const own = site.writes.filter(({ user }) => user === PUBLISHER);
    assert.deepEqual(
      own.filter(({ status }) => [403, 422].includes(status)),
      [],
    );
    const marks = [...site.egressIPs.objects.keys()].map((name) => annotationsOf(name)[markKey]);
    assert.equal(new Set(marks).size, 7);
  });

  if (tested.obeysSelectors)
    it('from 1.5 on, also takes a pool from the field', async () => {
      await site.addNode('f1', 11, { pool: 'field' });
      await site.post(egressIPs, egressIPObject('field', ['10.0.4.1'], { pool: 'field' }));
      await site.untilAssigned('field', '10.0.4.1 on f1');
      await site.until('it is marked', () => markKey in annotationsOf('field'));
      await site.addNode('f2', 12, { pool: 'field' });
      await assertFailover(site, 'f1');
      site.port('f1').revive();
    });

  it('hands back in the order of the manual, and is uninstalled without a move', async () => {
    await assertHandsBack(site);
  });

  it('leaves a platform that fails over by itself', async () => {
    assert.notDeepEqual(site.addressesOn('d4'), []);
    await site.setReady('d4', false);
    await site.untilPlaced('d4');
  });

  if (tested.obeysSelectors)
    it('from 1.5 on, leaves a platform that keeps to the pool of the field', async () => {
      await site.setReady('f2', false);
      await site.untilAssigned('field', '10.0.4.1 on f1');
    });
});
