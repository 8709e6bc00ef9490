/** The nodes of the demo's two tenants, with what answers their probes. */
import { HOST_CIDRS, PRIMARY_IFADDR } from '../../core/annotations.ts';
import { Cluster } from '../cluster/cluster.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { HealthAgent } from '../emulators/health-agent.ts';
import { NodePort } from '../emulators/node-port.ts';

export class DemoCluster extends Cluster {
  /** The health servers of the nodes. */
  readonly agents = new Map<string, HealthAgent>();
  /** The ports of the nodes that can lose power. */
  readonly ports = new Map<string, NodePort>();

  /** Waits until an address has left this node for another one. */
  untilMoved(name: string, address: string, from: string): Promise<void> {
    const isMoved = (): boolean => !['', from].includes(this.nodeOf(name, address));
    return this.until(`${address} has moved away from ${from}`, isMoved);
  }

  async stop(): Promise<void> {
    this.unwatch();
    for (const port of this.ports.values()) port.close();
    await Promise.all([...this.agents.values()].map((agent) => agent.stop()));
  }
}

/** The watcher's settings for the probes of hosts. No packet may go beyond loopback. */
export const hostProbesOf = (probePort: number): NodeJS.ProcessEnv => ({
  SLUICE_PROBE_HOST_PORT: String(probePort),
  SLUICE_PROBE_HOST_CIDRS: '127.0.0.0/8',
});

/** Creates three nodes for each tenant. Those of staging can lose power. */
export async function makeCluster(plane: ControlPlane, probePort: number): Promise<DemoCluster> {
  const cluster = new DemoCluster(plane);
  await cluster.watch();
  for (const name of ['staging-1', 'staging-2', 'staging-3']) {
    const host = await addNode(cluster, name, 'staging');
    const agent = await new HealthAgent().start();
    cluster.agents.set(name, agent);
    cluster.ports.set(name, await NodePort.open(host, probePort, agent));
  }
  for (const name of ['production-1', 'production-2', 'production-3']) {
    const agent = new HealthAgent({ host: await addNode(cluster, name, 'production') });
    agent.port = probePort;
    cluster.agents.set(name, await agent.start());
  }
  return cluster;
}

/**
 * Returns the address on loopback to which both probes go. The egress IPs are in a second network
 * of the host.
 */
async function addNode(cluster: DemoCluster, name: string, tier: string): Promise<string> {
  const number = cluster.agents.size + 1;
  const host = `127.64.${number}.2`;
  const annotations = {
    [PRIMARY_IFADDR]: JSON.stringify({ ipv4: `${host}/16` }),
    [HOST_CIDRS]: JSON.stringify([`${host}/16`, `10.0.0.${number}/16`]),
  };
  await cluster.node(name, { labels: { tier, 'kubernetes.io/hostname': name }, annotations });
  return host;
}
