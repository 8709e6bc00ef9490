/** No claim causes a duplicate mark or blocks its successor: docs/dev/built-in-controller.md. */
import assert from 'node:assert/strict';
import { EGRESS_ASSIGNABLE } from '../../core/annotations.ts';
import {
  claimObject,
  claimsIn,
  rangeObject,
  ranges,
  untilClaim,
} from '../../dev/cluster/claim-objects.ts';
import { egressIPs, markKey } from '../../dev/cluster/objects.ts';
import { whichManager } from '../../dev/ovnkube/choice.ts';
import { assignable, Site } from '../servers/cluster/beside-site.ts';
import { patientProbes } from '../servers/cluster/beside-steps.ts';
import { steps } from '../hooks.ts';
import { Pod } from '../worlds/pod.ts';

for (const way of ['assist', 'pools', 'never'] as const)
  describe(`a claim in the way ${way}, with ${whichManager}`, function () {
    steps();
    let site: Site;

    before(async () => {
      const values = { ...patientProbes, 'claims.enabled': true };
      const nodes = { a: assignable, b: assignable };
      site = await Site.open({ way, nodes, builtInProbes: false, values });
      await site.install();
      const groups = [1, 2].map((n) => ({ name: `g${n}`, addresses: [`10.0.${n}.16/28`] }));
      await site.post(ranges, {
        ...rangeObject('dmz', []),
        spec: { groups, namespaceSelector: {} },
      });
    });
    after(() => site?.stop());

    const claimIn = (namespace: string) => claimObject(namespace, 'web', { range: 'dmz' });
    const egressIPOf = (namespace: string) => site.egressIPs.objects.get(`claim.${namespace}.web`);
    const markOf = (namespace: string) => egressIPOf(namespace)?.metadata.annotations?.[markKey];

    async function claim(name: string) {
      await site.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
      await site.post(claimsIn(name), claimIn(name));
      await site.until('it has an EgressIP', () => egressIPOf(name) !== undefined);
    }

    async function markWhenReady(namespace: string) {
      await untilClaim(site.api, claimIn(namespace));
      const nodes = () => egressIPOf(namespace)?.status?.items?.map(({ node }) => node);
      const isDone = () => markOf(namespace) !== undefined && nodes()?.sort().join() === 'a,b';
      await site.until('it has nodes and a mark', isDone);
      return markOf(namespace);
    }

    function sourcesOfPodIn(namespace: string): readonly string[] {
      const pod = new Pod(namespace, ['a', 'b']);
      for (const { type, object } of site.egressIPs.history)
        pod.observe(object.metadata.name, type === 'DELETED' ? undefined : object);
      return pod.sources;
    }

    it('is Ready while the manager runs', async () => {
      await claim('first');
      assert.equal(await markWhenReady('first'), '50000');
    });

    it('gets a mark of its own if it is made just after the manager has stopped', async () => {
      await site.manager.stop();
      await claim('gap');
      await site.untilAtRest();
      await untilClaim(site.api, claimIn('gap'), 'Assigning');
      await site.manager.launch();
      assert.equal(await markWhenReady('gap'), '50001');
    });

    if (way === 'assist')
      it('loses a duplicate mark by the printed remedy, and keeps its addresses', async () => {
        const path = `${egressIPs}/claim.gap.web`;
        await site.stopSluice();
        await site.manager.stop();
        // Without a status, as version 0.3.0 created it.
        const before = await site.api.get(path);
        const { apiVersion, kind, metadata, spec } = before;
        await site.api.delete(path);
        const { name, labels } = metadata;
        await site.post(egressIPs, { apiVersion, kind, metadata: { name, labels }, spec });
        await site.manager.launch();
        await site.until('the mark is given twice', () => markOf('gap') === '50000');
        await site.restartSluice();
        await site.api.delete(path);
        const isBack = () => egressIPOf('gap') !== undefined && markOf('gap') === undefined;
        await site.until('it is back', isBack);
        await site.manager.stop();
        await site.manager.launch();
        assert.equal(await markWhenReady('gap'), '50001');
        assert.deepEqual(egressIPOf('gap')?.spec.egressIPs, before.spec.egressIPs);
      });

    it('leaves a manager that serves the next claim', async () => {
      await claim('later');
      assert.equal(await markWhenReady('later'), '50002');
      await site.untilAtRest();
    });

    it('leaves its pods to a claim of another name, whose address then moves twice', async () => {
      await site.post(ranges, rangeObject('single', ['10.0.3.16/28']));
      await site.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
      const old = claimObject('shop', 'old', { range: 'single' });
      const next = claimObject('shop', 'next', { range: 'single' });
      await site.post(claimsIn('shop'), old);
      await untilClaim(site.api, old);
      await site.api.delete(`${claimsIn('shop')}/old`);
      await site.post(claimsIn('shop'), next);
      const [address = ''] = await untilClaim(site.api, next);
      const host = (): string => site.placements.get(address) ?? '';
      await site.until('it has a node', () => host() !== '');
      for (let move = 0; move < 2; move++) {
        const from = host();
        await site.label(from, { [EGRESS_ASSIGNABLE]: null });
        await site.until('it has moved', () => !['', from].includes(host()));
        assert.deepEqual(sourcesOfPodIn('shop'), [address]);
        await site.label(from, assignable);
      }
    });
  });
