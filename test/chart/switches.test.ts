/** After each switch of the chart that changes rights, Sluice works, and is healthy and quiet. */
import assert from 'node:assert/strict';
import { HOST_CIDRS } from '../../core/annotations.ts';
import { config, namespace, routing, zones } from '../../dev/cluster/bgp-objects.ts';
import { BgpSystem } from '../../dev/cluster/bgp-system.ts';
import { claimObject, rangeObject, untilClaim } from '../../dev/cluster/claim-objects.ts';
import { egressIPs, nodes } from '../../dev/cluster/objects.ts';
import { pathOf } from '../../dev/controlplane/api.ts';
import type { Values } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { fixture } from '../fixture.ts';
import { serveKinds } from '../servers/clouds/platform.ts';
import { combinations } from '../seeds.ts';
import { openSite, type Site } from './site.ts';

const way = (name: string): Values => ({ 'config.SLUICE_TAKE_OVER': name });
const shadow: Values = { 'config.SLUICE_MODE': 'shadow' };
const machines: Values = { 'config.SLUICE_MACHINE_API': 'openshift' };
const policies = ['mark', 'status', 'spec', 'publisher', 'advertisements'];

/** install-commands.test.ts has another namespace of frr-k8s. */
const switches: readonly Values[] = [
  { 'publisherPolicy.enabled': false },
  Object.fromEntries(policies.map((name) => [`${name}Policy.enabled`, false])),
  { ...way('confirmed'), ...machines },
  way('never'),
  way('assist'),
  way('pools'),
  { ...shadow, ...machines },
  { ...way('assist'), ...shadow },
];

describe('an upgrade that changes rights', function () {
  let site: Site;
  let bgp: BgpSystem;
  let programs = '';

  fixture(
    async () => {
      programs = temporaryFolder();
      site = await openSite(programs, { platform: 'all' });
      bgp = new BgpSystem(site.installed.plane);
      await Promise.all([bgp.startDoubles(undefined, true, true), serveKinds(site.api)]);
      // The built-in controller assigns nothing while any node lacks this annotation.
      for (const [index, zone] of zones.entries()) {
        const annotations = { [HOST_CIDRS]: `["127.65.0.${index + 2}/32"]` };
        await site.api.patch(`${nodes}/${zone}1`, { metadata: { annotations } });
      }
      await site.upgrade();
      for (const object of [namespace('app', 'prod'), namespace('lab', 'trial'), config()])
        await bgp.create(object);
      await bgp.create(routing('prod', 'prod', '10.100.0.0/16'));
      await bgp.untilPhase('cudnbgproutings', 'prod', 'Ready');
      await bgp.untilPhase('cudnbgpconfigs', 'cluster', 'Ready');
    },
    async () => {
      await site?.stopBuiltIn();
      await site?.installed.removePods();
      await bgp?.stop();
      removeFolder(programs);
    },
  );

  afterEach(async () => {
    await site.stopBuiltIn();
    await site.installed.stopComponents();
    await site.api.delete(egressIPs);
  });

  async function routeAndWithdraw(): Promise<void> {
    await bgp.create(routing('trial', 'trial', '10.101.0.0/16'));
    await bgp.untilPhase('cudnbgproutings', 'trial', 'Ready');
    await bgp.delete('cudnbgproutings', 'trial');
    await bgp.until('the routing is gone', () => !bgp.get('cudnbgproutings', 'trial'));
  }

  async function answerTo(question: string): Promise<string> {
    const { status, out, err } = await site.sluice(question);
    assert.equal(status, 0, `${question}: ${out}${err}`);
    return out;
  }

  /** Replicas that die keep their leases. */
  async function kill(...names: readonly string[]): Promise<void> {
    await site.upgrade();
    for (const name of names) await site.installed.components.get(name)?.child.kill();
  }

  for (const values of combinations(switches, 3)) {
    const given = Object.entries(values).map(([name, value]) => `${name}=${String(value)}`);
    it(`works with ${given.join(', ')}`, async () => {
      const writes = values['config.SLUICE_MODE'] !== 'shadow';
      const takesOver = [undefined, 'confirmed'].includes(
        values['config.SLUICE_TAKE_OVER'] as string,
      );
      // First, or the publisher would report its arrival while the log should be at rest.
      if (!writes || !takesOver) await site.startBuiltIn();
      await site.upgrade(values);
      await site.assign();
      if (writes) await routeAndWithdraw();
      await site.assertHealthyAndQuiet();
    });
  }

  it('works with awsSync.enabled=false, and does not miss a replica that was killed', async () => {
    await kill('aws-sync');
    await site.upgrade({ 'awsSync.enabled': false });
    await site.assign();
    await routeAndWithdraw();
    await site.assertHealthyAndQuiet();
    assert.match(await answerTo('status'), /all 4 components running/);
  });

  it('keeps the address of a claim with claims.enabled=false, and releases it later', async () => {
    const on = { 'claims.enabled': true };
    const range = rangeObject('dmz', ['10.0.8.0/28']);
    const claim = claimObject('app', 'web', { range: 'dmz' });
    const made = `${egressIPs}/claim.app.web`;
    await site.upgrade(on);
    for (const object of [range, claim]) await site.api.apply(object);
    await untilClaim(site.api, claim);
    await site.assertHealthyAndQuiet();
    const before = await site.api.get(made);

    await site.upgrade();
    await site.api.delete(pathOf(claim));
    assert.equal((await site.api.call('GET', pathOf(claim))).status, 404);
    await site.assertHealthyAndQuiet();
    assert.deepEqual(await site.api.get(made), before);

    await site.upgrade(on);
    await eventually('the address is released', async () => {
      return (await site.api.call('GET', made)).status === 404;
    });
    const { holds } = (await site.api.get(pathOf(range))).status;
    assert.deepEqual(
      holds.map(({ address }: { address: string }) => address),
      before.spec.egressIPs,
    );
    await site.assertHealthyAndQuiet();
  });

  it('leaves BGP routing alone with bgp.enabled=false, and takes it up again', async () => {
    const uids = (): readonly string[] =>
      (['frrconfigurations', 'clusteruserdefinednetworks', 'routeadvertisements'] as const).flatMap(
        (plural) => bgp.names(plural).map((name) => bgp.get(plural, name).metadata.uid as string),
      );
    const before = uids();
    await kill('aws-sync');
    // The log keeps a decision that is not written.
    await site.installed.components.get('publisher')?.child.stop();
    await bgp.create(routing('trial', 'trial', '10.101.0.0/16'));
    await site.untilAnswer('diff', /cluster-udn-trial/);
    await site.installed.components.get('watcher')?.child.stop();

    await site.upgrade({ 'bgp.enabled': false });
    await site.assign();
    await site.api.patch(`${nodes}/a1`, { metadata: { labels: { rack: '7' } } });
    await site.assertHealthyAndQuiet();
    const status = await answerTo('status');
    assert.match(status, /all 3 components running/);
    assert.doesNotMatch(status, /BGP|prod/);
    assert.equal(await answerTo('diff'), 'No differences.\n');
    await answerTo('verify');
    assert.match((await site.sluice('why cudnbgprouting/prod')).err, /switched off/);
    assert.deepEqual(uids(), before);

    await site.upgrade();
    await bgp.untilPhase('cudnbgproutings', 'trial', 'Ready');
    await routeAndWithdraw();
    await site.assertHealthyAndQuiet();
    assert.match(await answerTo('why cudnbgprouting/prod'), /Ready/);
    assert.deepEqual(uids(), before);
  });
});
