/** The report on a time in which Sluice was down too, with the real lease in NATS. */
import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { openSystem, type System } from '../../../dev/cluster/system.ts';
import { MAX_VACANT_MS } from '../../../runtime/vacancy.ts';
import { finish, start } from '../../cli/process.ts';
import { fixture } from '../../fixture.ts';

describe('a power cut that also stops Sluice', () => {
  let system: System;
  fixture(
    async () => {
      system = await openSystem();
      await system.pool('a', 'one');
      await system.egressIP('web', ['10.0.40.1'], { pool: 'a' });
      await system.untilAssigned('web', '10.0.40.1 on one');
      await system.pool('a', 'two');
    },
    () => system?.stop(),
  );

  it('is named as unknown, and the failure at its end may have begun earlier', async () => {
    await system.untilIdle();
    await system.services.kill();
    const cutMs = Date.now();
    await system.setReady('one', false);
    // The lease must really be this old, by the clock of NATS.
    await setTimeout(MAX_VACANT_MS + 1_000);
    const backMs = Date.now();
    await system.services.restart();
    await system.untilAssigned('web', '10.0.40.1 on two');
    await system.untilEvent('web', 'Moved');
    await system.untilIdle();

    const env = { NATS_URL: system.plane.natsUrl };
    const { out } = await finish(start(['history', '-o', 'json'], env));
    const { incidents, unknown } = JSON.parse(out);
    assert.equal(unknown.filter((text: string) => /no watcher was recording/.test(text)).length, 1);
    assert.deepEqual([incidents.length, incidents[0].objects], [1, ['node/one']]);
    const [, seconds] = /may have begun up to ([\d.]+) ?s earlier/.exec(incidents[0].summary) ?? [];
    assert.ok(Number(seconds) * 1_000 >= backMs - cutMs, incidents[0].summary);
  });
});
