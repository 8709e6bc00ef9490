/** The programs of the image on Azure and Google Cloud, with the chart's rights and real logins. */
import assert from 'node:assert/strict';
import { RELEASE_MACHINE } from '../../../core/annotations.ts';
import { MACHINE_HOOK } from '../../../core/events/machine.ts';
import { NODES } from '../../../core/kinds.ts';
import { openApi } from '../../../dev/controlplane/api.ts';
import { namespace } from '../../chart/installed.ts';
import { tokenOf } from '../../../dev/controlplane/rights.ts';
import { runHook, uninstall } from '../../chart/runbook.ts';
import { azure, gcp } from './emulated.ts';
import { MACHINES } from './platform.ts';
import { openProxy } from './proxy.ts';
import { CloudSite, CONFIG, OTHER_HOOK } from './site.ts';
import { steps } from '../../hooks.ts';

const BOTH = `${OTHER_HOOK.name},${MACHINE_HOOK.name}`;

for (const name of ['azure', 'gcp'] as const)
  describe(`the chart on ${name}`, () => {
    steps();
    const site = new CloudSite<unknown>({ azure, gcp }[name]);
    let proxy: Awaited<ReturnType<typeof openProxy>>;

    before(async () => {
      proxy = await openProxy();
      // The emulators are on loopback, which all other tests exempt from a proxy.
      const exceptions = { NO_PROXY: '', no_proxy: '' };
      await site.open({ nodes: 2, env: { HTTPS_PROXY: proxy.url, ...exceptions } });
    });
    after(() => site.stop().finally(proxy.close));

    const established = (): number => site.sessions().length;

    it('becomes Available with two sessions for each node, and then writes nothing', async () => {
      await site.configure();
      await site.system.until('four sessions', () => established() === 4);
      assert.ok(proxy.tunnels.length > 0);
      assert.equal(site.cloud.addresses().length, name === 'azure' ? 2 : 6);
      assert.equal(await site.hooksOf('worker-1'), BOTH);
      const [group] = (await site.api.get(CONFIG)).status.peerGroups;
      assert.deepEqual([group.key.toLowerCase(), group.neighbors.length], ['routes', 2]);
      const length = site.cloud.writes();
      const versionOf = async () => (await site.api.get(CONFIG)).metadata.resourceVersion;
      const frr = () => site.system.watched.get('frrconfigurations')?.history.length;
      let before: unknown[] = [];
      await site.until('the status rests', async () => {
        const last = before;
        before = [await versionOf(), frr()];
        await new Promise((resolve) => setTimeout(resolve, 3_000));
        return last.join() === before.join();
      });
      assert.deepEqual([await versionOf(), frr(), site.cloud.writes()], [...before, length]);
    });

    it('lets the publisher change nothing of a Machine but its hook', async () => {
      site.installed.plane.expectRefusal(/machines\/worker-1: .*The publisher may/);
      const { server, ca } = site.installed.plane;
      const token = await tokenOf(site.api, namespace, 'sluice-publisher');
      const publisher = openApi({ server, token, ca: () => ca });
      try {
        for (const patch of [
          { spec: { providerID: 'other' } },
          { spec: { lifecycleHooks: { preTerminate: [MACHINE_HOOK] } } },
          { spec: { lifecycleHooks: { preDrain: [MACHINE_HOOK] } } },
          { metadata: { finalizers: null } },
        ])
          await assert.rejects(publisher.patch(`${MACHINES}/worker-1`, patch), /The publisher may/);
      } finally {
        publisher.close();
      }
    });

    it('lets a deleted Machine go after its sessions and its peers', async () => {
      await site.api.delete(`${MACHINES}/worker-1`);
      await site.until('its hook is gone', async () => (await site.hooksOf('worker-1')) !== BOTH);
      assert.deepEqual(new Set(site.cloud.addresses()), new Set(['10.0.2.2']));
      await site.until('its sessions are gone', () => established() <= 2);
      assert.deepEqual([await site.hooksOf('worker-1'), established()], [OTHER_HOOK.name, 2]);
    });

    it('releases a Machine while its node has the annotation', async () => {
      for (const [value, hooks] of [
        ['true', OTHER_HOOK.name],
        [null, BOTH],
      ] as const) {
        const annotations = { [RELEASE_MACHINE]: value };
        await site.api.patch(`${NODES}/worker-2`, { metadata: { annotations } });
        await site.until(`it has ${hooks}`, async () => (await site.hooksOf('worker-2')) === hooks);
      }
    });

    if (name === 'azure')
      it('removes its hooks in an upgrade that ends the setting', async () => {
        const { installed, programs } = site;
        const none = { 'config.SLUICE_MACHINE_API': 'none' };
        await installed.stopComponents();
        await runHook(installed, programs, 'remove-hooks', installed.upgrade(none));
        assert.equal(await site.hooksOf('worker-2'), OTHER_HOOK.name);
        // As an earlier release has left it.
        const lifecycleHooks = { preTerminate: [OTHER_HOOK, MACHINE_HOOK] };
        await site.api.patch(`${MACHINES}/worker-2`, { spec: { lifecycleHooks } });
        await runHook(installed, programs, 'remove-hooks', installed.upgrade(none));
        assert.equal(await site.hooksOf('worker-2'), OTHER_HOOK.name);
        const { status, err } = await installed.upgrade({
          'config.SLUICE_MACHINE_API': 'openshift',
        });
        assert.equal(status, 0, err);
        await site.api.patch(`${MACHINES}/worker-2`, { spec: { lifecycleHooks } });
      });

    if (name === 'azure')
      it('removes its hooks when it is uninstalled', async () => {
        assert.equal(await site.hooksOf('worker-2'), BOTH);
        await uninstall(site.installed, site.programs);
        assert.equal(await site.hooksOf('worker-2'), OTHER_HOOK.name);
      });
    else
      it('leaves nothing in the cloud when the config is deleted', async () => {
        await site.api.delete(CONFIG);
        await site.gone();
        assert.deepEqual([site.cloud.addresses(), await site.frrConfigurations()], [[], []]);
        await site.until('the hook is gone', async () => (await site.hooksOf('worker-2')) !== BOTH);
      });
  });
