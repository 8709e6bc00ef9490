/** The real frr-k8s answers inquiries, which it does not promise. It has its default poll here. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { POLL_MS } from '../../../dev/emulators/frrk8s/speaker.ts';
import { remoteAsn } from '../../../dev/labs/bgp/rig.ts';
import { steps } from '../../hooks.ts';
import { lacks } from '../../lacks.ts';
import { hasRelease, LAST_RELEASE, unpackRelease } from '../../released.ts';
import { describeRealBgp } from '../bgp/describe.ts';
import { inOneGroup, openRoutedSite, patience, type RoutedSite } from '../bgp/routed-site.ts';
import { TIMEOUT_MS } from '../../seeds.ts';

/** Within this time a write would have reached the routers. */
const RELOAD_MS = 8_000;

describeRealBgp('a drain beside the default poll of frr-k8s', function (ground) {
  this.timeout(TIMEOUT_MS * 1.5);
  steps();
  let folder = '';
  let checkout = '';
  let site: RoutedSite;
  before(async function () {
    if (!(await hasRelease(LAST_RELEASE))) lacks(this, 'this clone lacks the released commits');
    folder = temporaryFolder();
    checkout = await unpackRelease(LAST_RELEASE, folder);
    const options = { pollMs: POLL_MS, bgp: {}, nodes: inOneGroup, checkout };
    site = await openRoutedSite(ground(), options);
  });
  after(async () => {
    await site?.stop();
    if (folder !== '') removeFolder(folder);
  });

  async function replaceServices(options: { checkout?: string } = {}) {
    await site.system.services.stop();
    await site.system.startServices(options);
    await sleep(RELOAD_MS);
  }

  /** The first neighbor shuts its session with worker-2, or opens it again. */
  async function setPartner(word: '' | 'no') {
    const line = `${word} neighbor ${site.rig.node('worker-2').address} shutdown`;
    const commands = `configure terminal\nrouter bgp ${remoteAsn}\n${line}`;
    await site.rig.upstreams[0]?.run('vtysh', '-c', commands);
  }

  it('keeps each session through an upgrade from the last release', async () => {
    await replaceServices();
    assert.deepEqual([await site.connections(), site.takeOutageMs()], [[1, 1, 1, 1], 0]);
  });

  it("costs no route just after the partner's session was shut down, and fails", async () => {
    await setPartner('');
    const { status, out, err } = await site.sluice('drain', 'worker-1', '--timeout', '40s');
    assert.deepEqual([status, site.takeOutageMs()], [1, 0], out + err);
    assert.match(err, /keeps its BGP routes until neighbor 10\.0\.1\.47 has them from worker-2/);
  });

  it('goes on when that session is back, and steps in when it ends again', async () => {
    await setPartner('no');
    await site.untilRoutes('b');
    assert.equal(site.takeOutageMs(), 0);
    await setPartner('');
    await sleep(1_000);
    await eventually('worker-1 steps in', patience, () => site.tables.byNeighbor()[0] === 'a');
    console.log(`the neighbor had no route for ${Math.round(site.takeOutageMs()) / 1_000} s`);
  });

  it('keeps each session through a rollback during the drain', async () => {
    const before = await site.connections();
    await replaceServices({ checkout });
    assert.deepEqual([await site.connections(), site.takeOutageMs()], [before, 0]);
  });
});
