/** The life of a BGPCloudConfiguration on Google Cloud, in real time. */
import assert from 'node:assert/strict';
import { refusal } from '../../../dev/emulators/gcp/conventions.ts';
import { gcp } from '../../servers/clouds/emulated.ts';
import { MACHINES } from '../../servers/clouds/platform.ts';
import { addressOf, CloudSite, OTHER_HOOK } from '../../servers/clouds/site.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { MINUTE, untilTheEnd, upTo, withoutLogin } from './any-cloud.ts';

describe('on Google Cloud, Sluice', function () {
  this.timeout(TIMEOUT_MS * 1.5);
  const site = new CloudSite(gcp);
  before(() => site.open({ nodes: 3, requestsLogin: true }));
  after(() => site.stop());

  const spokesOf = (numbers: readonly number[]): unknown[] =>
    numbers.map((number) => site.cloud.emulator.spokes.of(`worker-${number}`));

  withoutLogin(site);

  it('says that a router has no interfaces, and which field to change', async () => {
    const { emulator } = site.cloud;
    const { interfaces } = emulator;
    emulator.interfaces = [];
    site.mount(site.cloud.secret);
    await site.says(/routes has no interfaces.*spec\.gcp\.cloudRouterName/);
    assert.deepEqual(site.cloud.addresses(), []);
    emulator.interfaces = interfaces;
  });

  it('makes one spoke, six peers and six sessions with the delays of Google', async () => {
    const { emulator } = site.cloud;
    emulator.writeMs = 4_000;
    Object.assign(emulator.spokes, { createMs: 120_000, updateMs: 30_000 });
    await site.says('Available True', 10 * MINUTE);
    await site.peered(upTo(3));
    assert.deepEqual([emulator.spokes.all.size, emulator.peers.length], [1, 6]);
    emulator.writeMs = 500;
    Object.assign(emulator.spokes, { createMs: 5_000, updateMs: 1_000 });
  });

  it('serves the others while one instance answers 503, and names it', async () => {
    const { emulator } = site.cloud;
    emulator.fault = ({ method, url }) =>
      method === 'PUT' && url.includes('worker-4') ? refusal(503, 'backendError') : undefined;
    for (const number of [4, 5]) await site.addNode(number);
    await site.peered([5]);
    await site.says(/CloudResourcesReconciled False .*worker-4/, 12 * MINUTE);
    assert.ok(!site.cloud.addresses().includes(addressOf(4)));
    emulator.fault = () => undefined;
    await site.peered([4]);
  });

  it('ends only the sessions of a node that leaves the first of two spokes', async () => {
    for (const number of upTo(9, 6)) await site.addNode(number);
    await site.peered(upTo(9));
    const leaving = upTo(9, 3).find((number) => spokesOf([number])[0] === 'prod-0') ?? 0;
    const others = upTo(9).filter((number) => number !== leaving);
    const [spokes, sessions] = [spokesOf(others), others.flatMap((one) => site.sessionsOf(one))];
    assert.deepEqual(new Set(spokes), new Set(['prod-0', 'prod-1']));
    const labels = { bgp_router: null };
    await site.api.patch(`/api/v1/nodes/worker-${leaving}`, { metadata: { labels } });
    await site.until('it has left', () => !site.cloud.addresses().includes(addressOf(leaving)));
    await site.says('Available True');
    assert.deepEqual([spokesOf(others), site.sessionsOf(leaving)], [spokes, []]);
    site.assertKept(sessions);
  });

  it('lets a deleted Machine go once it has left its peers and its spoke', async () => {
    await site.api.delete(`${MACHINES}/worker-1`);
    await site.until('it may go', async () => (await site.hooksOf('worker-1')) === OTHER_HOOK.name);
    assert.ok(!site.cloud.addresses().includes(addressOf(1)));
    await site.api.delete('/api/v1/nodes/worker-1');
  });

  it('keeps the sessions, and says why it has no BFD and no other data transfer', async () => {
    await site.until('worker-1 is gone', () => site.sessionsOf(1).length === 0);
    const sessions = site.sessions();
    const place = site.cloud.spec['gcp'] as { ncc: object };
    await site.configure({
      bgp: { localASN: 65_001, livenessDetection: 'bfd' },
      gcp: { ...place, ncc: { ...place.ncc, siteToSiteDataTransfer: true } },
    });
    await site.says(/Google Cloud has no BFD.*siteToSiteDataTransfer.*made anew/);
    await site.configure();
    site.assertKept(sessions);
  });

  untilTheEnd(site);
});
