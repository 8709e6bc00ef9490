/** Reads a limited part of the log, and finds the incidents in it (ADR 82). */
import { objectName, type Span } from '../../../analysis/coverage.ts';
import {
  HitNamespaces,
  type Incident,
  type IncidentScope,
  incidentsOf,
  lastOutageMs,
  MAX_REPEAT_MS,
  type Trigger,
  tellsNamespaces,
  unreadHosts,
  unwatchedIn,
} from '../../../analysis/incidents.ts';
import type { Snapshot } from '../../../analysis/snapshot.ts';
import type { StoredEvent } from '../../../core/events/event.ts';
import { topicOf } from '../../../core/events/subject.ts';
import type { Readable } from '../read.ts';
import { type Events, PeriodReader } from './period-reader.ts';

export interface IncidentAsk extends Pick<IncidentScope, 'names' | 'node'> {
  readonly sinceMs: number;
  /** It also reads the history of that time and the namespaces, which is slower. */
  readonly readsHistory?: boolean;
}

export interface FoundIncidents {
  /** The oldest is first. */
  readonly incidents: readonly Incident[];
  /** A limit has left out events before this time; 0 = none. */
  readonly readSinceMs: number;
  /** The times of the period in which no watcher was recording, the oldest first. */
  readonly unwatched: readonly Span[];
  readonly namespaces?: HitNamespaces | undefined;
}

/** `history` and `why` look this far back. */
export const USUAL_PERIOD_MS: number = 86_400_000;

/** The cause of a loss is looked for this long before it. */
const MAX_CAUSE_AGE_MS: number = 120_000;

/** `snapshot` has the last events. Throws Failure if the log cannot be read. */
export async function readIncidents(
  log: Readable,
  snapshot: Snapshot,
  ask: IncidentAsk,
  signal: AbortSignal,
): Promise<FoundIncidents> {
  const { sinceMs, readsHistory = false } = ask;
  const fromMs = Math.max(0, sinceMs - MAX_CAUSE_AGE_MS);
  const reader = new PeriodReader({ log, snapshot, fromMs, readsHistory, signal });
  const facts = await factsOf(reader, ask);
  const unreadMs = { ...reader.unreadMs, ...(snapshot.unread && { egressip: fromMs }) };
  const first = incidentsOf(facts, { ...ask, unreadMs });
  const causes = await pastOf(first, facts, reader);
  const events = [...facts, ...causes];
  const incidents = causes.length === 0 ? first : incidentsOf(events, { ...ask, unreadMs });
  const found = { incidents, readSinceMs: reader.sinceMs, unwatched: unwatchedIn(events, sinceMs) };
  const firstHit = incidents.find(({ addresses }) => addresses.length > 0);
  if (!readsHistory || firstHit === undefined) return found;
  const labels = [...snapshot].filter(({ event }) => tellsNamespaces(objectName(event)));
  const changed = labels.filter(({ atMs }) => atMs >= firstHit.startMs);
  const pasts = await reader.pastsOf('watcher', changed);
  return { ...found, namespaces: new HitNamespaces([...events, ...labels, ...pasts]) };
}

/** The statuses and sessions of the period, the facts on their nodes, and the last decisions. */
async function factsOf(reader: PeriodReader, { names = [], node }: IncidentAsk): Promise<Events> {
  const { snapshot } = reader.source;
  // A deletion does not tell whose session it was.
  const reports = [...snapshot].flatMap(({ event }) => {
    if (event.kind === 'SessionObserved' && event.session.node === node) return event.session.name;
    return event.kind === 'SessionDeleted' ? event.name : [];
  });
  const hasSessions = names.length === 0 && !snapshot.isBgpOff;
  const [statuses, sessions, ...others] = await Promise.all([
    reader.during('watcher', 'egressip', names.length > 0 ? new Set(names) : undefined),
    hasSessions ? reader.during('watcher', 'bgpsession', node ? new Set(reports) : undefined) : [],
    reader.during('watcher', 'sync'),
    reader.during('publisher', 'platform'),
  ]);
  const hosts = names.length > 0 ? [] : unreadHosts(snapshot, statuses);
  const nodes = new Set(node ? [node] : [...hosts, ...[...statuses, ...sessions].flatMap(nodesIn)]);
  const ofNodes = await Promise.all([
    reader.during('watcher', 'node', nodes),
    reader.during('watcher', 'probe', nodes),
    sessions.length > 0 ? reader.during('watcher', 'cudnbgpconfig') : [],
    sessions.length > 0 ? reader.during('watcher', 'bgpcloudconfiguration') : [],
  ]);
  // The unread addresses may have stayed on their node while it was down.
  reader.leaveOutBefore(lastOutageMs(ofNodes.flat(), hosts));
  const last = [...snapshot].filter(
    ({ event }) => event.kind === 'EgressIPDecided' || event.kind === 'PlatformObserved',
  );
  return [statuses, sessions, last, ...others, ...ofNodes].flat();
}

/** What explains the incidents that may have begun before the period, or have no cause. */
async function pastOf(
  all: readonly Incident[],
  facts: Events,
  reader: PeriodReader,
): Promise<Events> {
  const { snapshot, fromMs } = reader.source;
  const isOld = ({ atMs, reason }: Trigger): boolean => (reason?.atMs ?? atMs) < fromMs;
  const old = all.filter(({ triggers }) => triggers.some(isOld));
  const routers = old.flatMap(({ sessions }) => sessions.map(({ node }) => `node/${node}`));
  const hosts = old.flatMap(({ addresses }) => addresses.map(({ from }) => `node/${from}`));
  // An object that has changed shortly before the period may have had the same trouble then.
  const recent = facts.filter(({ atMs }) => fromMs - MAX_REPEAT_MS < atMs && atMs < fromMs);
  const causes = new Set(all.flatMap(({ triggers }) => triggers.map(({ object }) => object)));
  const troubled = recent.map(objectOf).filter((object) => causes.has(object));
  const objects = new Set([...routers, ...hosts, ...troubled]);
  const isNeeded = (one: StoredEvent): boolean =>
    one.event.kind === 'BgpConfigObserved' ? routers.length > 0 : objects.has(objectOf(one));
  const unexplained = all
    .flatMap(({ addresses }) => addresses)
    .filter(({ trigger }) => trigger.cause === 'Other' && trigger.reason === undefined);
  const names = new Set(unexplained.map(({ egressIP }) => egressIP));
  const found = await Promise.all([
    reader.pastsOf('watcher', [...snapshot].filter(isNeeded)),
    names.size > 0 ? reader.during('assigner', 'egressip', names) : [],
  ]);
  return found.flat();
}

/** A probe counts as a fact on its node. */
function objectOf({ event }: StoredEvent): string {
  const { kind, name } = topicOf(event);
  return `${kind === 'probe' ? 'node' : kind}/${name}`;
}

function nodesIn({ event }: StoredEvent): readonly string[] {
  if (event.kind === 'SessionObserved') return [event.session.node];
  return event.kind === 'EgressIPObserved' ? event.egressIP.items.map(({ node }) => node) : [];
}
