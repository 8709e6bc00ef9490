/** What holds on each cloud, as the first and the last steps of its suite. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ORPHAN_AWS } from '../../../core/annotations.ts';
import { uninstall } from '../../chart/runbook.ts';
import { REQUESTS } from '../../servers/clouds/platform.ts';
import { addressOf, type CloudSite, CONFIG } from '../../servers/clouds/site.ts';

export const MINUTE = 60_000;

/** The address of a peer that somebody else has made. */
const FOREIGN = addressOf(200);

export const upTo = (last: number, first = 1): readonly number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);

export function withoutLogin(site: CloudSite<unknown>): void {
  it('says what to set while it has no login', async () => {
    await site.apply();
    await site.says(/WaitingForCloudCredentials: .*awsSync\.credentialsRequest/);
    await site.says('Degraded False');
    assert.equal((await site.api.get(REQUESTS)).items.length, 1);
  });
}

/** Needs the sessions of worker-2, and no write under way. Ends with Sluice uninstalled. */
export function untilTheEnd(site: CloudSite<unknown>): void {
  it('puts back the peers that were deleted by hand', async () => {
    site.cloud.deletePeers(addressOf(2));
    await site.until('the sessions end', () => site.sessionsOf(2).length === 0);
    await site.peered([2]);
  });

  it('deletes no peer for ten minutes if the selector matches nobody, and warns', async () => {
    const writes = site.cloud.writes();
    await site.apply({ routerNodeSelector: { typo: 'true' } });
    await Promise.all([site.says('NoRouterNode: no node has typo=true'), sleep(9.5 * MINUTE)]);
    assert.equal(site.cloud.writes(), writes);
    await site.apply();
    await site.peered([2]);
  });

  it('deletes its own with the config, and nothing of others', async () => {
    site.cloud.addPeer(FOREIGN);
    await site.api.delete(CONFIG);
    await site.gone(10 * MINUTE);
    assert.deepEqual([site.cloud.addresses(), await site.frrConfigurations()], [[FOREIGN], []]);
  });

  it('keeps a deleted config while the login is broken, until its peers are orphaned', async () => {
    await site.api.patch('/api/v1/nodes/worker-2', { metadata: { labels: { last: 'true' } } });
    await site.configure({ routerNodeSelector: { last: 'true' } });
    const before = site.cloud.addresses();
    assert.ok(before.includes(addressOf(2)));
    site.mount(site.cloud.breakLogin());
    await site.api.delete(CONFIG);
    await site.says(/CleanupBlocked True .*remaining: /, 6 * MINUTE);
    await site.says('refuses the credentials');
    await site.api.patch(CONFIG, { metadata: { annotations: { [ORPHAN_AWS]: 'true' } } });
    await site.gone(10 * MINUTE);
    assert.deepEqual(site.cloud.addresses(), before);
  });

  it('takes its CredentialsRequest along when it is uninstalled', async () => {
    // Helm takes the rights first; here no controller ends the pods.
    await site.installed.components.get('publisher')?.child.stop();
    await uninstall(site.installed, site.programs);
    assert.deepEqual((await site.api.get(REQUESTS)).items, []);
  });
}
