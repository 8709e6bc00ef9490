/** The API server or its etcd is killed or frozen while the cluster changes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { openLog } from '../../../adapters/nats/connect.ts';
import { readLatest } from '../../../cli/shared/read.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { openSystem, type System } from '../../../dev/cluster/system.ts';
import { forever } from '../../adapters/nats-words.ts';
import { fixture } from '../../fixture.ts';
import { afterEachTest } from '../../hooks.ts';

describe('Sluice', function () {
  let system: System;
  fixture(
    async () => {
      system = await openSystem();
    },
    () => system.stop(),
  );
  afterEachTest(() => system.assertServicesRun());

  async function latestFacts() {
    const log = await openLog({ servers: [system.plane.natsUrl], name: 'test' });
    return readLatest(log, ['watcher'], forever).finally(() => log.close());
  }

  const failures = {
    'the API server is killed': () => system.plane.apiserver.restart(),
    'etcd is killed': () => system.plane.etcd.restart(),
    'the API server is frozen for a second': async () => {
      system.plane.apiserver.freeze();
      const answer = system.api.call('GET', '/readyz');
      assert.equal(await Promise.race([answer, sleep(1_000, 'no answer')]), 'no answer');
      system.plane.apiserver.thaw();
      assert.equal((await answer).status, 200);
    },
  };

  /** Assigns an address; its node loses the label, `fail` happens, and the address moves. */
  const moves = async (pool: string, fail: () => Promise<void>): Promise<void> => {
    const address = `10.0.9.${pool.charCodeAt(0)}`;
    await system.pool(pool, `${pool}1`, `${pool}2`);
    await system.egressIP(pool, [address], { pool });
    await system.untilAssigned(pool, new RegExp(`on ${pool}[12]$`));
    const from = system.nodeOf(pool, address);
    await system.label(from, { pool: null });
    await fail();
    await system.until('it moved', () => !['', from].includes(system.nodeOf(pool, address)));
  };

  for (const [index, [failure, fail]] of Object.entries(failures).entries())
    it(`moves an address although ${failure} just after a change`, () =>
      moves('abc'.charAt(index), fail));

  it('reports a missing API server on /readyz and in its log, and keeps running', async () => {
    const pids = system.services.all.map(({ pid }) => pid);
    await system.plane.apiserver.kill();
    await eventually('/readyz of the watcher reports it', async () =>
      /^- .*(kubernetes|API server)/im.test(await system.readyz('watcher')),
    );
    await eventually('the log of the watcher reports it', () =>
      /"level":"warn".*\/api\/v1\/nodes/.test(
        readFileSync(system.services.service('watcher').logFile, 'utf8'),
      ),
    );
    await system.plane.apiserver.start();
    await system.services.ready();
    assert.deepEqual(
      system.services.all.map(({ pid }) => pid),
      pids,
    );
  });

  it('records one event per assignment when the API server is killed amid 40 of them', async () => {
    await system.pool('e', 'e1');
    const names = Array.from({ length: 40 }, (_, index) => `e-${index}`);
    await Promise.all(
      names.map((name, index) => system.egressIP(name, [`10.0.10.${index}`], { pool: 'e' })),
    );
    await system.plane.apiserver.restart();
    for (const name of names) await system.untilAssigned(name, /on e1$/);
    for (const name of names) await system.untilEvent(name, 'Assigned');
    await system.untilIdle();
    for (const name of names) assert.equal(system.eventsOn(name, 'Assigned').length, 1, name);
  });

  it('waits for the API server when it starts first, and then writes nothing', async () => {
    const before = await system.untilIdle();
    await system.services.kill();
    await system.plane.apiserver.kill();
    await system.services.start();
    await eventually('the watcher waits for it', async () => {
      return /the list of nodes|kubernetes/i.test(await system.readyz('watcher'));
    });
    await system.plane.apiserver.start();
    await system.services.ready();
    await system.untilIdle();
    // If the API server took over 30 s to start, the watcher reports that gap in one event.
    const { watcher = 0 } = before;
    const gaps = (await latestFacts()).filter(
      ({ event, sequence }) =>
        event.kind === 'Synced' && event.unwatchedSinceMs && sequence > watcher,
    );
    await system.assertIdle({ ...before, watcher: watcher + gaps.length });
    await moves('f', async () => {});
  });
});
