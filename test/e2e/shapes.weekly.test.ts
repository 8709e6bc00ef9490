/** The chart's defaults on clusters of other shapes. */
import assert from 'node:assert/strict';
import { podsOf } from './release.ts';
import { describeCluster } from './scene.ts';
import { powerOff } from './cluster/power.ts';

describeCluster(
  'a cluster of one node',
  { workers: 1, controlPlanes: 0, storage: true },
  (scene) => {
    it('runs Sluice', async () => {
      await scene.install();
      await scene.assertHelmTestPasses();
    });

    it('completes a rollout', async () => {
      await scene.cluster.shell('kubectl -n sluice rollout restart deployment');
      await scene.assertRecovers();
    });

    it('keeps its addresses over a loss of power', async () => {
      await powerOff(scene.cluster, 'worker-1');
      await scene.restore('worker-1');
    });
  },
);

describeCluster(
  'a cluster without a StorageClass',
  { workers: 3, controlPlanes: 0, storage: false },
  (scene) => {
    it('runs Sluice without volumes, and Helm says so', async () => {
      assert.match(await scene.install(), /without volumes/i);
      assert.equal(await scene.cluster.shell('kubectl -n sluice get pvc -o name'), '');
      await scene.assertHelmTestPasses();
    });

    it('keeps its addresses when the NATS servers are replaced one by one', async () => {
      await scene.cluster.shell('kubectl -n sluice rollout restart statefulset');
      await scene.assertRecovers();
    });

    it('keeps its addresses when all NATS servers lose the log', async () => {
      await scene.cluster.shell('kubectl -n sluice delete pod -l app.kubernetes.io/component=nats');
      await scene.assertRecovers();
    });
  },
);

describeCluster(
  'a cluster with control-plane nodes',
  { workers: 3, controlPlanes: 3, storage: true },
  (scene) => {
    const assertOffWorkers = async (): Promise<void> => {
      const pods = await podsOf(scene.cluster);
      const misplaced = pods.filter(({ node }) => scene.cluster.workers.includes(node));
      assert.deepEqual(misplaced, []);
      await scene.assertSpread();
    };

    it('runs nothing of Sluice on its egress nodes', async () => {
      await scene.install();
      await assertOffWorkers();
    });

    it('keeps that placement in a rollout', async () => {
      await scene.cluster.shell('kubectl -n sluice rollout restart deployment');
      await scene.assertRecovers();
      await assertOffWorkers();
    });

    it('moves the address of an egress node that loses power', () => scene.lose('worker-1'));
  },
);
