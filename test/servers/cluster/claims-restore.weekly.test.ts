/** The guide's restore of a large range. kubectl alone needs five minutes for it. */
import assert from 'node:assert/strict';
import { property } from '../../../core/json.ts';
import { ranges } from '../../../dev/cluster/claim-objects.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import {
  add,
  claim,
  claims,
  dmz,
  follow,
  open,
  site,
  waiting,
  withRestoreSite,
} from './restore-site.ts';
import { addLongHolds } from './tenants.ts';

describe('a restore by the guide', () => {
  withRestoreSite();

  it('keeps 1,500 claims and 700 holds of a range that kubectl has applied', async () => {
    const addressesAtRest = () =>
      eventually('each claim has its address', waiting, async () => {
        const { status } = await dmz();
        if (status?.used !== 1_500 || status.held < 700) return false;
        const addresses = (await claims()).flatMap(
          (object) => property(object, 'status', 'addresses') ?? [],
        );
        if (addresses.length < 1_500) return false;
        await site.untilAtRest(5_000);
        const holds: Record<string, string>[] = (await dmz()).status.holds;
        return { addresses, holds: holds.map(({ address, since }) => [address, since]) };
      });
    await eventually('the range has a status', waiting, async () => (await dmz()).status);
    await site.api.patch(`${ranges}/dmz`, {
      metadata: { annotations: { 'kubectl.kubernetes.io/last-applied-configuration': '{}' } },
      spec: { groups: [{ name: 'main', addresses: ['10.0.1.10-10.0.40.255'] }] },
    });
    await addLongHolds(site.api, `${ranges}/dmz`, 700);
    const names = Array.from({ length: 1_500 }, (_, at) => `tenant-${at}`);
    for (const name of names) await claim(name);
    const before = await addressesAtRest();
    await follow(/> all-claims/);
    await site.stop();
    await open();
    for (const name of names) await add(name);
    await follow(/--local/);
    await follow(/create -f restore/);
    assert.deepEqual(await addressesAtRest(), before);
  }).timeout(TIMEOUT_MS * 2);
});
