/** Reads the router's table and FRR's configuration for the checks, and never a report. */
import { must } from '../../../core/assert.ts';
import type { Session } from '../../../dev/emulators/frrk8s/rules.ts';
import type { Step } from '../plan.ts';
import { passwords, zoneOf } from '../routing/objects.ts';
import { BEGINNING_MS, type Simulation } from '../simulation.ts';
import { type Administrator, IPV6_SUBNET, SUBNET } from './administrator.ts';
import { BOOT_MS } from './fleet.ts';
import { neighborsIn } from './settings.ts';
import { outagesMs } from './steps.ts';

export const administratorOf = (state: Simulation): Administrator =>
  must(state.administrator, 'an administrator');

/** A session with a Route Server that propagates to no route table does not count. */
export function establishedIn({ external, shape }: Simulation): readonly Session[] {
  const sessions = external?.frr.established ?? [];
  if (external === undefined || shape.routing !== 'aws') return sessions;
  const { endpoints, state } = external.region;
  const idle = endpoints.filter(
    ({ serverId }) => Object.keys(state.servers.get(serverId)?.propagations ?? {}).length === 0,
  );
  return sessions.filter(({ peer }) => !idle.some(({ address }) => address === peer));
}

export const layer2Prefixes = ({ shape }: Simulation): readonly string[] =>
  shape.hasIPv6 ? [SUBNET, IPV6_SUBNET] : [SUBNET];

/** The nodes through which the router reaches the network. */
export function nextHopsOf(state: Simulation, prefix = SUBNET): ReadonlySet<string> {
  const paths = establishedIn(state).filter(({ prefixes }) => prefixes.includes(prefix));
  return new Set(paths.map(({ node }) => node));
}

/** The nodes through which one neighbor reaches the Layer2 network, by its own table. */
export function nextHopsAt(state: Simulation, neighbor: string): ReadonlySet<string> {
  const prefix = neighbor.includes(':') ? IPV6_SUBNET : SUBNET;
  const sessions = establishedIn(state).filter(({ peer }) => peer === neighbor);
  const paths = sessions.filter(({ prefixes }) => prefixes.includes(prefix));
  return new Set(paths.map(({ node }) => node));
}

/** Whether the FRR of a node has the settings of the config, whatever its neighbors are. */
export function hasCurrentSettings(state: Simulation, node: string): boolean {
  const { settings, routers } = administratorOf(state);
  const { frr, other } = must(state.external, 'the systems around BGP');
  const speaker = frr.speakers.get(node);
  if (!routers.includes(node) || !speaker?.running.length) return false;
  const hasSettings = (session: Session): boolean =>
    session.localAsn === settings.localASN &&
    (session.password ?? '') === (settings.secret && passwords.get(settings.secret)) &&
    session.connectSeconds === settings.connectSeconds &&
    speaker.holdSecondsOf(session) === settings.holdSeconds &&
    (other !== undefined || session.bfd === settings.bfd);
  return speaker.running.every(hasSettings);
}

/** Whether the FRR of a node runs what the config says. */
export function isCurrent(state: Simulation, node: string): boolean {
  if (!hasCurrentSettings(state, node)) return false;
  const { settings, serverID } = administratorOf(state);
  const { frr, other, region } = must(state.external, 'the systems around BGP');
  const { running } = must(frr.speakers.get(node), 'the FRR of a router');
  if (other !== undefined) return true;
  if (state.shape.routing === 'aws') {
    const endpoints = region.endpoints.filter(({ serverId }) => serverId === serverID);
    return running.every(({ peer }) => endpoints.some(({ address }) => address === peer));
  }
  const zone = must(
    settings.zones.find(({ name }) => name === zoneOf(node)),
    'the zone of a router',
  );
  const wanted = neighborsIn(zone).map(({ address, remoteASN }) => `${address} ${remoteASN}`);
  return (
    wanted.toSorted().join() === running.map(({ peer, remoteAsn }) => `${peer} ${remoteAsn}`).join()
  );
}

export function stepsSoFar(
  { plan, scheduler }: Simulation,
  untilMs: number = scheduler.nowMs,
): readonly { readonly kind: Step['kind']; readonly atMs: number }[] {
  return plan.steps
    .map(({ kind, afterMs }) => ({ kind, atMs: BEGINNING_MS + afterMs }))
    .filter(({ atMs }) => atMs <= untilMs);
}

const delaysMs: ReadonlyMap<Step['kind'], number> = new Map([
  ...outagesMs,
  // OVN-Kubernetes updates no route while a router boots.
  ['router added', BOOT_MS],
  ['router drops out', 20_000],
]);

/** When all faults are over that have begun until then. */
export function outageEndMs(state: Simulation, untilMs?: number): number {
  const ends = stepsSoFar(state, untilMs).map(
    ({ kind, atMs }) => atMs + (delaysMs.get(kind) ?? -atMs),
  );
  return Math.max(0, ...ends);
}
