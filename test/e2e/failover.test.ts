/** The short run on real kubelets, which CI has. */
import assert from 'node:assert/strict';
import { until } from './cluster/cluster.ts';
import { podsOf } from './release.ts';
import { describeCluster } from './scene.ts';

describeCluster('three real kubelets', { workers: 3, controlPlanes: 0, storage: true }, (scene) => {
  let lost = '';

  it('run Sluice after the `helm install` of the manual', async () => {
    assert.doesNotMatch(await scene.install(), /without volumes/i);
    const restarted = (await podsOf(scene.cluster)).filter(({ restarts }) => restarts > 0);
    assert.deepEqual(restarted, []);
    const status = await until('all is well', () => scene.cluster.shell('sluice status'));
    assert.match(status, /all on their nodes/);
  });

  it('have no route out', async () => {
    for (const machine of ['hub', ...scene.cluster.workers])
      assert.doesNotMatch(await scene.cluster.run(['ip', 'route'], '', machine), /default/);
  });

  it('have the replicas of each component on different nodes', () => scene.assertSpread());

  it('pass `helm test --logs`', () => scene.assertHelmTestPasses());

  it('move the address of a node that loses power with the active watcher', async () => {
    lost = await scene.nodeOfActive('watcher');
    // The API server keeps this connection to the kubelet, which the support bundle finds dead.
    const pod = (await podsOf(scene.cluster)).find(({ node }) => node === lost);
    await scene.cluster.shell(`kubectl -n sluice logs ${pod?.name}`);
    await scene.lose(lost);
  });

  it('move no address when the node returns', () => scene.restore(lost));

  it('give a support bundle with the logs from before the loss', async () => {
    const said = await scene.cluster.shell(`sluice support-bundle --file ~/bundle.tgz 2>&1 |
      sed '/ [kM]B$/d' >&2
      tar -tzf ~/bundle.tgz; sluice status --from ~/bundle.tgz || echo exit $?`);
    for (const file of [/nats-0\.log/, /\.previous\.log/, /check\.txt/, /sluice-events\.json/])
      assert.match(said, file);
    assert.match(said, /ADDRESSES +\d+ addresses, all assigned/);
  });

  it('keep all addresses after `helm uninstall`', () => scene.uninstall());
});
