/** A part of the demo: nodes of two tenants lose labels and fail (OKEP-6800, story 2). */
import { HealthAgent } from '../emulators/health-agent.ts';
import { claimObject, openTenant, rangeObject, untilClaim } from '../cluster/claim-objects.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import type { Services } from '../controlplane/services.ts';
import { eventually } from '../controlplane/wait.ts';
import { type Step, whyAnswer } from './screen.ts';
import { traceOf } from './story.ts';

// The router nodes of the later parts have their own addresses in 10.0.1.0 to 10.0.3.255.
const staging = '10.0.7.10';
const production = '10.0.8.10';
const secondProduction = '10.0.8.11';

export class DemoCluster extends Cluster {
  /** The health servers of the nodes. */
  readonly agents = new Map<string, HealthAgent>();

  /** Waits until an address has left this node for another one. */
  untilMoved(name: string, address: string, from: string): Promise<void> {
    const isMoved = (): boolean => !['', from].includes(this.nodeOf(name, address));
    return this.until(`${address} has moved away from ${from}`, isMoved);
  }

  async stop(): Promise<void> {
    this.unwatch();
    await Promise.all([...this.agents.values()].map((agent) => agent.stop()));
  }
}

/** Creates three nodes for each tenant, with their health servers. */
export async function makeCluster(plane: ControlPlane, probePort: number): Promise<DemoCluster> {
  const cluster = new DemoCluster(plane);
  await cluster.watch();
  for (const tier of ['staging', 'production'])
    for (const name of [`${tier}-1`, `${tier}-2`, `${tier}-3`]) {
      const number = await cluster.node(name, { labels: { tier } });
      const agent = new HealthAgent({ host: `127.64.${number}.2` });
      agent.port = probePort;
      cluster.agents.set(name, await agent.start());
    }
  return cluster;
}

/** Runs all steps; throws when an expected change does not happen within 30 s. */
export async function runNodeSteps(
  cluster: DemoCluster,
  services: Services,
  step: Step,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  await step(
    'each tenant creates an EgressIP whose egressNodeSelector names its tier',
    async () => {
      await cluster.egressIP('staging', [staging], { tier: 'staging' });
      await cluster.egressIP('production', [production, secondProduction], { tier: 'production' });
      await cluster.untilAssigned('staging', / on staging-/);
      await cluster.untilAssigned('production', / on production-.* on production-/);
    },
  );
  const unlabelled = cluster.nodeOf('production', production);
  await step(
    `${unlabelled} loses its label tier=production`,
    async () => {
      await cluster.label(unlabelled, { tier: null });
      await cluster.untilMoved('production', production, unlabelled);
    },
    traceOf,
  );
  await step(`${unlabelled} gets its label back; no address moves back`, () =>
    cluster.label(unlabelled, { tier: 'production' }),
  );
  const notReady = cluster.nodeOf('staging', staging);
  await step(`the kubelet of ${notReady} stops: NotReady`, async () => {
    await cluster.setReady(notReady, false);
    await cluster.untilMoved('staging', staging, notReady);
  });
  const silent = cluster.nodeOf('production', secondProduction);
  await step(
    `the agent of ${silent} stops; its host is alive, so Sluice waits for 10 s`,
    async () => {
      await cluster.agents.get(silent)?.stop();
      await cluster.untilMoved('production', secondProduction, silent);
    },
    traceOf,
  );
  console.log(`\n${await whyAnswer(['production', secondProduction], env)}`);
  await step('both failed nodes recover; no address moves back', async () => {
    await cluster.setReady(notReady, true);
    await cluster.agents.get(silent)?.start();
  });
  await step('staging selects tier=canary, which no node has', async () => {
    await cluster.egressIP('staging', [staging], { tier: 'canary' });
    await cluster.untilAssigned('staging', '');
  });
  await step('staging selects tier=production instead', async () => {
    await cluster.egressIP('staging', [staging], { tier: 'production' });
    await cluster.untilAssigned('staging', / on production-/);
  });
  await claimAddress(cluster, step);
  await restartAssigner(cluster, services, step);
}

async function claimAddress({ api, plane }: Cluster, step: Step): Promise<void> {
  const egressNodeSelector = { matchLabels: { tier: 'staging' } };
  await api.apply(rangeObject('dmz', ['10.0.9.10-10.0.9.19'], { egressNodeSelector }));
  const tenant = await openTenant(plane, 'reports');
  // The EgressIPs above select other pods by this label, in all namespaces.
  const podSelector = { matchLabels: { egress: 'web' } };
  const claim = claimObject('reports', 'web', { range: 'dmz', podSelector });
  await step('a team with rights in one namespace claims an address of the range dmz', async () => {
    await tenant.apply(claim);
    await untilClaim(tenant, claim);
  }).finally(() => tenant.close());
}

async function restartAssigner(cluster: Cluster, services: Services, step: Step): Promise<void> {
  const writes = cluster.egressIPs.history.length;
  const assigner = services.service('assigner');
  await step('the assigner is killed (kill -9); after its restart it writes nothing', async () => {
    const { pid } = assigner;
    process.kill(pid, 'SIGKILL');
    await eventually('the assigner has caught up again', { withinMs: 30_000 }, async () => {
      return ![0, pid].includes(assigner.pid) && (await assigner.isReady());
    });
  });
  if (cluster.egressIPs.history.length !== writes)
    throw new Error(`the restart wrote:${cluster.snapshot()}`);
}
