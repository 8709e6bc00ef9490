/** The timeline: how much was wrong at each time, and what happened. */
import { unwatchedIn } from '../../analysis/incidents.ts';
import type { Moment } from '../../analysis/timeline.ts';
import { topicOf } from '../../core/events/subject.ts';
import { incidentsUntil } from './incidents.ts';
import type { Live } from './live.ts';
import { timeOf } from './query.ts';
import type { BandAnswer, Span, TimelineAnswer } from './wire.ts';

const MOST_SPANS = 600;
export const MOST_EVENTS = 200;
const MAX_OUTAGES = 20;
const HOUR_MS = 3_600_000;

export function timelineOf(live: Live, query: URLSearchParams): TimelineAnswer {
  // The clock of a component may be ahead.
  const presentMs = Math.max(live.nowMs, live.copy.events.at(-1)?.atMs ?? 0);
  const toMs = timeOf(query, 'to') ?? timeOf(query, 'at') ?? presentMs;
  const fromMs = Math.min(timeOf(query, 'from') ?? toMs - HOUR_MS, toMs - 1);
  const until = live.timeline.moments.filter(({ stored }) => stored.atMs <= toMs);
  const events = until.slice(-MOST_EVENTS).toReversed().map(eventOf);
  const incidents =
    query.get('incidents') === 'false'
      ? { incidents: [], moreIncidents: 0 }
      : incidentsUntil(live, toMs, query.get('node') || undefined);
  const outages = live.outagesUntil(toMs).slice(-MAX_OUTAGES).toReversed();
  const band = bandBetween(live, fromMs, toMs);
  return { ...band, events, ...incidents, ...(outages.length > 0 && { outages }) };
}

/** The band ends at `to`. By default it ends now, or has an earlier `at` in its middle. */
export function bandOf(live: Live, query: URLSearchParams): BandAnswer {
  const { nowMs } = live;
  const lengthMs = timeOf(query, 'length') || HOUR_MS;
  const atMs = timeOf(query, 'at') ?? nowMs;
  const toMs = timeOf(query, 'to') ?? (atMs < nowMs - lengthMs ? atMs + lengthMs / 2 : nowMs);
  return bandBetween(live, toMs - lengthMs, toMs);
}

function bandBetween(live: Live, fromMs: number, toMs: number): BandAnswer {
  const { moments } = live.timeline;
  const lengthMs = (toMs - fromMs) / MOST_SPANS;
  const until = moments.filter(({ stored }) => stored.atMs <= toMs);
  const inside = until.filter(({ stored }) => stored.atMs >= fromMs);
  const before = until[until.length - inside.length - 1];
  const isDown = downJudge(live, fromMs, toMs);
  const spans: Span[] = [];
  let next = 0;
  let last: Omit<Moment, 'stored' | 'effect'> | undefined = before;
  for (let index = 0; index < MOST_SPANS; index++) {
    const endMs = fromMs + (index + 1) * lengthMs;
    const own = last === undefined ? [] : [{ ...last, moves: 0 }];
    for (; next < inside.length && (inside[next]?.stored.atMs ?? 0) <= endMs; next++) {
      last = inside[next];
      if (last !== undefined) own.push(last);
    }
    spans.push({
      fromMs: Math.round(endMs - lengthMs),
      unassigned: own.reduce((most, { unassigned }) => Math.max(most, unassigned), 0),
      nodesDown: own.reduce((most, { nodesDown }) => Math.max(most, nodesDown), 0),
      sessionsDown: own.reduce((most, { sessionsDown }) => Math.max(most, sessionsDown), 0),
      moves: own.reduce((sum, { moves }) => sum + moves, 0),
      ...(isDown(endMs - lengthMs, endMs) && { sluiceDown: true }),
    });
  }
  const { unassigned = 0, nodesDown = 0, sessionsDown = 0 } = last ?? {};
  const trouble = { fromMs: toMs, unassigned, nodesDown, sessionsDown, moves: 0 };
  const end: Span = { ...trouble, ...(isDown(toMs, Infinity) && { sluiceDown: true }) };
  return { firstMs: live.copy.events[0]?.atMs ?? toMs, fromMs, toMs, spans, last: end };
}

/** Tells whether Sluice was down at some time of a span. It takes the spans in order. */
function downJudge(live: Live, fromMs: number, toMs: number) {
  const { nowMs } = live;
  // The log knows of a missing watcher also for the times at which this program did not run.
  const unwatched = unwatchedIn(live.copy.events, fromMs).filter((one) => one.fromMs <= toMs);
  const all = [...live.outagesUntil(toMs), ...unwatched].sort((a, b) => a.fromMs - b.fromMs);
  let next = 0;
  let downUntilMs = -Infinity;
  return (startMs: number, endMs: number): boolean => {
    for (let one = all[next]; one !== undefined && one.fromMs <= endMs; one = all[++next])
      downUntilMs = Math.max(downUntilMs, one.untilMs ?? Infinity);
    return startMs < downUntilMs && startMs <= nowMs;
  };
}

function eventOf({ stored, effect }: Moment): TimelineAnswer['events'][number] {
  const { atMs, stream, sequence, summary, event } = stored;
  const { kind, name } = topicOf(event);
  return { atMs, stream, sequence, object: `${kind}/${name}`, summary, effect };
}
