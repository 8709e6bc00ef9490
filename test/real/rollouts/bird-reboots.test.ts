/** BIRD accepts a rebooted router a minute or two later than FRR does. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { steps } from '../../hooks.ts';
import { describeBesideBird } from './beside-bird.ts';

const BOOT_MS = 10_000;

describeBesideBird('a rolling reboot by the manual', (site) => {
  steps();

  async function sluice(...args: string[]) {
    const { status, out, err } = await site().sluice(...args);
    assert.equal(status, 0, out + err);
  }

  const cordon = (node: string, unschedulable: boolean) =>
    site().system.api.patch(`/api/v1/nodes/${node}`, { spec: { unschedulable } });

  for (const round of ['first', 'second', 'third'])
    it(`costs no neighbor its route the ${round} time`, async () => {
      for (const node of ['worker-1', 'worker-2']) {
        await sluice('drain', node, '--wait', '--timeout', '10m');
        await cordon(node, true);
        await site().rig.powerOff(node);
        await sleep(BOOT_MS);
        await site().rig.powerOn(node);
        await cordon(node, false);
        await sluice('drain', node, '--undo');
      }
      assert.equal(site().takeOutageMs(), 0, 'time in which a neighbor had no route');
    });
});
