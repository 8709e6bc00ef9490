/** The installed chart, and the tenant whose failover is measured during attacks. */
import assert from 'node:assert/strict';
import { bundle, type Installed, openInstalled } from '../chart/installed.ts';
import { networkOperator } from '../../dev/cluster/bgp-objects.ts';
import { Cluster } from '../../dev/cluster/cluster.ts';
import { applyCloudCrds } from '../../dev/controlplane/crd.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';

/** The longest allowed failover. */
const FAILOVER_MS = 5_000;

export const victim = { name: 'victim', address: '10.0.200.1' } as const;

export class Site {
  readonly installed: Installed;
  readonly cluster: Cluster;
  readonly #programs: string;
  readonly #rows: string[] = [];

  constructor(installed: Installed, programs: string) {
    this.installed = installed;
    this.cluster = new Cluster(installed.plane);
    this.#programs = programs;
  }

  /** Starts Sluice, and places the address of the victim. */
  async begin(): Promise<void> {
    const { status, err } = await this.installed.upgrade();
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
    try {
      await cluster.until(`the victim's address is on ${other}`, isThere, FAILOVER_MS);
    } catch (error) {
      const logs = [...this.installed.components].map(([name, { child }]) => {
        return `${name}: ${child.logTail(5)}`;
      });
      throw new Error(logs.join('\n'), { cause: error });
    }
    const tookMs = performance.now() - beganMs;
    await cluster.label(lost, { pool: 'safe' });
    return tookMs;
  }

  /** A line of the table at the end. */
  count(attack: string, tried: number, accepted: number, tookMs: number): void {
    const cells = [String(tried).padStart(6), String(accepted).padStart(9)];
    this.#rows.push(`${attack.padEnd(44)}${cells.join('')}${tookMs.toFixed(0).padStart(9)} ms`);
  }

  table(): string {
    const head = `${'attack'.padEnd(44)} tried accepted   failover`;
    return [head, ...this.#rows].map((line) => `    ${line}`).join('\n');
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
