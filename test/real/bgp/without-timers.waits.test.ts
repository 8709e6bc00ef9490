/** 0.13.0 wrote no timers. Its real sessions last through upgrades and a rollback. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { namespace, routing } from '../../../dev/cluster/bgp-objects.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { afterEachTest, steps } from '../../hooks.ts';
import { lacks } from '../../lacks.ts';
import { hasRelease, unpackRelease } from '../../released.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { describeRealBgp } from './describe.ts';
import { addFailingLine, MISTYPED_LINE, removeLine } from './raw-line.ts';
import { openRoutedSite, patience, type RoutedSite, slowPollMs } from './routed-site.ts';

const RELEASE = '7a0b666b';
/** Within this time a write would have reached the routers. */
const RELOAD_MS = 8_000;

describeRealBgp('the sessions of 0.13.0', function (ground) {
  this.timeout(TIMEOUT_MS * 1.5);
  steps();
  let folder = '';
  let checkout = '';
  let site: RoutedSite;
  let written: unknown;
  const sources = () =>
    ['a', 'b'].map((zone) => site.system.get('frrconfigurations', `cudn-bgp-zone-${zone}`).spec);

  before(async function () {
    if (!(await hasRelease(RELEASE))) lacks(this, 'this clone lacks the released commits');
    folder = temporaryFolder();
    checkout = await unpackRelease(RELEASE, folder);
    site = await openRoutedSite(ground(), { pollMs: slowPollMs, bgp: {}, checkout });
    written = sources();
  });
  after(async () => {
    await site?.stop();
    if (folder !== '') removeFolder(folder);
  });
  afterEachTest(async () => {
    await sleep(RELOAD_MS);
    assert.deepEqual(sources(), written);
    assert.deepEqual(await site.connections(), [1, 1]);
    assert.deepEqual(await site.ofSessions('holdSeconds'), [180, 180]);
    assert.equal(site.takeOutageMs(), 0, 'time without any route');
  });

  async function replaceServices(options: { checkout?: string } = {}): Promise<void> {
    await site.system.services.stop();
    await site.system.startServices(options);
  }

  async function addRouting(name: string, subnet: string): Promise<void> {
    await site.system.create(namespace(`app-${name}`, name));
    await site.system.create(routing(name, name, subnet));
    await site.system.untilPhase('cudnbgproutings', name, 'Ready');
    const isRouted = () => site.rig.neighbors.every((neighbor) => neighbor.hasRoute(subnet));
    await eventually(`the routes to ${subnet}`, patience, isRouted);
  }

  /** Returns how many decisions of bgp were replayed, and how many followed other rules. */
  async function verified(): Promise<{ decisions: number; otherRules: number }> {
    const { status, out, err } = await site.sluice('verify', '-o', 'json');
    assert.equal(status, 0, out + err);
    return JSON.parse(out).services.find((one: { service: string }) => one.service === 'bgp');
  }

  const failures = async (): Promise<string> =>
    (await site.sluice('tail', 'frrfailure', '--no-follow', '-o', 'json')).out;

  it('have decisions that verify counts, and does not replay with the new default', async () => {
    const { decisions, otherRules } = await verified();
    assert.deepEqual([decisions, otherRules > 0], [0, true]);
  });

  it('stay through the upgrade', async () => {
    await replaceServices();
    await addRouting('upgraded', '10.101.0.0/16');
    assert.ok((await verified()).decisions > 0);
  });

  it('stay through a rollback, with a kind of event that 0.13.0 lacks', async () => {
    await addFailingLine(site, MISTYPED_LINE);
    await eventually('the fact', patience, async () => /worker-2/.test(await failures()));
    await replaceServices({ checkout });
    await removeLine(site);
    await addRouting('rolled-back', '10.102.0.0/16');
  });

  it('stay through another upgrade, which withdraws the repaired failure', async () => {
    await replaceServices();
    await addRouting('again', '10.103.0.0/16');
    assert.match(await failures(), /FrrFailureDeleted/);
    await verified();
  });
});
