/** With a syntax error in anyone's raw configuration, FRR keeps its sessions and loads nothing. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { MAX_RELOAD_RESULT_MS } from '../../../core/rollout.ts';
import { namespace, routing } from '../../../dev/cluster/bgp-objects.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { localAsn } from '../../../dev/labs/bgp/rig.ts';
import { addFailingLine, MISTYPED_LINE, removeLine } from '../bgp/raw-line.ts';
import { patience, type RoutedSite } from '../bgp/routed-site.ts';
import { describeOneGroup, untilStopped } from './one-group.ts';

const SUBNET = '10.101.0.0/16';

async function addRouting({ system }: RoutedSite): Promise<void> {
  await system.create(namespace('app-new', 'new'));
  await system.create(routing('new', 'new', SUBNET));
}

const hopsOf = ({ rig }: RoutedSite): readonly number[] =>
  rig.neighbors.map((neighbor) => neighbor.nextHops(SUBNET).length);

async function untilRouted(site: RoutedSite): Promise<void> {
  await eventually('the new routes', patience, () => hopsOf(site).every((hops) => hops === 2));
  await site.system.untilPhase('cudnbgproutings', 'new', 'Ready');
}

describeOneGroup('a mistyped raw line', (site) => {
  it('gives neither a Ready routing nor a finished rollout', async () => {
    const { system } = site();
    // An earlier failure could be that of the first settings, and the edit would only be held.
    await sleep(MAX_RELOAD_RESULT_MS);
    await addFailingLine(site(), MISTYPED_LINE);
    await addRouting(site());
    await site().edit({ remoteASN: 64_521 });
    const { message } = await untilStopped(site());
    assert.match(message, /has not loaded the new settings/);
    assert.deepEqual(hopsOf(site()), [0, 0]);
    const history = system.watched.get('cudnbgproutings')?.history ?? assert.fail('no history');
    assert.doesNotMatch(
      history
        .map((one) => JSON.stringify(one))
        .filter((one) => one.includes(SUBNET))
        .join(),
      /"phase":"Ready"/,
    );
    assert.equal(system.phase('cudnbgproutings', 'new'), 'Configuring');
    assert.equal((await site().sluice('status')).status, 1);
  });

  it('has its error on no event', async () => {
    const { out } = await site().sluice('tail', 'frrfailure', '--no-follow', '-o', 'json');
    assert.match(out, /lastReloadResult/);
    assert.doesNotMatch(out, /prefix-lsit|vtysh/);
  });

  it('costs no route when it is repaired before the edit is undone', async () => {
    await removeLine(site());
    await eventually('one router has the mistake', patience, () => site().routes.length === 1);
    await site().edit();
    await site().untilRoutes('ab');
    await untilRouted(site());
  });
});

describeOneGroup('a raw line that only bgpd refuses', (site) => {
  it('does not hold up a new routing, which FRR loads', async () => {
    await addFailingLine(site(), `router bgp ${localAsn}\n neighbor 192.0.2.99 shutdown`);
    await addRouting(site());
    await untilRouted(site());
    const { out } = await site().sluice('status', '--direct');
    assert.match(out, /-c reloader/);
  });
});
