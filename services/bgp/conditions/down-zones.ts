/** Which zones without a session are a fault. The condition and the alert both follow this. */
import { familyOf, parseCidr } from '../../../core/address.ts';
import { idOf } from '../../../core/events/apis.ts';
import { hostOf } from '../../../core/routing/node-choice.ts';
import { leadsTo } from '../../../core/routing/paths.ts';
import { hostsInTurn } from '../../../core/routing/turn-labels.ts';
import type { Arrivals, Snapshot, State } from '../state/state.ts';
import { isArriving, MAX_ARRIVAL_MS } from './arrivals.ts';
import type { PendingTimes } from '../state/condition.ts';
import { isDown, type ZoneSessions } from './sessions.ts';
import type { Wait } from '../state/waits.ts';

/** A zone without any session for this long is down. */
const ZONE_DOWN_MS: number = 60_000;

const downWait = (title: string): Wait => `zone/${title}`;
const excusedWait = (title: string): Wait => `excused/${title}`;

/** Returns the zones that have been down for too long, and notes those that are excused. */
export function downZones(
  state: State,
  snapshot: Snapshot,
  zones: readonly ZoneSessions[],
  arrivals: Arrivals,
  times: PendingTimes,
): readonly string[] {
  const down: string[] = [];
  for (const zone of zones.filter(isDown)) {
    const isExcused = isAway(state, zone, arrivals, times) && isCovered(snapshot, zone);
    if (isExcused) times.note(excusedWait(zone.title));
    else if (times.isOver(downWait(zone.title), ZONE_DOWN_MS)) down.push(zone.title);
  }
  return down;
}

/** Whether the last decision has excused the zone. It is on the log, so all replicas agree. */
export function wasExcused({ config, configsDecided }: State, title: string): boolean {
  const decided = config && configsDecided.get(idOf(config));
  return decided?.pendingTimes?.some(({ on }) => on === excusedWait(title)) ?? false;
}

/** Whether each router of the zone is drained, in its turn, or arriving. */
function isAway(
  state: State,
  { title, nodes }: ZoneSessions,
  arrivals: Arrivals,
  times: PendingTimes,
): boolean {
  const inTurn = hostsInTurn(state);
  const others = nodes.filter(
    (node) => !state.drained.has(node) && !inTurn.has(hostOf(state, node)),
  );
  if (others.length === 0) return nodes.length > 0;
  // An FRR that restarts again and again would be arriving forever.
  const isLate = times.isOver(`arriving/${title}`, 2 * MAX_ARRIVAL_MS);
  const hasFailed = state.nowMs - times.sinceMs(downWait(title)) >= ZONE_DOWN_MS;
  return !isLate && !hasFailed && others.every((node) => isArriving(arrivals, node));
}

/** Whether each subnet that the zone could carry has a path without it. */
function isCovered({ paths, subnets }: Snapshot, { sessions }: ZoneSessions): boolean {
  const families = new Set(sessions.map(({ address }) => familyOf(address)));
  const cidrs = subnets
    .flat()
    .flatMap((text) => parseCidr(text) ?? [])
    .filter(({ address }) => families.has(address.family));
  return paths.length > 0 && cidrs.every((cidr) => paths.some((path) => leadsTo(path, cidr)));
}
