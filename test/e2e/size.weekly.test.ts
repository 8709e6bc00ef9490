/** A small installation in assist grows and shrinks, with the commands of the manual. */
import assert from 'node:assert/strict';
import { Addresses } from './addresses.ts';
import { hasLabel, smallInAssist, startBuiltIn, untilStatusIsFine } from './assist.ts';
import { until } from './cluster/cluster.ts';
import { workTree } from './cluster/images.ts';
import { documented } from './documented.ts';
import { install, podsOf, untilHealthy } from './release.ts';
import { describeCluster } from './scene.ts';

describeCluster('the small size', { workers: 3, controlPlanes: 0, storage: true }, (scene) => {
  const drained = 'worker-3';

  const claims = (): Promise<string> =>
    scene.cluster.shell("kubectl -n sluice get pvc -o jsonpath='{.items[*].metadata.uid}'");

  /** From each server: the copies of all streams, that of the leases included. */
  async function copies(): Promise<number[]> {
    const servers = (await podsOf(scene.cluster)).filter(({ component }) => component === 'nats');
    const reports = servers.map(async ({ address }): Promise<number[]> => {
      const url = `http://${address}:8222/jsz?streams=1&config=1`;
      const report = await scene.cluster.run(['curl', '-sSf', url]);
      return [...report.matchAll(/"num_replicas": (\d)/g)].map(([, number]) => Number(number));
    });
    return (await Promise.all(reports)).flat();
  }

  async function assertRuns(pods: number, servers: number): Promise<void> {
    const { cluster } = scene;
    await untilHealthy(cluster);
    await untilStatusIsFine(cluster);
    assert.equal((await podsOf(cluster)).length, pods);
    assert.deepEqual(await copies(), Array(7 * servers).fill(servers));
    scene.assertNoMove();
  }

  async function resize(size: string): Promise<void> {
    const command = documented('docs/install/sizing.md', 'helm upgrade');
    await scene.cluster.shell(command.replace(/size=\w+/, `size=${size}`));
    await (size === 'small' ? assertRuns(4, 1) : assertRuns(9, 3));
  }

  it('has four pods on one node, and no volume', async () => {
    const { cluster } = scene;
    await startBuiltIn(cluster);
    assert.match(await install(cluster, workTree, smallInAssist), /This is the small size/);
    scene.addresses = new Addresses(cluster);
    await scene.addresses.cover();
    await assertRuns(4, 1);
    assert.equal(new Set((await podsOf(cluster)).map(({ node }) => node)).size, 1);
    assert.equal(await claims(), '');
    await scene.assertHelmTestPasses();
  });

  it('drains a node', async () => {
    await scene.cluster.shell(`sluice drain ${drained} --wait`);
    await scene.addresses.untilGoneFrom(drained);
    scene.assertNoMove(drained);
  });

  it('grows to three copies on three nodes, without a move', async () => {
    await resize('default');
    const servers = (await podsOf(scene.cluster)).filter(({ component }) => component === 'nats');
    assert.equal(new Set(servers.map(({ node }) => node)).size, 3);
    assert.equal(await hasLabel(scene.cluster, drained), false);
  });

  it('shrinks without a move, and restores a label that it removed before', async () => {
    const { cluster } = scene;
    await resize('small');
    assert.equal(await hasLabel(cluster, drained), false);
    await cluster.shell(`kubectl annotate node ${drained} sluice.dev/drain-`);
    await until(`${drained} has its label`, () => hasLabel(cluster, drained));
    await scene.addresses.cover();
    scene.assertNoMove();
  });

  it('grows again on the old volumes, whose log still drains that node', async () => {
    const before = await claims();
    await resize('default');
    assert.equal(await claims(), before);
    assert.equal(await hasLabel(scene.cluster, drained), true);
    const record = await scene.cluster.get('/api/v1/namespaces/sluice/configmaps/sluice-log');
    assert.equal(JSON.parse(record.data.log).rollbacks, 1);
  });
});
