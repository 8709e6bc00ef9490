/** With the config of the BGP guide, BFD works in both directions. FRR 10.4 needs its hold time. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { nextHops } from '../../../dev/labs/bgp/kernel-routes.ts';
import { offered, remoteAsn } from '../../../dev/labs/bgp/rig.ts';
import { describeRealBgp } from '../bgp/describe.ts';
import { inOneGroup, patience } from '../bgp/routed-site.ts';
import { openSluiceOnFrr, type SluiceOnFrr } from '../bgp/sluice-system.ts';

const guide = readFileSync('docs/guide/bgp.md', 'utf8');

describeRealBgp('a node with the config of the BGP guide', (ground) => {
  let site: SluiceOnFrr;
  before(async () => {
    site = await openSluiceOnFrr(ground(), undefined, { nodes: inOneGroup });
  });
  after(() => site?.stop());

  it('drops its route through a dead neighbor when BFD fails', async () => {
    const { rig, system } = site;
    const config = parse(/<<EOF\n([^]*?)EOF/.exec(guide)?.[1] ?? '');
    const neighbors = rig.upstreams.map(({ address }) => ({ address, remoteASN: remoteAsn }));
    config.spec.bgp.peerGroups = [{ nodeSelector: { bgp_router: 'true' }, neighbors }];
    await system.api.apply(config);
    const { box } = rig.node('worker-1');
    const hops = () => nextHops(box, offered);
    const dying = rig.upstream('upstream-a1');
    const hasBfd = async () => (await dying.session()).bfdState === 'Up';
    await eventually('both work', patience, async () => hops().length === 2 && (await hasBfd()));
    // BFD begins with slow packets, and then changes to its configured interval.
    await dying.shell('sleep 5', 'ip link set eth0 down');
    const diedMs = performance.now();
    await eventually('one is left', () => !hops().includes(dying.address));
    console.log(`    the route stayed for ${Math.round(performance.now() - diedMs)} ms`);
    assert.equal(hops().length, 1);
    const shown = await box.run('files', 'vtysh', '-c', `show bgp neighbors ${dying.address} json`);
    const session = JSON.parse(shown)[dying.address];
    assert.match(`${session.lastResetDueTo}: ${session.lastNotificationReason}`, /BFD/);
    // Without a hold time of its own, FRR 10.4 keeps the route for 31 s after BFD has failed.
    assert.ok(session.bgpTimerHoldTimeMsecs < 180_000);
  });
});
