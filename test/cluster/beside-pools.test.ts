/** The life of an installation with `pools`, beside the built-in controller and its operator. */
import assert from 'node:assert/strict';
import { EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { egressIPs, markKey } from '../../dev/cluster/objects.ts';
import { openApi } from '../../dev/controlplane/api.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { BUILT_IN_ACCOUNT, BUILT_IN_NAMESPACE } from '../../dev/emulators/built-in/requests.ts';
import { tokenOf } from '../../dev/controlplane/rights.ts';
import { uninstall } from '../chart/runbook.ts';
import { assignable, PUBLISHER, Site } from './beside-site.ts';
import {
  assertCalmStart,
  assertFailover,
  assertNoMove,
  assertNoWrite,
  assertPlatformWhole,
  patientProbes,
  upgradePlatform,
} from './beside-steps.ts';
import { steps } from '../hooks.ts';

const dmz = { pool: 'dmz' };
const pooled = ['p1', 'p2', 'p3', 'p4'];

describe('Sluice with node pools beside the built-in controller', function () {
  this.timeout(240_000);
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

  /** The API server needs a moment to apply a new policy, or to drop one. */
  async function untilBuiltInWrites(isEffective: boolean): Promise<void> {
    const { server, ca } = site.plane;
    const token = await tokenOf(site.api, BUILT_IN_NAMESPACE, BUILT_IN_ACCOUNT);
    const api = openApi({ server, token, ca: () => ca });
    await eventually('the policy is in effect, or gone', { withinMs: 60_000 }, async () => {
      const { status } = await api.patch(`${egressIPs}/old?dryRun=All`, { status: { items: [] } });
      return (status.items.length === 0) === isEffective;
    });
    api.close();
  }

  it('is installed without a move', async () => {
    await assertNoMove(site, () => site.install());
    await untilBuiltInWrites(false);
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
    assert.equal(new Set(marks).size, 6);
  });

  it('hands back in the order of the manual, and is uninstalled without a move', async () => {
    await site.operator.stop();
    await assertCalmStart(site, async () => {
      for (const node of new Set(site.placements.values())) await site.label(node, assignable);
      await site.stopSluice();
      const publisher = '/apis/apps/v1/namespaces/sluice/deployments/sluice-publisher';
      await site.api.patch(publisher, { spec: { replicas: 0 } });
      await site.manager.restart();
      await uninstall(site.chart, site.programs, true);
      await untilBuiltInWrites(true);
      // The built-in controller compares an EgressIP with its memory at each edit.
      for (const name of site.egressIPs.objects.keys())
        await site.api.patch(`${egressIPs}/${name}`, { metadata: { labels: { edited: 'yes' } } });
    });
    await assertPlatformWhole(site);
  });

  it('leaves a platform that fails over by itself', async () => {
    assert.notDeepEqual(site.addressesOn('d4'), []);
    await site.setReady('d4', false);
    await site.untilPlaced('d4');
  });
});
