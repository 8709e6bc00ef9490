/** All components of Sluice on the lab, and what happens to its nodes. */
import { loadavg } from 'node:os';
import type { Labels } from '../../cluster/objects.ts';
import { openSystem, type System } from '../../cluster/system.ts';
import { bodyOf } from '../../controlplane/http.ts';
import { eventually } from '../../controlplane/wait.ts';
import type { Entrance } from '../namespaces.ts';
import { type NodeName, workers } from './addresses.ts';
import { type Lab, startLab, type Talker } from './lab.ts';
import type { Gap } from './traffic.ts';

/** What happened to the traffic of a pod, and where its egress IP went. */
export interface Outcome extends Gap {
  readonly from: NodeName;
  readonly to: NodeName;
  /** The nodes that had the egress IP in the meantime, in order. */
  readonly path: readonly string[];
}

/** An EgressIP for one pod; its name is that of the pod. */
export interface PodEgress {
  readonly pod: Talker;
  readonly egressIP: string;
  readonly selector: Labels;
}

export class LabSystem {
  readonly lab: Lab;
  readonly system: System;

  constructor(lab: Lab, system: System) {
    this.lab = lab;
    this.system = system;
  }

  async stop(): Promise<void> {
    await this.lab.stop();
    await this.system.stop();
  }

  /** Creates or changes the EgressIP of a pod; resolves when its packets have that address. */
  async give({ pod, egressIP, selector }: PodEgress): Promise<void> {
    await this.system.api.apply({
      apiVersion: 'k8s.ovn.org/v1',
      kind: 'EgressIP',
      metadata: { name: pod },
      spec: {
        egressIPs: [egressIP],
        namespaceSelector: {},
        podSelector: { matchLabels: { app: pod } },
        egressNodeSelector: { matchLabels: selector },
      },
    });
    await this.system.until(`${pod} has ${egressIP} on a node that matches`, () => {
      const [item] = this.system.egressIPs.objects.get(pod)?.status?.items ?? [];
      const labels = this.system.nodes.objects.get(item?.node ?? '')?.metadata.labels ?? {};
      const matches = Object.entries(selector).every(([key, value]) => labels[key] === value);
      return item?.egressIP === egressIP && matches;
    });
    await this.lab.traffic.untilFlowing(pod, egressIP);
  }

  hostOf(pod: Talker): NodeName {
    const node = this.system.egressIPs.objects.get(pod)?.status?.items?.[0]?.node;
    const name = workers.find((worker) => worker === node);
    if (name === undefined) throw new Error(`${pod} has no node:${this.system.snapshot()}`);
    return name;
  }

  /** Does something to the node of an egress IP, and waits until the pod talks through another. */
  async moves(pod: Talker, act: (host: NodeName) => Promise<unknown>): Promise<Outcome> {
    return await this.watched(pod, async (host) => {
      await act(host);
      const isMoved = (): boolean => {
        const [item] = this.system.egressIPs.objects.get(pod)?.status?.items ?? [];
        return item !== undefined && item.node !== host;
      };
      await this.system.until(`${pod} has left ${host}`, isMoved, 60_000);
    });
  }

  /** Does something, and returns what the pod missed until its packets are answered again. */
  async watched(pod: Talker, act: (host: NodeName) => Promise<unknown>): Promise<Outcome> {
    const { egressIPs } = this.system;
    const from = this.hostOf(pod);
    const egressIP = egressIPs.objects.get(pod)?.spec.egressIPs[0] ?? '';
    const before = egressIPs.history.length;
    const sinceMs = Date.now();
    await act(from);
    await this.lab.traffic.untilFlowing(pod, egressIP);
    const hosts = egressIPs.history
      .slice(before)
      .filter(({ object }) => object.metadata.name === pod)
      .map(({ object }) => object.status?.items?.[0]?.node ?? 'no node');
    const path = hosts.filter((host, index) => host !== (hosts[index - 1] ?? from));
    const gap = this.lab.traffic.since(pod, sinceMs, egressIP);
    return { ...gap, from, to: this.hostOf(pod), path };
  }

  /** Waits until the watcher reaches every node. */
  async untilReachable(): Promise<void> {
    const url = `${this.system.services.service('watcher').healthUrl}/metrics`;
    await eventually('every node is reachable', async () =>
      /^sluice_unreachable_nodes\S* 0$/m.test(await bodyOf(url)),
    );
  }
}

/** Starts the lab and all components, with default settings, in about 15 s. */
export async function openLabSystem(
  ground: Entrance,
  natsServers: 1 | 3 = 1,
  env: NodeJS.ProcessEnv = {},
  watcherNodes?: readonly NodeName[],
): Promise<LabSystem> {
  let lab: Lab | undefined;
  const labOf = (): Lab => {
    if (lab === undefined) throw new Error('the lab has not started');
    return lab;
  };
  const system = await openSystem({
    natsServers,
    env,
    probes: 'grpc',
    enter: (...service) => labOf().enter(...service),
    before: async (cluster) => {
      lab = await startLab(ground, cluster, watcherNodes);
    },
  });
  return new LabSystem(labOf(), system);
}

/** An outcome as a line: the figures depend on how busy the machine is. */
export function lineOf({ outMs, answerMs, others, from, path }: Outcome): string {
  const strays = [...others].map(([source, count]) => `${count} packets from ${source}`);
  const parts = [
    [from, ...path].join(' → '),
    `${outMs} ms without egress`,
    `${answerMs} ms without answers`,
    ...strays,
    `load ${loadavg()[0]?.toFixed(0)}`,
  ];
  return parts.join(', ');
}
