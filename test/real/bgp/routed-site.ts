/** A routed network with two nodes on real frr-k8s and FRR, judged by the tables of the routers. */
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
import type { UpstreamSession } from '../../../dev/labs/bgp/upstream.ts';
import { configOf, openSluiceOnFrr, type SluiceOnFrr } from './sluice-system.ts';
import { Tables } from './tables.ts';

const PODS = '10.100.0.0/16';
export const patience = { withinMs: 600_000, everyMs: 100 };

/** Each zone has one router, with FRR's default hold time of 180 s. */
const inTwoGroups: readonly RigNode[] = twoZones.map((node) => ({
  ...node,
  upstreams: node.upstreams.slice(0, 1).map((upstream) => ({ ...upstream, holdSeconds: 180 })),
}));

export const onlyRouter: readonly RigNode[] = inTwoGroups.slice(0, 1);

const inZoneA = { bgp_router: 'true', [ZONE]: 'zone-a' };

/** Two nodes and two neighbors are on one link, and each neighbor has a session with each node. */
export const inOneGroup: readonly RigNode[] = [
  {
    name: 'worker-1',
    labels: inZoneA,
    address: '10.0.1.10',
    upstreams: [
      { name: 'upstream-a1', address: '10.0.1.47', holdSeconds: 180, acceptsAnyAsn: true },
      { name: 'upstream-a2', address: '10.0.1.118', holdSeconds: 180, acceptsAnyAsn: true },
    ],
  },
  { name: 'worker-2', labels: inZoneA, address: '10.0.1.11', upstreams: [], guestOf: 'worker-1' },
];

/** As `inOneGroup`, but the last neighbors run BIRD. */
export const besideBirds = (count: 1 | 2): readonly RigNode[] =>
  inOneGroup.map((node) => ({
    ...node,
    upstreams: node.upstreams.slice(0, -count),
    birds: node.upstreams.slice(-count),
  }));

/** Settings of `spec.bgp`, and the ASNs of the neighbors. */
interface Edit {
  readonly [setting: string]: unknown;
  readonly remoteASN?: number;
  /** By address, for single neighbors. */
  readonly remoteASNs?: Readonly<Record<string, number>>;
}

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
  readonly tables: Tables;
  readonly #sluice;
  readonly #bgp;
  readonly #nodes;
  readonly #agent = new HealthAgent();
  readonly #ports: NodePort[] = [];

  constructor(sluice: SluiceOnFrr, bgp: object, nodes: readonly RigNode[]) {
    this.#nodes = nodes;
    this.#sluice = sluice;
    this.#bgp = bgp;
    this.system = sluice.system;
    this.rig = sluice.rig;
    this.tables = new Tables(sluice.rig, PODS);
  }

  async stop() {
    this.tables.stop();
    for (const port of this.#ports) port.close();
    if (this.#ports.length > 0) await this.#agent.stop();
    await this.#sluice.stop();
  }

  /** The nodes to which any neighbor has a route: `ab`, `a`, `b` or ''. */
  get routes(): string {
    return this.tables.joined();
  }

  takeOutageMs() {
    return this.tables.takeOutageMs();
  }

  /** Applies the first config with these changes. */
  async edit({ remoteASN = remoteAsn, remoteASNs = {}, ...more }: Edit = {}) {
    const hosts = this.#nodes.filter(({ guestOf }) => guestOf === undefined);
    const availabilityZones = hosts.map(({ labels, upstreams, birds = [] }) => ({
      nodeSelector: { 'topology.kubernetes.io/zone': labels['topology.kubernetes.io/zone'] },
      neighbors: [...upstreams, ...birds].map(({ address }) => ({
        address,
        remoteASN: remoteASNs[address] ?? remoteASN,
      })),
    }));
    const usual = { localASN: localAsn, connectTime: undefined, availabilityZones };
    await this.system.create(configOf({}, { ...usual, ...this.#bgp, ...more }));
  }

  /** Makes an edit that restarts sessions, and waits until all routers have it and carry routes. */
  async rollOut(edit: Edit): Promise<void> {
    await this.edit(edit);
    await this.untilCondition('ReplacingSessions');
    await this.untilSettled();
    await this.untilRoutes('ab');
  }

  /** Waits for the table of each neighbor. Returns how many milliseconds it took. */
  async untilRoutes(nodes: string) {
    const begunMs = performance.now();
    await eventually(`the routes lead to "${nodes}"`, patience, () => this.tables.leadTo(nodes));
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

  /** One field of each session, as its neighbor sees it; ordered by node, then by neighbor. */
  async ofSessions<Field extends keyof UpstreamSession>(
    field: Field,
  ): Promise<UpstreamSession[Field][]> {
    const sessions = this.rig.nodes.flatMap(({ address }) =>
      this.rig.upstreams
        .filter(({ nodeAddresses }) => nodeAddresses.includes(address))
        .map((upstream) => upstream.session(address)),
    );
    return (await Promise.all(sessions)).map((session) => session[field]);
  }

  /** How often each session was established. */
  connections() {
    return this.ofSessions('connections');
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
}
