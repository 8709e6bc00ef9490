/** Describes tests that share one cluster, each beginning where the one before has ended. */
import assert from 'node:assert/strict';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';
import { TIMEOUT_MS } from '../seeds.ts';
import { Addresses } from './addresses.ts';
import { type Cluster, until } from './cluster/cluster.ts';
import type { Shape } from './cluster/layout.ts';
import { saveLogs, startCluster, stopCluster } from './cluster/lifecycle.ts';
import { powerOff, powerOn } from './cluster/power.ts';
import { obstacle } from './cluster/programs.ts';
import { documented } from './documented.ts';
import { install, podsOf, rolesOf, untilHealthy } from './release.ts';

export const components: readonly string[] = [
  'assigner',
  'aws-sync',
  'bgp',
  'publisher',
  'watcher',
];

export class Scene {
  cluster!: Cluster;
  addresses!: Addresses;

  /** Also gives each worker an address. Returns what Helm prints. */
  async install(): Promise<string> {
    const notes = await install(this.cluster);
    this.addresses = new Addresses(this.cluster);
    await this.addresses.cover();
    this.assertNoMove();
    return notes;
  }

  /** Since the last call, addresses have left no node but `except`. */
  assertNoMove(except?: string): void {
    assert.deepEqual(this.addresses.faults(except), []);
  }

  async assertSpread(): Promise<void> {
    const pods = await podsOf(this.cluster);
    for (const name of [...components, 'nats']) {
      const nodes = pods.filter(({ component }) => component === name).map(({ node }) => node);
      assert.equal(new Set(nodes).size, name === 'nats' ? 3 : 2, `${name} is on ${nodes.join()}`);
    }
  }

  async assertHelmTestPasses(): Promise<void> {
    const printed = await this.cluster.shell(
      documented('docs/operate/troubleshooting.md', 'helm test'),
    );
    assert.match(printed, /Phase: +Succeeded[\s\S]*POD LOGS[\s\S]*\bok\b/);
  }

  nodeOfActive(component: string): Promise<string> {
    return until(`${component} is active`, async () => {
      const roles = await rolesOf(this.cluster);
      return roles.find(({ role, of }) => role === 'active' && of === component)?.pod.node;
    });
  }

  /** Powers a node off, and waits until its addresses have moved. */
  async lose(node: string): Promise<void> {
    assert.notDeepEqual(this.addresses.on(node), []);
    this.assertNoMove();
    await powerOff(this.cluster, node);
    await this.addresses.untilGoneFrom(node);
    this.assertNoMove(node);
  }

  async restore(node: string): Promise<void> {
    await powerOn(this.cluster, node);
    await this.assertRecovers();
  }

  /** Sluice becomes healthy, uses all workers for new addresses, and moves no old one. */
  async assertRecovers(): Promise<void> {
    await untilHealthy(this.cluster);
    await this.addresses.add();
    await this.addresses.cover();
    this.assertNoMove();
  }

  async uninstall(): Promise<void> {
    await this.cluster.shell(documented('docs/install/uninstall.md', 'helm uninstall'));
    await until('no pod is left', async () => {
      assert.equal(await this.cluster.shell('kubectl -n sluice get pods -o name'), '');
      return true;
    });
    const { items } = await this.cluster.get('/apis/k8s.ovn.org/v1/egressips');
    const assigned = this.cluster.workers.flatMap((node) => this.addresses.on(node));
    assert.equal(items.length, assigned.length);
    this.assertNoMove();
  }
}

export function describeCluster(title: string, shape: Shape, body: (scene: Scene) => void): void {
  describe(title, function () {
    this.timeout(TIMEOUT_MS * 1.5);
    const scene = new Scene();

    before(async function () {
      const why = obstacle();
      if (why !== undefined) lacks(this, why);
      scene.cluster = await startCluster(shape);
    });

    // Each later test would only wait for its deadline.
    steps();

    afterEach(async function () {
      if (this.currentTest?.state !== 'failed') return;
      console.log(`    the logs are in ${saveLogs(scene.cluster, title.replace(/\W+/g, '-'))}`);
      console.log(await scene.cluster.shell('kubectl -n sluice get nodes,pods -o wide'));
    });

    after(async () => {
      if (scene.cluster !== undefined) await stopCluster(scene.cluster);
    });

    body(scene);
  });
}
