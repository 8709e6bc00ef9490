/** A routed network with two nodes on real frr-k8s and FRR, judged by the tables of the routers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { NODE_SUBNETS, PRIMARY_IFADDR, ZONE } from '../../../core/annotations.ts';
import { namespace, routing } from '../../../dev/cluster/bgp-objects.ts';
import { run } from '../../../dev/controlplane/helm.ts';
import { freePort } from '../../../dev/controlplane/port.ts';
import { sluiceProgram } from '../../../dev/controlplane/services.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { HealthAgent } from '../../../dev/emulators/health-agent.ts';
import { NodePort } from '../../../dev/emulators/node-port.ts';
import type { Ground } from '../../../dev/labs/bgp/ground.ts';
import { localAsn, remoteAsn, type RigNode, twoZones } from '../../../dev/labs/bgp/rig.ts';
import { configOf, openSluiceOnFrr, type SluiceOnFrr } from './sluice-system.ts';

const PODS = '10.100.0.0/16';
const SAMPLE_MS = 100;
const patience = { withinMs: 480_000, everyMs: 20 };

/** Each zone has one router, with FRR's default hold time of 180 s. */
const inTwoGroups: readonly RigNode[] = twoZones.map((node) => ({
  ...node,
  upstreams: node.upstreams.slice(0, 1).map((upstream) => ({ ...upstream, holdSeconds: 180 })),
}));

/** Both nodes have the same neighbor. Each reaches its own instance, like a port of one switch. */
export const inOneGroup: readonly RigNode[] = inTwoGroups.map((node, index) => ({
  ...node,
  labels: { ...node.labels, [ZONE]: 'zone-a' },
  address: `10.0.1.${10 + index}`,
  upstreams: node.upstreams.map((upstream) => ({ ...upstream, address: '10.0.1.47' })),
}));

/** This is slower than a reload. FRR_POLL_SECONDS=120 is the default of frr-k8s. */
export const slowPollMs: number = Number(process.env['FRR_POLL_SECONDS'] ?? 10) * 1_000;

/** `bgp` are the settings of the config; the components of `checkout` run first. */
export async function openRoutedSite(
  ground: Ground,
  options: { pollMs: number; bgp: object; checkout?: string; nodes?: readonly RigNode[] },
) {
  const { nodes = inTwoGroups } = options;
  const site = new RoutedSite(
    await openSluiceOnFrr(ground, undefined, { ...options, nodes }),
    options.bgp,
    nodes,
  );
  try {
    await site.edit();
    await site.system.create(namespace('app-prod', 'prod'));
    await site.system.create(routing('prod', 'prod', PODS));
    await site.untilRoutes('ab');
    await site.untilSettled();
    site.takeOutageMs();
    return site;
  } catch (error) {
    await site.stop();
    throw error;
  }
}

export class RoutedSite {
  readonly system;
  readonly rig;
  /** The upstreams that have the route in their kernel: `ab`, `a`, `b` or ''. */
  routes = '';
  readonly #sluice;
  readonly #bgp;
  readonly #nodes;
  readonly #sampling;
  readonly #agent = new HealthAgent();
  readonly #ports: NodePort[] = [];
  #isStopped = false;
  #outageMs = 0;

  constructor(sluice: SluiceOnFrr, bgp: object, nodes: readonly RigNode[]) {
    this.#nodes = nodes;
    this.#sluice = sluice;
    this.#bgp = bgp;
    this.system = sluice.system;
    this.rig = sluice.rig;
    this.#sampling = this.#sample();
  }

  async stop() {
    this.#isStopped = true;
    try {
      await this.#sampling;
    } finally {
      for (const port of this.#ports) port.close();
      if (this.#ports.length > 0) await this.#agent.stop();
      await this.#sluice.stop();
    }
  }

  /** How long no router has had the route since the last call. */
  takeOutageMs() {
    const outageMs = this.#outageMs;
    this.#outageMs = 0;
    return outageMs;
  }

  /** Applies the first config with these changes. */
  async edit({ remoteASN = remoteAsn, ...more }: Record<string, unknown> = {}) {
    const byZone = new Map(this.#nodes.map((node) => [node.labels[ZONE], node]));
    const availabilityZones = [...byZone.values()].map(({ labels, upstreams }) => ({
      nodeSelector: { 'topology.kubernetes.io/zone': labels['topology.kubernetes.io/zone'] },
      neighbors: upstreams.map(({ address }) => ({ address, remoteASN })),
    }));
    const usual = { localASN: localAsn, connectTime: undefined, availabilityZones };
    await this.system.create(configOf({}, { ...usual, ...this.#bgp, ...more }));
  }

  /** Returns how many milliseconds it took. */
  async untilRoutes(zones: string) {
    const begunMs = performance.now();
    await eventually(`the routes are in "${zones}"`, patience, async () => this.routes === zones);
    return performance.now() - begunMs;
  }

  /** Returns the message. */
  async untilCondition(reason: string, type = 'FRRConfigurationApplied'): Promise<string> {
    const condition = () => this.system.condition('cudnbgpconfigs', 'cluster', type);
    const isSo = () => condition()?.reason === reason;
    await this.system.until(`${type} is ${reason}`, isSo, patience.withinMs);
    return condition().message;
  }

  async untilSettled() {
    await this.untilCondition('Applied');
    await this.untilCondition('Established', 'SessionsEstablished');
  }

  /** How often each router's session was established. */
  connections() {
    return Promise.all(this.rig.upstreams.map((upstream) => upstream.connections()));
  }

  sluice(...args: string[]) {
    const { kubeconfig, natsUrl } = this.system.plane;
    const env = { KUBECONFIG: kubeconfig, NATS_URL: natsUrl };
    return run(process.execPath, [sluiceProgram, ...args], { env });
  }

  /** Gives each node its health port on loopback, and starts Sluice with the default probes. */
  async startProbes() {
    const probePort = await freePort();
    await this.#agent.start();
    for (const [index, { name }] of this.#nodes.entries()) {
      const host = `127.64.${index + 1}.2`;
      this.#ports.push(await NodePort.open(host, probePort, this.#agent));
      const annotations = {
        [PRIMARY_IFADDR]: JSON.stringify({ ipv4: `${host}/24` }),
        [NODE_SUBNETS]: JSON.stringify({ default: `127.64.${index + 1}.0/24` }),
      };
      await this.system.api.patch(`/api/v1/nodes/${name}`, { metadata: { annotations } });
    }
    await this.system.services.stop();
    const env = { SLUICE_PROBE_HOST_PORT: String(probePort) };
    await this.system.startServices({ probes: 'grpc', probePort, env });
  }

  /** The node of the first zone falls silent, while the link of its router stays up. */
  async cutFirstNode() {
    this.#ports[0]?.silence();
    await this.rig
      .node('worker-1')
      .box.run('network', 'ip', 'link', 'set', 'v-upstream-a1', 'nomaster');
  }

  async #sample() {
    for (let lastMs = performance.now(); !this.#isStopped; await sleep(SAMPLE_MS)) {
      const found = await Promise.all(this.rig.upstreams.map((router) => router.hasRoute(PODS)));
      this.routes = ['a', 'b'].filter((_, index) => found[index]).join('');
      if (this.routes === '') this.#outageMs += performance.now() - lastMs;
      lastMs = performance.now();
    }
  }
}
