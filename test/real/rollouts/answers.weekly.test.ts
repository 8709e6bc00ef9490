/** Drains and an edit by the answers of the real frr-k8s, which has its default poll here. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { POLL_MS } from '../../../dev/emulators/frrk8s/speaker.ts';
import { afterEachTest, steps } from '../../hooks.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { describeRealBgp } from '../bgp/describe.ts';
import { inOneGroup, openRoutedSite, type RoutedSite } from '../bgp/routed-site.ts';

describeRealBgp('routers that answer inquiries', function (ground) {
  this.timeout(TIMEOUT_MS * 1.5);
  steps();
  let site: RoutedSite;
  before(async () => {
    site = await openRoutedSite(ground(), { pollMs: POLL_MS, bgp: {}, nodes: inOneGroup });
  });
  after(() => site?.stop());
  afterEachTest(() => assert.equal(site.takeOutageMs(), 0, 'time without a route'));

  const report = (what: string, ms: number) =>
    console.log(`    ${what}: ${Math.round(ms / 1_000)} s`);
  const setDrained = (value: string | null) =>
    site.system.api.patch('/api/v1/nodes/worker-1', {
      metadata: { annotations: { 'sluice.dev/drain': value } },
    });
  const signalBgpd = (signal: string) =>
    site.rig
      .node('worker-2')
      .box.run('files', 'sh', '-c', `kill -${signal} $(cat /run/frr/bgpd.pid)`);

  it('take a new hold time', async () => {
    const begunMs = performance.now();
    await site.rollOut({ holdTime: '45s' });
    report('the hold time is in force after', performance.now() - begunMs);
    assert.deepEqual(await site.ofSessions('holdSeconds'), [45, 45, 45, 45]);
  });

  it('let one of them be drained', async () => {
    await setDrained('true');
    report('the routes are withdrawn after', await site.untilRoutes('b'));
    await setDrained(null);
    await site.untilRoutes('ab');
  });

  it('hold up a drain beside a dead bgpd, and the commands name its router', async () => {
    // The answers of the last drain must not count any longer.
    await sleep(15_000);
    await signalBgpd('KILL');
    const drain = await site.sluice('drain', 'worker-1', '--timeout', '60s');
    assert.equal(drain.status, 1);
    assert.match(drain.err, /BGP routes still lead to worker-1: .* frr-k8s on worker-2 answers/s);
    assert.match((await site.sluice('status')).out, /frr-k8s\s+on\s+worker-2\s+answers/);
    assert.deepEqual(site.tables.byNeighbor(), ['a', 'a']);
  });
});
