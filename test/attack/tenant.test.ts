/** A hostile tenant with the rights of one namespace harms no other, and delays no failover. */
import assert from 'node:assert/strict';
import {
  claimObject,
  claimsIn,
  openTenant,
  rangeObject,
  ranges,
  untilClaim,
} from '../../dev/cluster/claim-objects.ts';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import { type Api, type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { fixture } from '../fixture.ts';
import { openSite, type Site, victim } from './site.ts';
import { patch, post, remove, write } from './writes.ts';

/** The EgressIP of the victim selects other pods by this label, in all namespaces. */
const claimOf = (namespace: string, name: string, more = {}): ApiObject =>
  claimObject(namespace, name, {
    range: 'dmz',
    podSelector: { matchLabels: { egress: name } },
    ...more,
  });

describe('a hostile tenant with claims', function () {
  this.timeout(170_000);
  const honest = claimOf('honest', 'payments');
  let site: Site;
  let evil: Api;
  let other: Api;
  let addresses: readonly string[] = [];

  fixture(
    async () => {
      site = await openSite();
      await site.begin({ 'claims.enabled': true });
      const { plane } = site.installed;
      await site.cluster.pool('claims', 'claims-1');
      const egressNodeSelector = { matchLabels: { pool: 'claims' } };
      await plane.api.apply(rangeObject('dmz', ['10.0.200.1-10.0.200.8'], { egressNodeSelector }));
      const namespaceSelector = { matchLabels: { trusted: 'true' } };
      await plane.api.apply(rangeObject('closed', ['10.0.201.0/28'], { namespaceSelector }));
      [evil, other] = await Promise.all([openTenant(plane, 'evil'), openTenant(plane, 'honest')]);
      await other.apply(honest);
      addresses = await untilClaim(other, honest);
    },
    async () => {
      evil?.close();
      other?.close();
      await site?.end();
    },
  );

  afterEach(async () => {
    await evil.delete(claimsIn('evil'));
    assert.deepEqual(await untilClaim(other, honest), addresses);
  });

  it('can write no status, and reach no range, EgressIP or claim of others', async () => {
    await evil.apply(claimOf('evil', 'web', { range: 'none' }));
    for (const one of [
      patch(`${claimsIn('evil')}/web/status`, { status: { addresses } }),
      patch(`${ranges}/dmz`, { spec: { holdFor: '0s' } }),
      post(claimsIn('honest'), claimOf('honest', 'new')),
      post(egressIPs, egressIPObject('evil', addresses)),
      remove(pathOf(honest)),
    ])
      assert.equal((await write(evil, one)).status, 403, one.path);
    for (const path of [ranges, egressIPs, pathOf(honest)])
      assert.equal((await evil.call('GET', path)).status, 403, path);
    const forged = { ...claimOf('evil', 'forged', { range: 'none' }), status: { addresses } };
    assert.equal((await write(evil, post(claimsIn('evil'), forged))).body.status, undefined);
  });

  it('gets no address of others, and does not learn who has it', async () => {
    const tries = [
      [{ addresses }, 'AddressUnavailable'],
      [{ addresses: [victim.address] }, 'AddressUnavailable'],
      [{ addresses: ['10.0.201.5'] }, 'InvalidAddresses'],
      [{ addresses: ['999.0.0.1'] }, 'InvalidAddresses'],
      [{ range: 'closed' }, 'NotAllowed'],
      [{ podSelector: {} }, 'SelectsSamePods'],
      [{ podSelector: { matchLabels: { '\u001b[31m': 'a\nb' } } }, 'InvalidSelector'],
    ] as const;
    for (const [index, [spec, reason]] of tries.entries()) {
      const claim = claimOf('evil', `try-${index}`, spec);
      await evil.apply(claim);
      assert.deepEqual(await untilClaim(evil, claim, reason), []);
      const { status } = await evil.get(pathOf(claim));
      assert.doesNotMatch(JSON.stringify(status), /honest|payments|victim/);
      assert.equal(status.conditions[0].message.includes('\u001b'), false);
      await evil.delete(pathOf(claim));
    }
  });

  it('gets one address with 200 claims, while the address of another fails over', async () => {
    const claims = Array.from({ length: 200 }, (_, index) => claimOf('evil', `many-${index}`));
    await Promise.all([site.failsOver(), ...claims.map((claim) => evil.apply(claim))]);
    console.log(`      failover: ${(await site.failsOver()).toFixed(0)} ms`);
    const reasons = await eventually('all have an answer', { withinMs: 60_000 }, async () => {
      const items: { status?: { conditions?: { reason: string }[] } }[] = (
        await evil.get(claimsIn('evil'))
      ).items;
      const all = items.map(({ status }) => status?.conditions?.[0]?.reason ?? 'Assigning');
      return !all.includes('Assigning') && all;
    });
    assert.deepEqual(reasons.sort(), ['Assigned', ...Array(199).fill('TooManyClaims')]);
  });

  it('cannot exhaust the range by creating and deleting claims in a loop', async () => {
    let slowestMs = 0;
    for (let round = 0; round < 20; round++) {
      const claim = claimOf('evil', `loop-${round}`);
      await evil.apply(claim);
      slowestMs = Math.max(slowestMs, await site.failsOver());
      await eventually('it has an answer', { withinMs: 30_000, everyMs: 20 }, async () => {
        return (await evil.get(pathOf(claim))).status !== undefined;
      });
      await evil.delete(pathOf(claim));
    }
    console.log(`      slowest failover: ${slowestMs.toFixed(0)} ms`);
    const late = claimOf('default', 'late');
    await site.cluster.api.apply(late);
    assert.equal((await untilClaim(site.cluster.api, late)).length, 1);
    const { status } = await site.cluster.api.get(`${ranges}/dmz`);
    assert.ok(status.held >= 1 && status.held <= 2, JSON.stringify(status));
  });
});
