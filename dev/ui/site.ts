/** `sluice ui` on a real control plane: a small cluster with egress IPs and BGP routing. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { EGRESS_ASSIGNABLE, HOSTNAME } from '../../core/annotations.ts';
import { borrowControlPlane } from '../controlplane/shared.ts';
import { sluiceProgram } from '../controlplane/services.ts';
import { BgpSystem } from '../cluster/bgp-system.ts';
import { config, namespace, routing, zones } from '../cluster/bgp-objects.ts';
import { Cluster } from '../cluster/cluster.ts';
import { startBuiltIn } from '../up-stand-ins.ts';

export interface Site {
  readonly system: BgpSystem;
  readonly cluster: Cluster;
  /** With the token. */
  readonly url: string;
  readonly env: NodeJS.ProcessEnv;
  stop(): Promise<void>;
}

export interface Ui {
  /** With the token. */
  readonly url: string;
  stop(): Promise<void>;
}

/** Port 0 is any free one. */
export async function startUi(env: NodeJS.ProcessEnv, port: string = '0'): Promise<Ui> {
  const words = [sluiceProgram, 'ui', '--port', port, '--no-browser'];
  const program = spawn(process.execPath, words, { env });
  const stop = async (): Promise<void> => {
    program.kill('SIGINT');
    if (program.exitCode === null) await once(program, 'exit');
  };
  for await (const url of createInterface({ input: program.stdout })) return { url, stop };
  throw new Error('sluice ui has ended without an address');
}

/** Three racks with three nodes each; the first one of each rack is a router. */
export async function openSite(way: 'ask' | 'assist' = 'ask'): Promise<Site> {
  const plane = await borrowControlPlane({ platform: 'all' });
  const [system, cluster] = [new BgpSystem(plane), new Cluster(plane)];
  const env = { NATS_URL: plane.natsUrl };
  const started: Pick<Ui, 'stop'>[] = [system];
  const stop = async (): Promise<void> => {
    cluster.unwatch();
    for (const part of started.toReversed()) await part.stop();
  };
  try {
    if (way === 'assist')
      await startBuiltIn(plane, { probes: 'off', probePort: 0, platformType: '' }, started);
    await system.startDoubles(undefined, true, false);
    const settings = { SLUICE_CLAIMS: 'on', SLUICE_TAKE_OVER: way };
    await system.startServices({ probes: 'off', env: settings });
    const ui = await startUi(env);
    started.push(ui);
    await cluster.watch();
    for (const [index, zone] of zones.entries())
      for (const number of [1, 2, 3]) await makeNode(system, cluster, zone, index, number);
    if (way === 'assist')
      for (const name of [...cluster.nodes.objects.keys()])
        await cluster.label(name, { [EGRESS_ASSIGNABLE]: '' });
    return { system, cluster, url: ui.url, env, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function makeNode(
  { frr }: BgpSystem,
  cluster: Cluster,
  zone: string,
  index: number,
  number: number,
): Promise<void> {
  const name = `worker-${index * 3 + number}`;
  const router = { bgp_router: 'true', bgp_router_subnet: String(index + 1) };
  const labels = {
    [HOSTNAME]: name,
    'topology.kubernetes.io/zone': `rack-${zone}`,
    'egress-pool': number === 3 ? 'partners' : 'dmz',
    ...(number === 1 && router),
  };
  await cluster.node(name, { labels });
  if (number === 1) await frr.pod(name);
}

/** Two networks over BGP, with two sessions in each zone. */
export async function routeNetworks({ system }: Site): Promise<void> {
  await system.create(config(zones, {}, 'rack-'));
  for (const [name, subnet] of [
    ['prod', '10.100.0.0/16'],
    ['staging', '10.101.0.0/16'],
  ] as const) {
    await system.create(namespace(`${name}-apps`, name));
    await system.create(routing(name, name, subnet));
  }
  await system.untilPhase('cudnbgproutings', 'staging', 'Ready');
}

export async function assignAddresses({ cluster }: Site): Promise<void> {
  const dmz = { 'egress-pool': 'dmz' };
  await cluster.egressIP('prod-web', ['10.0.20.10', '10.0.20.11'], dmz);
  await cluster.egressIP('prod-api', ['10.0.20.20', '10.0.20.21'], dmz);
  await cluster.egressIP('payments', ['10.0.20.30'], dmz);
  await cluster.egressIP('partners', ['10.0.30.10', '10.0.30.11'], { 'egress-pool': 'partners' });
  await cluster.untilAssigned('partners', / on .* on /);
  await cluster.untilAssigned('payments', / on /);
}
