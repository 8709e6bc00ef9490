/** Two replicas of each service: one leads, the other is on standby and takes over. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { bodyOf } from '../../dev/controlplane/http.ts';
import {
  serviceNames,
  type ServiceProcess,
  startServices,
} from '../../dev/controlplane/services.ts';
import { kubeconfigOf } from '../../dev/controlplane/rights.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';

describe('a standby replica', function () {
  this.timeout(240_000);
  let system: System;
  const figures: string[] = [];
  before(async () => {
    system = await openSystem();
    await system.pool('a', 'a1', 'a2');
    await system.egressIP('web', ['10.0.2.1'], { pool: 'a' });
    await system.untilAssigned('web', /10\.0\.2\.1 on a./);
  });
  after(async () => {
    system.assertAddressesUnique();
    await system.stop();
    process.stdout.write(figures.map((line) => `    ${line}\n`).join(''));
  });

  /** Waits for this role; returns how many milliseconds that took. */
  const untilRole = async (service: ServiceProcess, role: string): Promise<number> => {
    const startedMs = Date.now();
    const waiting = { withinMs: 30_000, everyMs: 10, detail: () => `\n${service.logTail()}` };
    await eventually(`the ${service.name} is ${role}`, waiting, async () => {
      return (await service.role()) === role;
    });
    return Date.now() - startedMs;
  };

  it('of the watcher is not ready before it knows the cluster', async () => {
    const { folder, natsUrl, apiserver } = system.plane;
    const kubeconfig = await kubeconfigOf(system.plane, 'watcher');
    const where = { folder: join(folder, 'cold'), kubeconfig, natsUrl };
    apiserver.freeze();
    const other = await startServices({ ...where, names: ['watcher'] });
    try {
      const second = other.service('watcher');
      await eventually('it has read the log and waits', { withinMs: 30_000 }, async () =>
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
        const stopping = first.stop();
        const politeMs = await untilRole(second, 'leader');
        await stopping;
        await first.start();
        await untilRole(first, 'standby');
        await second.kill();
        const killedMs = await untilRole(first, 'leader');
        figures.push(`${name}: ${politeMs} ms after SIGTERM, ${killedMs} ms after kill -9`);
        // The goals are 1 s and 4 s on an idle machine.
        assert.ok(politeMs < 5_000 && killedMs < 9_000, figures.at(-1));
        await system.assertIdle(before);
        await system.egressIP(`after-${index}`, [`10.0.2.${10 + index}`], { pool: 'a' });
        await system.untilAssigned(`after-${index}`, /on a./);
      } finally {
        await other.stop();
      }
    });
});
