/** What docs/operate/ promises, with its own commands. */
import assert from 'node:assert/strict';
import { until } from './cluster/cluster.ts';
import { egressAddress } from './cluster/layout.ts';
import { powerOff } from './cluster/power.ts';
import { documentedBlock } from './documented.ts';
import { podsOf, untilHealthy } from './release.ts';
import { applyRoutingCrds, createRouting, routedObjects } from './routing.ts';
import { components, describeCluster } from './scene.ts';

const runbook = (words: string): string =>
  documentedBlock('docs/operate/troubleshooting.md', words);

describeCluster('the runbook', { workers: 3, controlPlanes: 0, storage: true }, (scene) => {
  it('tests a release twice', async () => {
    await applyRoutingCrds(scene.cluster);
    await scene.install();
    await scene.assertHelmTestPasses();
    await scene.assertHelmTestPasses();
  });

  it('keeps replicas apart and addresses in place in a rollout', async () => {
    await scene.cluster.shell('kubectl -n sluice rollout restart deploy,statefulset');
    await scene.assertRecovers();
    await scene.assertSpread();
  });

  it('drains a node', async () => {
    await scene.cluster.shell(
      documentedBlock('docs/operate/maintenance.md', 'kubectl drain worker-3'),
    );
    const left = (await podsOf(scene.cluster)).filter(({ node }) => node === 'worker-3');
    assert.deepEqual([...left, ...scene.addresses.on('worker-3')], []);
    scene.assertNoMove('worker-3');
    await scene.cluster.shell(
      'kubectl uncordon worker-3; kubectl annotate node worker-3 sluice.dev/drain-',
    );
    await scene.assertRecovers();
    await scene.assertSpread();
  });

  it('replaces the pods of a dead node sooner than the usual five minutes', async () => {
    const lost = await scene.nodeOfActive('publisher');
    await scene.lose(lost);
    await until('each component has two replicas on the other nodes', async () => {
      const ready = (await podsOf(scene.cluster)).filter((pod) => pod.isReady && pod.node !== lost);
      return components.every((name) => ready.filter((pod) => pod.component === name).length === 2);
    });
    await scene.restore(lost);
    await scene.assertSpread();
  });

  it('moves an address by hand while Sluice is down', async () => {
    const { cluster, addresses } = scene;
    const lost = cluster.workers.find((node) => addresses.on(node).includes('web-1')) ?? '';
    const target = cluster.workers.find((node) => node !== lost) ?? '';
    const scale = 'kubectl -n sluice scale deploy/sluice-watcher deploy/sluice-assigner --replicas';
    await cluster.shell(`${scale}=0`);
    await untilHealthy(cluster);
    await powerOff(cluster, lost);
    const choice = `name=web-1 address=${egressAddress(1)} node=${target}`;
    await cluster.shell(runbook('kubectl patch egressip').replace(/^name=.*/m, choice));
    await until(`web-1 is on ${target}`, () => addresses.on(target).includes('web-1'));
    scene.assertNoMove(lost);

    await cluster.shell(`${scale}=2`);
    await until('the assigner has moved it too', async () => {
      const decisions = await cluster.shell('sluice tail assigner --since 1h --no-follow');
      const last = decisions.split('\n').findLast((line) => line.includes(egressAddress(1)));
      return last?.includes(`moves ${lost} →`);
    });
    await cluster.shell(runbook('deploy/sluice-publisher --replicas=2'));
    await until('Sluice has written its decisions', async () =>
      /all on their nodes/.test(await cluster.shell('sluice status || true')),
    );
    await addresses.untilGoneFrom(lost);
    // Sluice may prefer the third node.
    const third = cluster.workers.find((node) => node !== lost && node !== target);
    const isWrong = (move: string): boolean => !move.endsWith(`web-1: ${target} → ${third}`);
    assert.deepEqual(addresses.faults(lost).filter(isWrong), []);
    await scene.restore(lost);
  });

  it('uninstalls: networks and statuses stay, and BGP objects can be deleted', async () => {
    const { cluster } = scene;
    await createRouting(cluster);
    const own = 'cudnbgproutings,cudnbgpconfigs';
    const finalizers = await cluster.shell(`kubectl get ${own} -o jsonpath='{..finalizers[*]}'`);
    assert.equal(finalizers.split(' ').length, 2, finalizers);
    const before = await routedObjects(cluster);
    await scene.uninstall();
    await cluster.shell(`kubectl delete ${own} --all --timeout=60s`);
    assert.deepEqual(await routedObjects(cluster), before);
  });
});
