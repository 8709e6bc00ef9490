/** The installed chart, and the tenant whose failover is measured during attacks. */
import assert from 'node:assert/strict';
import { bundle, type Installed, openInstalled } from '../chart/installed.ts';
import { networkOperator } from '../../dev/cluster/bgp-objects.ts';
import { Cluster } from '../../dev/cluster/cluster.ts';
import { type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { applyCloudCrds } from '../../dev/controlplane/crd.ts';
import type { Values } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';

/** How many hostile objects exist at the same time. */
const TOGETHER = 20;

export const victim = { name: 'victim', address: '10.0.200.1' } as const;

export class Site {
  readonly installed: Installed;
  readonly cluster: Cluster;
  readonly #programs: string;
  #tried = 0;

  constructor(installed: Installed, programs: string) {
    this.installed = installed;
    this.cluster = new Cluster(installed.plane);
    this.#programs = programs;
  }

  /** Starts Sluice, and places the address of the victim. */
  async begin(values: Values = {}): Promise<void> {
    const { status, err } = await this.installed.upgrade(values);
    assert.equal(status, 0, err);
    const { cluster } = this;
    await cluster.watch();
    await applyCloudCrds(cluster.api);
    await cluster.api.apply(networkOperator);
    await this.installed.startNats();
    await this.installed.startComponents(this.#programs);
    await this.installed.ready();
    for (const name of ['safe-1', 'safe-2']) await cluster.node(name, { labels: { pool: 'safe' } });
    await cluster.egressIP(victim.name, [victim.address], { pool: 'safe' });
    await cluster.untilAssigned(victim.name, /^10\.0\.200\.1 on safe-[12]$/);
  }

  /** Takes the victim's node away; returns how long its address took to reach the other one. */
  async failsOver(): Promise<number> {
    const { cluster } = this;
    const lost = cluster.nodeOf(victim.name, victim.address);
    const other = lost === 'safe-1' ? 'safe-2' : 'safe-1';
    const beganMs = performance.now();
    await cluster.label(lost, { pool: null });
    const isThere = (): boolean =>
      cluster.assignments(victim.name) === `${victim.address} on ${other}`;
    await cluster.until(`the victim's address is on ${other}`, isThere).catch((error: unknown) => {
      const logs = [...this.installed.components].map(([name, { child }]) => {
        return `${name}:\n${child.logTail(5)}`;
      });
      throw new Error([(error as Error).message, ...logs].join('\n'));
    });
    const tookMs = performance.now() - beganMs;
    await cluster.label(lost, { pool: 'safe' });
    return tookMs;
  }

  /** Fails over beside each group of these objects, and once more when all are deleted. */
  async failsOverBeside(
    objects: readonly ApiObject[],
  ): Promise<{ readonly accepted: number; readonly slowestMs: number }> {
    let accepted = 0;
    const times: number[] = [];
    for (let from = 0; from < objects.length; from += TOGETHER) {
      const group = objects.slice(from, from + TOGETHER);
      const made = await Promise.all(group.map((object) => this.#create(object)));
      const paths = made.filter((path) => path !== undefined);
      accepted += paths.length;
      times.push(await this.failsOver());
      for (const path of new Set(paths)) await this.cluster.api.call('DELETE', path);
    }
    return { accepted, slowestMs: Math.max(...times, await this.failsOver()) };
  }

  /** Creates the object under a name of its own; returns its path when it was accepted. */
  async #create(object: ApiObject): Promise<string | undefined> {
    this.#tried++;
    const { metadata } = object;
    const name = metadata.name === 'x' ? `x-${this.#tried}` : metadata.name;
    const own = { ...object, metadata: { ...metadata, name } };
    const path = pathOf(own);
    const collection = path.slice(0, path.lastIndexOf('/'));
    const { api } = this.cluster;
    const { status } = await api.call('POST', collection, own);
    if (status !== 409) return status === 201 ? path : undefined;
    const patched = await api.call('PATCH', path, own, 'application/merge-patch+json');
    return patched.status === 200 ? path : undefined;
  }

  async end(): Promise<void> {
    this.cluster.unwatch();
    await this.installed.stop();
    removeFolder(this.#programs);
  }
}

export async function openSite(): Promise<Site> {
  const programs = temporaryFolder();
  const [installed] = await Promise.all([openInstalled({ platform: 'all' }), bundle(programs)]);
  return new Site(installed, programs);
}
