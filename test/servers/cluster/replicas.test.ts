/** Two replicas of each service: one leads, the other is on standby and takes over. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { openLog } from '../../../adapters/nats/connect.ts';
import { bodyOf } from '../../../dev/controlplane/http.ts';
import {
  serviceNames,
  type ServiceProcess,
  startServices,
} from '../../../dev/controlplane/services.ts';
import { kubeconfigOf } from '../../../dev/controlplane/rights.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { openSystem, type System } from '../../../dev/cluster/system.ts';
import { fixture } from '../../fixture.ts';
import { afterEachTest } from '../../hooks.ts';
import { untilRole } from './roles.ts';

describe('a standby replica', function () {
  let system: System;
  fixture(
    async () => {
      system = await openSystem();
      await system.pool('a', 'a1', 'a2');
      await system.egressIP('web', ['10.0.2.1'], { pool: 'a' });
      await system.untilAssigned('web', /10\.0\.2\.1 on a./);
    },
    () => system?.stop(),
  );
  afterEachTest(() => system.assertAddressesUnique());

  /** The standby is frozen meanwhile, so that the lease stays as the leader has left it. */
  async function assertReleases(leader: ServiceProcess, standby: ServiceProcess): Promise<void> {
    const log = await openLog({ servers: [system.plane.natsUrl], name: 'test' });
    standby.freeze();
    try {
      await leader.stop();
      const { holder } = await log.leaseOf(leader.name).read();
      assert.equal(holder, '', 'the leader has not released its lease at SIGTERM');
    } finally {
      standby.thaw();
      await log.close();
    }
  }

  it('of the watcher is not ready before it knows the cluster', async () => {
    const { folder, natsUrl, apiserver } = system.plane;
    const kubeconfig = await kubeconfigOf(system.plane, 'watcher');
    const where = { folder: join(folder, 'cold'), kubeconfig, natsUrl };
    apiserver.freeze();
    const other = await startServices({ ...where, names: ['watcher'] });
    try {
      const second = other.service('watcher');
      await eventually('it has read the log and waits', async () =>
        /standby, waiting for (?!its streams)/.test(await bodyOf(`${second.healthUrl}/readyz`)),
      );
      assert.equal(await second.isReady(), false);
      apiserver.thaw();
      await untilRole(second, 'standby');
    } finally {
      apiserver.thaw();
      await other.stop();
    }
  });

  for (const [index, name] of serviceNames.entries())
    it(`of the ${name} takes over without a write`, async () => {
      const { plane } = system;
      const first = system.services.service(name);
      const others = { plane, folder: join(plane.folder, `second-${name}`), names: [name] };
      const other = await startServices(others);
      try {
        const second = other.service(name);
        await untilRole(second, 'standby');
        const before = await system.untilIdle();
        await assertReleases(first, second);
        await untilRole(second, 'leader');
        await first.start();
        await untilRole(first, 'standby');
        await second.kill();
        await untilRole(first, 'leader');
        await system.assertIdle(before);
        await system.egressIP(`after-${index}`, [`10.0.2.${10 + index}`], { pool: 'a' });
        await system.untilAssigned(`after-${index}`, /on a./);
      } finally {
        await other.stop();
      }
    });
});
