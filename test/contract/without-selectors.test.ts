/** OpenShift 5.1 has the controller of 1.5, under a CRD without `egressNodeSelector`. */
import assert from 'node:assert/strict';
import { AVOID, DRAIN } from '../../core/annotations.ts';
import { egressIPs, nodes } from '../../dev/cluster/objects.ts';
import { tested, whichManager } from '../../dev/ovnkube/choice.ts';
import { steps } from '../hooks.ts';
import { assignable, Site } from '../servers/cluster/beside-site.ts';
import { assertFailover, assertNoMove, patientProbes } from '../servers/cluster/beside-steps.ts';

const dmz = { pool: 'dmz' };

for (const way of ['assist', 'pools'] as const)
  describe(`${way} with ${whichManager} under a CRD without selectors`, function () {
    if (!tested.obeysSelectors) return;
    steps();
    let site: Site;

    before(async () => {
      site = await Site.open({
        way,
        crd: '1.4',
        nodes: { d1: dmz, d2: dmz, d3: dmz, e1: assignable, e2: assignable, e3: assignable },
        builtInProbes: false,
        values: patientProbes,
      });
      await site.install();
      if (way === 'pools') await site.request('web', ['10.0.1.1'], 'pool=dmz');
      else await site.requestIn({ matchLabels: dmz }, 'web', ['10.0.1.1']);
      await site.untilPlaced();
    });
    after(() => site?.stop());

    const host = (): string => site.placements.get('10.0.1.1') ?? '';

    it('drains a node, and fails over', async () => {
      const drained = host();
      await site.api.patch(`${nodes}/${drained}`, {
        metadata: { annotations: { [DRAIN]: 'true' } },
      });
      await site.untilPlaced(drained);
      assert.equal(site.nodes.objects.get(drained)?.metadata.labels?.[AVOID], undefined);
      await assertFailover(site, host());
      await assertNoMove(site, () => site.manager.restart());
    });

    it(`has used only the ${way === 'pools' ? 'annotated pool' : 'labelled nodes'}`, async () => {
      const used = new Set(site.moves.map(({ to }) => to.charAt(0)));
      assert.deepEqual([...used], [way === 'pools' ? 'd' : 'e']);
      assert.equal((await site.api.get(`${egressIPs}/web`)).spec.egressNodeSelector, undefined);
    });

    it('refuses a rebalance, and blames no release', async () => {
      const { code, err } = await site.sluice('rebalance');
      assert.equal(code, 1);
      assert.match(err, way === 'pools' ? /annotate each/ : /the CRD of EgressIP does not show/);
    });
  });
