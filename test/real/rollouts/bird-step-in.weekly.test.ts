/** After minutes of errors, BIRD refuses a router for up to 300 s, even with the right settings. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { steps } from '../../hooks.ts';
import { describeBesideBird } from './beside-bird.ts';
import { untilStopped } from './one-group.ts';

const TYPO_MS = 420_000;
const NOT_READY_AFTER_MS = 45_000;
/** The step-in begins this wait anew. BIRD shortens each wait by up to a quarter, at random. */
const LONGEST_WAIT_MS = 300_000;
const RELOAD_AND_CONNECT_MS = 30_000;
/** Sluice has decided by then whether the router tries the new settings again. */
const DECIDED_MS = 720_000;

// A neighbor that accepts the router at once would keep it from trying the typo again.
describeBesideBird('a typo and the death of the other router', 2, (site) => {
  steps();
  let stopped = '';
  let partner = '';
  let notReadyMs = 0;

  /** FRR 8.4 restarts BFD with the first session, and BIRD takes that for one more error. */
  async function countWaits() {
    const { box } = site().rig.node(stopped === 'a' ? 'worker-1' : 'worker-2');
    const version = await box.run('files', 'vtysh', '-c', 'show version');
    return version.startsWith('FRRouting 8.4') ? 2 : 1;
  }

  it('end when BIRD has waited', async () => {
    await site().edit({ remoteASN: 64_521 });
    const [stop] = await Promise.all([untilStopped(site()), sleep(TYPO_MS)]);
    [stopped, partner] = stop.other === 'b' ? ['a', 'worker-2'] : ['b', 'worker-1'];
    await site().rig.powerOff(partner);
    await sleep(NOT_READY_AFTER_MS);
    const conditions = [{ type: 'Ready', status: 'Unknown' }];
    await site().system.api.patch(`/api/v1/nodes/${partner}/status`, { status: { conditions } });
    notReadyMs = performance.now();
    const withinMs = (await countWaits()) * LONGEST_WAIT_MS + RELOAD_AND_CONNECT_MS;
    await eventually('the routes return', { withinMs }, () => site().tables.leadTo(stopped));
    console.log(`    without a route: ${Math.round(site().takeOutageMs() / 1_000)} s`);
  });

  it('cost no further route, also when that router returns', async () => {
    await sleep(120_000);
    await site().rig.powerOn(partner);
    await site().untilRoutes('ab');
    await sleep(Math.max(0, notReadyMs + DECIDED_MS - performance.now()));
    assert.equal(site().takeOutageMs(), 0);
    assert.deepEqual(site().tables.byNeighbor(), ['ab', 'ab']);
  });
});
