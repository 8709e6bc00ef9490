/** BIRD accepts a rebooted router a minute or two later than FRR does. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { steps } from '../../hooks.ts';
import { describeBesideBird } from './beside-bird.ts';

const BOOT_MS = 10_000;

describeBesideBird('a rolling reboot by the manual', 1, (site) => {
  steps();

  async function sluice(...args: string[]) {
    const { status, out, err } = await site().sluice(...args);
    assert.equal(status, 0, out + err);
  }

  /** FRR 8.4 restarts BFD with each first session, so BIRD may wait twice. */
  async function drain(node: string) {
    const command = ['drain', node, '--wait', '--timeout', '10m'];
    const { status, err } = await site().sluice(...command);
    if (status === 0) return;
    assert.match(err, /until neighbor 10\.0\.1\.118 has them/);
    await sluice(...command);
  }

  const cordon = (node: string, unschedulable: boolean) =>
    site().system.api.patch(`/api/v1/nodes/${node}`, { spec: { unschedulable } });

  for (const round of ['first', 'second', 'third'])
    it(`costs no neighbor its route the ${round} time`, async () => {
      for (const node of ['worker-1', 'worker-2']) {
        await drain(node);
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
