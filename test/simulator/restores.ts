/** A restore of etcd: objects return with their uids and generations, and the log is newer. */
import { CLOUD_PRIVATE_IP_CONFIGS, EVENTS, FRR_NODE_STATES, SESSIONS } from '../../core/kinds.ts';
import type { Collection } from '../../core/ports.ts';
import type { ApiServer } from './api-server.ts';
import type { Draw } from './draw.ts';
import { servicesOf } from './services.ts';
import type { Simulation } from './simulation.ts';
import { readClaim } from './truth.ts';

/** The real frr-k8s would write its reports again, and no decision depends on an Event. */
const UNRESTORED: readonly Collection[] = [SESSIONS, FRR_NODE_STATES, EVENTS];

const MAX_LIST_DELAY_MS: number = 30_000;

export function restoreEtcd(state: Simulation, draw: Draw): string {
  const { server, scheduler, processes, shape } = state;
  const version: number = backupVersion(server, draw);
  const collections = server.served.filter((one) => !UNRESTORED.includes(one));
  server.awayUntilMs = scheduler.nowMs + draw.between(1_000, 20_000);
  for (const one of collections)
    server.unlistedUntilMs.set(one, server.awayUntilMs + draw.between(0, MAX_LIST_DELAY_MS));
  processes.cutWatches();
  server.restore(collections, version);
  if (shape.cloud) alignCloud(state);
  if (draw.chance(0.3)) for (const name of draw.some(servicesOf(shape))) processes.kill(name);
  return `to version ${version}`;
}

/** Half of the backups precede a deed of a user. The others catch Sluice in the middle of work. */
function backupVersion({ history, version }: ApiServer, draw: Draw): number {
  const startMs: number = history[0]?.atMs ?? 0;
  const later = history.filter(({ atMs }) => atMs > startMs);
  const deeds = later.filter(({ by }) => by === 'user');
  if (later.length === 0) return version;
  return draw.one(deeds.length > 0 && draw.chance(0.5) ? deeds : later).version - 1;
}

/** Sluice cannot see that a restored CloudPrivateIPConfig is untrue (docs/reference/limits.md). */
function alignCloud({ server, cloud }: Simulation): void {
  cloud.addresses.clear();
  for (const { name, statusNode, assigned } of server.list(CLOUD_PRIVATE_IP_CONFIGS).map(readClaim))
    if (assigned === 'True') cloud.addresses.set(name, statusNode);
}
