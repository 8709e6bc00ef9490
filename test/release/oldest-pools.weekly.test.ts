/** Pools works through its webhook on the oldest Kubernetes and Helm that the manual names. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { installOldest } from '../../dev/controlplane/oldest.ts';
import { untilPoliciesApply } from '../../dev/controlplane/policies.ts';
import { PoolsWebhook, WEBHOOK_CONFIGURATION } from '../../dev/controlplane/pools-webhook.ts';
import { type Installed, namespace, openInstalled } from '../chart/installed.ts';
import { inPools, itAdmitsForPools } from '../chart/pools-cases.ts';
import { lacks } from '../lacks.ts';
import { TIMEOUT_MS } from '../seeds.ts';

describe('pools on the oldest supported versions', function () {
  this.timeout(TIMEOUT_MS * 1.5);
  const environment: NodeJS.ProcessEnv = { ...process.env };
  let system: Installed;

  before(async function () {
    if (spawnSync('micromamba', ['--version']).status !== 0)
      return lacks(this, 'install micromamba');
    const tools = await installOldest();
    process.env['TEST_ASSET_KUBE_APISERVER'] = tools['kube-apiserver'];
    process.env['TEST_ASSET_HELM'] = tools.helm;
    system = await openInstalled({ crd: 'none', mutatingPolicy: false });
    assert.match((await system.plane.api.get('/version')).minor, /^30/);
    const { status, err } = await system.upgrade(inPools);
    assert.equal(status, 0, err);
    system.webhook = await PoolsWebhook.start(system.plane);
    await untilPoliciesApply(system.plane.api);
  });

  after(async () => {
    await system?.stop();
    delete process.env['TEST_ASSET_KUBE_APISERVER'];
    delete process.env['TEST_ASSET_HELM'];
    Object.assign(process.env, environment);
  });

  itAdmitsForPools('webhook', () => system.plane);

  it('leaves no configuration after an uninstall', async () => {
    const args = ['uninstall', 'sluice', '-n', namespace, '--no-hooks'];
    const { status, err } = await system.helm.run(args, { KUBECONFIG: system.plane.kubeconfig });
    assert.equal(status, 0, err);
    assert.equal((await system.plane.api.call('GET', WEBHOOK_CONFIGURATION)).status, 404);
  });
});
