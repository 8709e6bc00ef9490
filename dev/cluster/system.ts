/** All services as processes on a real control plane, and counts of what was written. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { stateOf } from '../controlplane/nats-by-hand.ts';
import type { CrdShape } from '../controlplane/crd.ts';
import { bodyOf } from '../controlplane/http.ts';
import {
  type ServiceName,
  type Services,
  type ServicesOptions,
  startServices,
} from '../controlplane/services.ts';
import { borrowControlPlane } from '../controlplane/shared.ts';
import { eventually } from '../controlplane/wait.ts';
import { Cluster } from './cluster.ts';
import { assignmentsOf, type EgressIP } from './objects.ts';
import { assertSameCounts, untilCountsRest, type WriteCounts } from './watched.ts';

export interface SystemOptions extends Partial<ServicesOptions> {
  readonly crd?: CrdShape;
  readonly natsServers?: 1 | 3;
  /** For benchmarks, which compare Sluice with an administrator who meets no policy. */
  readonly asAdministrator?: boolean;
  /** What exists before the services start. */
  readonly before?: (system: System) => Promise<void>;
}

/** Starts a control plane and the services; resolves when all have caught up. */
export async function openSystem({
  crd,
  before,
  natsServers = 1,
  asAdministrator = false,
  ...options
}: SystemOptions = {}): Promise<System> {
  const mutatingPolicy = !options.poolsWebhook;
  const plane = await borrowControlPlane({ crd: crd ?? 'plain', natsServers, mutatingPolicy });
  const system = new System(plane);
  try {
    await system.watch();
    await before?.(system);
    const login = asAdministrator ? { kubeconfig: plane.kubeconfig } : {};
    const env = { SLUICE_LOG_REPLICAS: String(natsServers), ...options.env };
    system.services = await startServices({ plane, ...login, ...options, env });
    await system.services.ready();
    return system;
  } catch (error) {
    await system.stop();
    throw error;
  }
}

export class System extends Cluster {
  services!: Services;

  async stop(): Promise<void> {
    this.unwatch();
    await this.services?.stop();
    await this.plane.stop();
  }

  override snapshot(): string {
    const logs = this.services?.all.map(({ name, logTail }) => `\n${name}:\n${logTail(4)}`) ?? [];
    return [super.snapshot(), ...logs].join('');
  }

  /** How many writes the cluster has seen, and the last sequence of each stream of the log. */
  async writeCounts(): Promise<WriteCounts> {
    const last = async (name: string): Promise<number> =>
      (await stateOf(this.plane.natsUrl, `SLUICE_${name}`)).last;
    return {
      egressIPs: this.egressIPs.history.length,
      nodes: this.nodes.history.length,
      events: this.events.history.length,
      watcher: await last('WATCHER'),
      assigner: await last('ASSIGNER'),
      publisher: await last('PUBLISHER'),
    };
  }

  /** Waits until this collection or stream of `writeCounts` has had a write since `before`. */
  async untilWritten(name: string, before: WriteCounts): Promise<void> {
    const waiting = { detail: () => this.snapshot() };
    await eventually(`${name} has a new write`, waiting, async () => {
      return (await this.writeCounts())[name] !== before[name];
    });
  }

  /** Waits until nothing has been written for `ms`. Await the effect that you expect first. */
  untilIdle(ms = 1_000): Promise<WriteCounts> {
    return untilCountsRest(this, ms);
  }

  /** Asserts that nothing has been written since `before`, nor is for `ms`. */
  async assertIdle(before: WriteCounts, ms = 1_500): Promise<void> {
    await sleep(ms);
    assertSameCounts(await this.writeCounts(), before, this.snapshot());
  }

  /** For `afterEachTest`: a failure must never end a process. */
  assertServicesRun(): void {
    for (const { name, pid, logTail } of this.services.all)
      assert.notEqual(pid, 0, `the ${name} has ended; the end of its log:\n${logTail()}`);
  }

  /** Replays the history: after each write, every address is in one status at most. */
  assertAddressesUnique(): void {
    const now = new Map<string, EgressIP>();
    for (const { type, object } of this.egressIPs.history) {
      if (type === 'DELETED') now.delete(object.metadata.name);
      else now.set(object.metadata.name, object);
      const items = [...now.values()].flatMap(({ status }) => status?.items ?? []);
      const addresses = items.map(({ egressIP }) => egressIP);
      const all = [...now.values()].map((one) => `${one.metadata.name}: ${assignmentsOf(one)}`);
      assert.equal(
        new Set(addresses).size,
        addresses.length,
        `an address is in two statuses:\n${all.join('\n')}`,
      );
    }
  }

  /** The text that a service answers to the readiness probe. */
  readyz(name: ServiceName): Promise<string> {
    return bodyOf(`${this.services.service(name).healthUrl}/readyz`);
  }
}
