/** Two replicas of each component, with probes, and each with its own way to each of its peers. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../dev/controlplane/port.ts';
import { kubeconfigOf } from '../../dev/controlplane/rights.ts';
import type { ServiceName, ServiceProcess } from '../../dev/controlplane/services.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { HealthAgent } from '../../dev/emulators/health-agent.ts';
import { NodePort } from '../../dev/emulators/node-port.ts';
import { cableTo } from './cable.ts';
import type { Site } from './site.ts';
import { addressOf, hosts } from './traffic.ts';

export const waiting = { everyMs: 100 };

export interface Replica {
  readonly service: ServiceProcess;
  /** By the name of the peer. */
  readonly links: ReadonlyMap<string, readonly { cut(): void; repair(): void }[]>;
  /** Of a watcher: its way to each node. */
  readonly ports: ReadonlyMap<string, NodePort>;
}

type Closers = (() => unknown)[];

/** Replaces the services of the site with pairs while `use` runs. */
export async function withReplicas(site: Site, use: (all: Replica[]) => Promise<string>) {
  const agent = await new HealthAgent().start();
  const closers: Closers = [() => agent.stop()];
  await Promise.all(site.services.map((service) => service.stop()));
  try {
    const all: Replica[] = [];
    for (const { name } of site.services)
      for (const side of ['first', 'second'])
        all.push(await openReplica(site, name, side, agent, closers));
    for (const { name } of site.services) await rolesOf(all, name);
    return await use(all);
  } finally {
    for (const close of closers.toReversed()) await close();
    await site.startServices();
  }
}

async function openReplica(
  site: Site,
  name: ServiceName,
  side: string,
  agent: HealthAgent,
  closers: Closers,
): Promise<Replica> {
  const { plane } = site;
  const folder = join(plane.folder, `${side}-${name}`);
  mkdirSync(folder, { recursive: true });
  const api = await cableTo(plane.server);
  const nats = await Promise.all(site.nats.members.map(({ url }) => cableTo(url)));
  const probePort = await freePort();
  const ports = new Map<string, NodePort>();
  for (const host of name === 'watcher' ? hosts : [])
    ports.set(host, await NodePort.open(addressOf(host), probePort, agent));
  closers.push(() => [api, ...nats, ...ports.values()].map((one) => one.close()));
  const links = new Map<string, { cut(): void; repair(): void }[]>([['NATS', nats]]);
  let kubeconfig = '';
  if (name !== 'assigner') {
    links.set('the API server', [api]);
    kubeconfig = await kubeconfigOf(plane, name, folder);
    writeFileSync(kubeconfig, readFileSync(kubeconfig, 'utf8').replace(plane.server, api.url));
  }
  const toNode = (port: NodePort) => ({ cut: () => port.silence(), repair: () => port.revive() });
  if (ports.size > 0) links.set('the nodes', [...ports.values()].map(toNode));
  const services = await site.newServices([name], {
    folder,
    kubeconfig,
    natsUrl: nats.map(({ url }) => url).join(),
    probes: 'grpc',
    probePort,
    env: { SLUICE_PROBE_HOST_PORT: String(probePort) },
  });
  closers.push(() => services.stop());
  return { service: services.service(name), links, ports };
}

export const logsOf = (all: readonly Replica[]): string =>
  all.map(({ service }) => `\n${service.name}:\n${service.logTail(6)}`).join('');

/** Waits until one replica of the component leads and the other is on standby. */
export function rolesOf(all: readonly Replica[], name: ServiceName) {
  const pair = all.filter(({ service }) => service.name === name);
  const detail = () => logsOf(pair);
  return eventually(`one ${name} leads`, { ...waiting, detail }, async () => {
    const roles = await Promise.all(pair.map(({ service }) => service.role()));
    const [leader, standby] = [pair[roles.indexOf('leader')], pair[roles.indexOf('standby')]];
    return leader && standby && { leader, standby };
  });
}
