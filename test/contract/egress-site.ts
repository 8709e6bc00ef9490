/** A real API server with the platform's CRD, on which only the cluster manager acts. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { EGRESS_ASSIGNABLE, type Labels } from '../../core/annotations.ts';
import { Cluster } from '../../dev/cluster/cluster.ts';
import { egressIPObject, egressIPs, markKey } from '../../dev/cluster/objects.ts';
import { type Audited, auditedIn } from '../../dev/controlplane/audit.ts';
import { startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { platformCrd } from '../../dev/emulators/network-operator.ts';
import { egressIPController } from '../../dev/ovnkube/choice.ts';
import { type EgressIPController, testedRelease } from '../../dev/ovnkube/program.ts';
import type { BuiltInSettings } from '../../dev/emulators/built-in/controller.ts';
import { BUILT_IN_NAMESPACE, BUILT_IN_USER } from '../../dev/emulators/built-in/requests.ts';

export const labelled: Labels = { [EGRESS_ASSIGNABLE]: '' };

/** Both controllers react within milliseconds. */
const QUIET_MS = 1_500;

export class EgressSite extends Cluster {
  manager!: EgressIPController;

  static async open(settings: BuiltInSettings): Promise<EgressSite> {
    const { cloud = false } = settings;
    const audit = [BUILT_IN_USER];
    const plane = await startControlPlane({ nats: false, crd: 'none', cloud, audit });
    const site = new EgressSite(plane);
    site.manager = egressIPController(plane, plane.builtInKubeconfig, settings);
    try {
      const { api } = plane;
      const metadata = { name: BUILT_IN_NAMESPACE };
      await api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata });
      await api.apply(platformCrd(testedRelease()));
      await eventually('EgressIPs are served', async () => {
        return (await api.call('GET', egressIPs)).status === 200;
      });
      await site.watch();
      return site;
    } catch (error) {
      await site.stop();
      throw error;
    }
  }

  /** Leaves an empty cluster, in which the cluster manager does not run. */
  async reset(): Promise<void> {
    await this.manager.stop();
    await this.clear();
    this.egressIPs.history.length = 0;
  }

  /** Creates labelled nodes, and starts the cluster manager. */
  async startWith(...names: readonly string[]): Promise<void> {
    for (const name of names) await this.node(name, { labels: labelled });
    await this.manager.restart();
  }

  /** `node` puts the first address into the status. */
  async request(
    name: string,
    addresses: readonly string[],
    { annotations = {}, node }: { readonly annotations?: Labels; readonly node?: string } = {},
  ): Promise<void> {
    await this.post(egressIPs, {
      ...egressIPObject(name, addresses),
      metadata: { name, annotations },
      ...(node !== undefined && { status: { items: [{ node, egressIP: addresses[0] }] } }),
    });
  }

  /** Requests one address, and returns its node. */
  async place(name: string, address: string): Promise<string> {
    await this.request(name, [address]);
    await this.untilAssigned(name, / on /);
    return this.nodeOf(name, address);
  }

  setLabel(node: string, isLabelled: boolean): Promise<void> {
    return this.label(node, { [EGRESS_ASSIGNABLE]: isLabelled ? '' : null });
  }

  annotationsOf(name: string): Labels {
    return this.egressIPs.objects.get(name)?.metadata.annotations ?? {};
  }

  markOf(name: string): string | undefined {
    return this.annotationsOf(name)[markKey];
  }

  /** The requests by which the cluster manager has changed EgressIPs, or tried to. */
  get writes(): readonly Audited[] {
    return auditedIn(this.plane).filter(({ path }) => path.startsWith(egressIPs));
  }

  /** Gives the cluster manager time for a reaction that leaves no trace. */
  pause(): Promise<void> {
    return sleep(QUIET_MS);
  }

  /** Neither the step nor the moments after it make the cluster manager change an EgressIP. */
  async assertNoReaction(step: () => Promise<unknown>): Promise<void> {
    const fromMs = Date.now();
    await step();
    await this.pause();
    const later = this.writes.filter(({ atMs }) => atMs > fromMs);
    assert.deepEqual(later, [], this.snapshot());
  }

  override snapshot(): string {
    return `${super.snapshot()}\n${this.manager.logTail(12)}`;
  }

  async stop(): Promise<void> {
    this.unwatch();
    await this.manager.stop();
    await this.plane.stop();
  }
}
