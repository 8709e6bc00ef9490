/** With real frr-k8s and FRR, a network keeps a route through edits, drains and an upgrade. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { openOvnk } from '../../../dev/emulators/ovnk/ovnk.ts';
import { afterEachTest, steps } from '../../hooks.ts';
import { lacks } from '../../lacks.ts';
import { hasRelease, LAST_RELEASE, unpackRelease } from '../../released.ts';
import { TIMEOUT_MS } from '../../seeds.ts';
import { describeRealBgp } from './describe.ts';
import { openRoutedSite, type RoutedSite, slowPollMs } from './routed-site.ts';

const RELEASE = '291cde7';
/** Within this time a write would have reached the routers. */
const RELOAD_MS = 8_000;
/** A plain edit has the short turn, which does not wait for the end of the old sessions. */
const WITH_BFD = { livenessDetection: 'bfd' } as const;

const selectsEverything = {
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'RouteAdvertisements',
  metadata: { name: 'theirs' },
  spec: {
    nodeSelector: {},
    frrConfigurationSelector: {},
    networkSelectors: [{ networkSelectionType: 'DefaultNetwork' }],
    advertisements: ['PodNetwork'],
  },
};

/** Pods start in any order, so bgp may decide by what the log showed before the upgrade. */
const withLateWatcher = async (name: string) =>
  name === 'watcher' ? ['sh', '-c', 'sleep 8; exec "$@"', 'sh'] : [];

describeRealBgp('a routed network with real FRR', function (ground) {
  this.timeout(TIMEOUT_MS * 1.5);
  steps();
  let folder = '';
  let site: RoutedSite;
  before(async function () {
    if (!(await hasRelease(RELEASE))) lacks(this, 'this clone lacks the released commits');
    folder = temporaryFolder();
    const checkout = await unpackRelease(RELEASE, folder);
    site = await openRoutedSite(ground(), { pollMs: slowPollMs, bgp: {}, checkout });
  });
  after(async () => {
    await site?.stop();
    if (folder !== '') removeFolder(folder);
  });
  afterEachTest(() => assert.equal(site.takeOutageMs(), 0, 'time without any route'));

  const replaceServices = async () => {
    await site.system.services.stop();
    await site.system.startServices();
  };
  const frrObject = (zone: string) => site.system.get('frrconfigurations', `cudn-bgp-zone-${zone}`);

  it(`keeps each session through an upgrade from ${RELEASE}`, async () => {
    const before = [frrObject('a').spec, await site.connections()];
    await replaceServices();
    await sleep(RELOAD_MS);
    assert.deepEqual([frrObject('a').spec, await site.connections()], before);
  });

  it('loses a drained router before the command returns, but not the last one', async () => {
    const before = await site.connections();
    const first = await site.sluice('drain', 'worker-1');
    assert.deepEqual([first.status, site.routes], [0, 'b'], first.out + first.err);
    assert.equal((await site.sluice('plan', '--lose', 'node/worker-2')).status, 2);
    const last = await site.sluice('drain', 'worker-2');
    assert.deepEqual([last.status, site.routes], [1, 'b'], last.out + last.err);
    assert.match(last.err, /worker-2 is not drained: .* BGP routes stay on worker-2/);
    await sleep(RELOAD_MS);
    await site.sluice('drain', 'worker-2', 'worker-1', '--undo');
    await site.untilRoutes('ab');
    assert.deepEqual(await site.connections(), before);
  });

  it('is not drained while bgp is down', async () => {
    await site.system.services.stop();
    const { status, err } = await site.sluice('drain', 'worker-1', '--wait', '--timeout', '10s');
    assert.equal(status, 1);
    assert.match(err, /BGP routes still lead to worker-1/);
    await site.sluice('drain', 'worker-1', '--undo');
    await site.system.startServices();
  });

  it('enables BFD without a denial beside a RouteAdvertisements that selects all', async () => {
    const { system } = site;
    for (const number of [1, 2]) {
      const annotations = { 'k8s.ovn.org/node-subnets': `{"default":["10.128.${number}.0/24"]}` };
      await system.api.patch(`/api/v1/nodes/worker-${number}`, { metadata: { annotations } });
    }
    await system.create(selectsEverything);
    const isAccepted = () =>
      system.condition('routeadvertisements', 'theirs', 'Accepted')?.status === 'True';
    await system.until('their copies exist', isAccepted);
    await site.edit(WITH_BFD);
    await site.untilCondition('ReplacingSessions');
    await site.untilSettled();
    await site.untilRoutes('ab');
    const sessions = ['worker-1 10.0.1.47', 'worker-2 10.0.2.47'];
    await site.rig.sessions.are(sessions.map((session) => `${session} Established Up`));
    const history = system.watched.get('cudnbgpconfigs')?.history ?? assert.fail('no history');
    assert.doesNotMatch(JSON.stringify(history), /ApplyFailed/);
    await system.delete('routeadvertisements', 'theirs');
  });

  it('keeps a route when the last release is upgraded in the middle of a wrong edit', async () => {
    const { system } = site;
    const checkout = await unpackRelease(LAST_RELEASE, folder);
    await system.services.stop();
    // Without OVN-Kubernetes the copies stay, so the release waits after its first step.
    await system.ovnk.stop();
    await site.edit({ ...WITH_BFD, remoteASN: 64_521 });
    // The watcher of the release sees the edit, but ends before the first write.
    await system.startServices({ checkout, names: ['watcher'] });
    await sleep(RELOAD_MS);
    await system.services.stop();
    await system.startServices({ checkout, names: ['bgp', 'publisher'] });
    const hasTurn = (zone: string) => JSON.stringify(frrObject(zone)).includes('turn.sluice.dev/');
    await system.until('a router has left', () => ['a', 'b'].some(hasTurn));
    await system.services.stop();
    system.ovnk = openOvnk(system.plane);
    await system.startServices({ enter: withLateWatcher });
    await site.untilCondition('SessionsDown', 'SessionsEstablished');
    await sleep(RELOAD_MS);
    assert.equal(site.routes.length, 1);
    await site.edit(WITH_BFD);
    await site.untilRoutes('ab');
  });
});
