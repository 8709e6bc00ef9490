/** On real kubelets: NATS while a server is missing, and a pod that its kubelet cannot stop. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from './cluster/cluster.ts';
import { cutFromApiServer, cutFromOtherNodes } from './cluster/cuts.ts';
import { documented } from './documented.ts';
import { podsOf, rolesOf } from './release.ts';
import { describeCluster } from './scene.ts';

describeCluster('a second fault', { workers: 3, controlPlanes: 0, storage: true }, (scene) => {
  const podOf = async (name: string) => {
    const pod = (await podsOf(scene.cluster)).find((one) => one.name === name);
    assert.ok(pod, name);
    return pod;
  };

  it('comes after an installation without warnings', async () => {
    assert.doesNotMatch(await scene.install(), /deprecated/);
  });

  it('is not invented by the command line when a NATS server is cut off', async () => {
    const { cluster, addresses } = scene;
    const { node } = await podOf('sluice-nats-0');
    const repair = await cutFromOtherNodes(cluster, node);
    await addresses.untilGoneFrom(node);
    await until('the server is not ready', async () => !(await podOf('sluice-nats-0')).isReady);
    const status = await cluster.shell('sluice status 2>&1 || true');
    assert.match(status, /NATS has no majority on sluice-nats-0,[\s\S]*all on their nodes/);
    assert.doesNotMatch(status, /places and moves no address|nothing is written/);
    // An assigner on that node cannot learn that it no longer leads.
    const assigner = (await rolesOf(cluster)).find(
      ({ role, of, pod }) => role === 'active' && of === 'assigner' && pod.node !== node,
    );
    const metrics = await cluster.shell(`curl -s ${assigner?.pod.address}:8080/metrics`);
    assert.equal(metrics.match(/^sluice_stopped_if_lost/gm)?.length, 2);
    scene.assertNoMove(node);
    await repair();
    await scene.assertRecovers();
  });

  it('is not caused by a rollout of NATS, which waits for the missing server', async () => {
    const { cluster } = scene;
    const { node } = await podOf('sluice-nats-0');
    await scene.lose(node);
    const since = new Date().toISOString();
    await cluster.shell('kubectl -n sluice rollout restart statefulset');
    // Longer than the two minutes after which a kubelet gives up other requests to its runtime.
    await sleep(130_000);
    assert.ok((await podOf('sluice-nats-2')).isDeleted);
    const log = await cluster.shell('kubectl -n sluice logs sluice-nats-2');
    assert.doesNotMatch(log, /lame duck|Initiating Shutdown/);
    await scene.addresses.add();
    await scene.restore(node);
    const all = '-l app.kubernetes.io/part-of=sluice --tail=-1 --max-log-requests=20';
    const logs = await cluster.shell(`kubectl -n sluice logs ${all} --since-time=${since}`);
    assert.match(logs, /NATS is connected again/);
    assert.deepEqual(logs.match(/.*NATS stores nothing.*|.*trying another NATS.*/g), null);
  });

  it('does not keep a publisher in the lead that was deleted as the runbook says', async () => {
    const { cluster } = scene;
    const active = async () =>
      (await rolesOf(cluster)).find(({ role, of }) => role === 'active' && of === 'publisher')?.pod;
    const old = await until('a publisher leads', active);
    const repair = await cutFromApiServer(cluster, old.node, 'kubelet');
    await cluster.shell(documented('docs/operate/alerts.md', '--force').replace('POD', old.name));
    await until('another publisher leads', active);
    const log = await cluster.shell(`curl -s -m5 ${old.address}:8080/readyz`);
    assert.match(log, /standby|waiting for the lease/);
    await scene.addresses.add();
    await repair();
    await scene.assertRecovers();
  });

  it('does not hold up an uninstallation', async () => {
    const { node } = await podOf('sluice-nats-0');
    await cutFromOtherNodes(scene.cluster, node);
    await scene.addresses.untilGoneFrom(node);
    scene.assertNoMove(node);
    await scene.uninstall();
  });
});
