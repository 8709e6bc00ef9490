/** What the server and the page tell each other; programs read it too (docs/guide/ui.md). */
import type { MapAddress, MapChanges, MapEgressIP, MapNode } from '../../analysis/map.ts';
import type { Problem, ProblemRecord } from '../../analysis/problems.ts';
import type { Block, Part, Row, Sentence, Table } from '../shared/block-types.ts';
import type { IncidentRecord } from '../shared/incidents/text.ts';
import type { ProblemParts, ProblemWithParts } from '../shared/problem-parts.ts';
import type { BgpReport } from '../status/bgp.ts';
import type { SummaryLine } from '../status/report.ts';

export type { Block, MapAddress, MapEgressIP, MapNode, Part, ProblemRecord, Row, Sentence, Table };
export type { ProblemParts, ProblemWithParts };

/** What the page gets on its WebSocket. `present`: the past was played to its end. */
export interface Message {
  readonly event: 'update' | 'heartbeat' | 'present';
  /** The server's clock. */
  readonly nowMs: number;
  readonly update?: Update;
}

/** The state at `atMs`, or what has changed since the last update. All times are since 1970. */
export interface Update extends Pick<MapChanges, 'goneNodes' | 'goneEgressIPs'> {
  /** Both are absent until the watcher has listed the cluster, as after a lost log. */
  readonly nodes?: MapChanges['nodes'];
  readonly egressIPs?: MapChanges['egressIPs'];
  readonly atMs: number;
  /** It replaces everything that was known before. */
  readonly complete: boolean;
  /** Whether this is the present. */
  readonly live: boolean;
  /** Only the time has passed, so each answer still holds. */
  readonly idle?: true;
  /** In a complete update of the past: the map knows the cluster from this time on. */
  readonly beginsMs?: number;
  /** Beside it: the log begins at this time, which is earlier if the map has not read all. */
  readonly logBeginsMs?: number;
  /** BGP routing, null where it is not used; absent = unchanged. */
  readonly routing?: RoutingUpdate | null;
  /** Why results of probes are ignored; absent = they count. */
  readonly isolated?: string;
  /** Absent = unchanged. */
  readonly components?: ComponentsUpdate;
  /** Absent = unchanged. */
  readonly verdict?: VerdictUpdate;
}

/** The report, with the words that `sluice status` has for it. */
export interface RoutingUpdate extends BgpReport {
  readonly summary: string;
  /** By `NODE NEIGHBOR`: `Established (drained)`. */
  readonly sessionTexts: Readonly<Record<string, string>>;
}

/** A line of `sluice status`. */
export type StatusLine = SummaryLine;

/** An object that the search has found. `on` is its place on the map. */
export interface Found {
  readonly on: string;
  readonly title: string;
  readonly detail: string;
}

export interface SearchAnswer {
  /** The best one is first. */
  readonly found: readonly Found[];
  /** How many the limit has left out. */
  readonly more: number;
  /** The text names one object, and the first of `found` is another one. */
  readonly isGuess?: true;
  /** What could not be searched. */
  readonly note?: string;
}

export interface VerdictUpdate {
  /** It was made before the latest changes; the next one follows. */
  readonly stale?: true;
  /** Whether `sluice status` would exit with 0. */
  readonly fine: boolean;
  /** All problems and warnings in a few words, or ''. */
  readonly headline: string;
  /** No problem was found, but no node was probed. */
  readonly unprobed?: true;
  /** No problem was found, but it is unknown whether the components ran at this time. */
  readonly unasked?: true;
  /** The own list of some node differs from the statuses. */
  readonly differs?: boolean;
  /** How many need attention; `problems` has the first thousand. */
  readonly count: number;
  readonly problems: readonly (ProblemRecord & { readonly sinceMs?: number })[];
  /** The same by cause; the first thousand. */
  readonly causes: readonly CauseUpdate[];
}

/** The fields of the leading problem, with a `cause` and a `severity` for all. */
export interface CauseUpdate extends ProblemWithParts {
  readonly sinceMs?: number;
  /** How many problems it explains; `effects` has the first hundred. */
  readonly count: number;
  readonly effects: readonly Pick<Problem, 'object' | 'address'>[];
  /** One of its addresses without a node, as `egressip/NAME/ADDRESS`. */
  readonly unassigned?: string;
}

export interface ComponentsUpdate {
  readonly all: readonly {
    readonly component: string;
    readonly state: string;
    readonly detail: string;
  }[];
  /** What may be wrong with the map: one sentence each. */
  readonly warnings: readonly string[];
  /** Only for objects that were read once: the one of `warnings` that says what is unknown. */
  readonly note?: string | undefined;
  /** The same in two parts, if it has a long list of what is unknown. */
  readonly noteParts?: readonly [opening: string, list: string];
  /** Why a node may have died without a fact on the log; absent = the map is current. */
  readonly unconfirmed?: string;
}

/** A part of the timeline: the most of each trouble, and how many addresses moved. */
export interface Span {
  readonly fromMs: number;
  readonly unassigned: number;
  readonly nodesDown: number;
  readonly sessionsDown: number;
  readonly moves: number;
  /** A part of Sluice did not work or did not answer, or no watcher was recording. */
  readonly sluiceDown?: true;
}

/** A time in which `sluice ui` has found a part of Sluice down. */
export interface SluiceOutage {
  readonly fromMs: number;
  /** Absent = it goes on. */
  readonly untilMs?: number;
  /** The names of components, or `NATS`. */
  readonly down: readonly string[];
}

export interface TimelineEvent {
  readonly atMs: number;
  readonly stream: string;
  readonly sequence: number;
  /** `egressip/prod-web` */
  readonly object: string;
  readonly summary: string;
  readonly effect: 'worse' | 'better' | 'moved' | 'changed';
}

/** Its lists have a limit. They begin with what is still hit, and go on with the newest. */
export interface MapIncident extends IncidentRecord {
  /** When its cause has struck last: it can join an incident that began long before. */
  readonly lastStart: string;
  /** What that last strike has done by itself. Absent = it is the only one. */
  readonly lastSummary?: string;
  /** How many entries the limit has left out. */
  readonly moreAddresses: number;
  readonly moreSessions: number;
}

export interface TimelineIncidents {
  /** As they stood at `toMs`, by `lastStart`, newest first. The limit drops ended ones first. */
  readonly incidents: readonly MapIncident[];
  readonly moreIncidents: number;
  /** Incidents that were over by then may be missing. Absent = all until `toMs` are unknown. */
  readonly incidentsSinceMs?: number;
  /** The last times since then in which no watcher was recording. Absent = there are none. */
  readonly unwatched?: readonly { readonly fromMs: number; readonly untilMs: number }[];
}

export interface BandAnswer {
  /** The log goes back to here. */
  readonly firstMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  /** Of equal length, the first one from `fromMs`. */
  readonly spans: readonly Span[];
  /** How it is at `toMs`. The last span also has the trouble that has ended in it. */
  readonly last: Span;
}

export interface TimelineAnswer extends BandAnswer, TimelineIncidents {
  /** The last ones until `toMs`, the newest first. */
  readonly events: readonly TimelineEvent[];
  /** The last ones until `toMs`, the newest first. Absent = there are none. */
  readonly outages?: readonly SluiceOutage[];
}
