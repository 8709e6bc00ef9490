/** Pools through its webhook, on real kubelets whose API server lacks the policy. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { EGRESS_ASSIGNABLE, EGRESS_NODE_SELECTOR } from '../../core/annotations.ts';
import { egressIPObject, egressIPs } from '../../dev/cluster/objects.ts';
import { Addresses } from './addresses.ts';
import { startBuiltIn } from './assist.ts';
import { until } from './cluster/cluster.ts';
import { workTree } from './cluster/images.ts';
import { egressAddress, type Shape } from './cluster/layout.ts';
import { powerOff, powerOn } from './cluster/power.ts';
import { documented } from './documented.ts';
import { install, type Pod, podsOf, untilHealthy } from './release.ts';
import { describeCluster } from './scene.ts';

const shape: Shape = { workers: 3, controlPlanes: 0, storage: true };
const POOL: readonly string[] = ['worker-1', 'worker-2'];
/** The built-in controller may choose only this node. */
const OUTSIDE: string = 'worker-3';
/** The stand-in has the login of the administrator, who edits no EgressIP here. */
const OPTIONS: string =
  '--set way=pools,poolsWebhook.enabled=true,bgp.enabled=false --set builtIn.users={admin}';

describeCluster('the webhook of pools on real kubelets', shape, (scene) => {
  const replicas = async (): Promise<Pod[]> =>
    (await podsOf(scene.cluster)).filter(({ component }) => component === 'pools-webhook');
  const addToPool = (): Promise<void> =>
    scene.addresses.add({ [EGRESS_NODE_SELECTOR]: 'zone=dmz' });

  function assertPoolWasKept(): void {
    assert.deepEqual(
      scene.addresses.changes.filter(({ to }) => to.includes(OUTSIDE)),
      [],
    );
  }

  /** Returns why the API server refuses a new EgressIP, or ''. */
  async function refusal(): Promise<string> {
    const trial = JSON.stringify(egressIPObject('trial', [egressAddress(99)]));
    const request = scene.cluster.request(`${egressIPs}?dryRun=All`);
    const command = [...request.filter((word) => !word.startsWith('--fail')), '--json', trial];
    const { message, status } = JSON.parse(await scene.cluster.run(command));
    if (message === undefined) assert.equal(status.items[0].node, '');
    return message ?? '';
  }

  /** Creates EgressIPs in dry runs during the work, and returns the refusals. */
  async function refusalsDuring(work: () => Promise<unknown>): Promise<readonly string[]> {
    const answers: string[] = [];
    let isDone = false;
    const keepAsking = async (): Promise<void> => {
      for (; !isDone; await sleep(200)) answers.push(await refusal());
    };
    await Promise.all([keepAsking(), work().finally(() => (isDone = true))]);
    const refusals = answers.filter(Boolean);
    console.log(`      ${refusals.length} of ${answers.length} creations were refused`);
    return refusals;
  }

  async function assertRecovers(): Promise<void> {
    await untilHealthy(scene.cluster);
    await until('a creation is admitted', async () => (await refusal()) === '');
    await addToPool();
    assertPoolWasKept();
  }

  it('runs on two nodes, and keeps addresses from the built-in controller', async () => {
    const { cluster } = scene;
    await cluster.shell(`kubectl label node ${POOL.join(' ')} zone=dmz ${EGRESS_ASSIGNABLE}-`);
    await startBuiltIn(cluster);
    await install(cluster, workTree, OPTIONS);
    assert.equal(new Set((await replicas()).map(({ node }) => node)).size, 2);
    scene.addresses = new Addresses(cluster);
    await assertRecovers();
    await addToPool();
    scene.assertNoMove();
  });

  it('refuses no request in an upgrade that replaces its pods', async () => {
    const old = (await replicas()).map(({ name }) => name);
    const upgrade = `helm upgrade sluice ${workTree.chart} -n sluice --reuse-values`;
    const refusals = await refusalsDuring(async () => {
      await scene.cluster.shell(`${upgrade} --set poolsWebhook.resources.requests.cpu=21m`);
      await untilHealthy(scene.cluster);
    });
    assert.deepEqual(refusals, []);
    assert.ok((await replicas()).every(({ name }) => !old.includes(name)));
    scene.assertNoMove();
  });

  it('fails over in the pool, and still admits, when a node of a replica loses power', async () => {
    const lost = (await replicas()).find(({ node }) => POOL.includes(node))?.node ?? '';
    await refusalsDuring(() => scene.lose(lost));
    await until('the other replica answers', async () => (await refusal()) === '');
    await powerOn(scene.cluster, lost);
    await assertRecovers();
    scene.assertNoMove();
  });

  it('keeps the pool while all nodes restart', async () => {
    const { cluster } = scene;
    await powerOff(cluster, ...cluster.workers);
    assert.match(await refusal(), /failed calling webhook "new.sluice.dev"/);
    await Promise.all(cluster.workers.map((node) => powerOn(cluster, node)));
    await assertRecovers();
    scene.assertNoMove();
  });

  it('takes a new certificate without a restart or a refusal', async () => {
    const { cluster } = scene;
    const before = await replicas();
    const hasReloaded = async ({ name }: Pod): Promise<boolean> => {
      const log = await cluster.shell(`kubectl -n sluice logs ${name} --request-timeout=5s`);
      return log.match(/serving a certificate/g)?.length === 2;
    };
    const refusals = await refusalsDuring(async () => {
      await cluster.shell(documented('docs/reference/pools-webhook.md', 'tls.renew'));
      for (const pod of before) await until(`${pod.name} has reloaded`, () => hasReloaded(pod));
      await addToPool();
    });
    assert.deepEqual(refusals, []);
    assert.deepEqual(await replicas(), before);
    assertPoolWasKept();
    scene.assertNoMove();
  });

  it('leaves no configuration after `helm uninstall`', async () => {
    const { cluster } = scene;
    await cluster.shell(
      'kubectl -n sluice annotate deploy/sluice-publisher sluice.dev/uninstall=anyway',
    );
    await cluster.shell(documented('docs/install/uninstall.md', 'helm uninstall'));
    assert.equal(await cluster.shell('kubectl get mutatingwebhookconfigurations -o name'), '');
  });
});
