/** The questions that the server answers with JSON; the rules are those of the commands. */
import { topicOf } from '../../core/events/subject.ts';
import type { Moment } from '../../analysis/timeline.ts';
import { history } from '../history/history.ts';
import { targetOf } from '../history/target.ts';
import { plan } from '../plan/plan.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Terminal } from '../shared/terminal.ts';
import { why } from '../why/why.ts';
import { incidentsUntil } from './incidents.ts';
import type { Live } from './live.ts';
import { findNamespaces } from './namespaces.ts';
import { viewAt } from './replay.ts';
import type { Span, TimelineAnswer } from './wire.ts';

type Answer = (live: Live, query: URLSearchParams, signal: AbortSignal) => Promise<string>;

/** By path. Throws Failure. */
export const answers: Readonly<Record<string, Answer>> = {
  '/api/map': async (live, query) => {
    const atMs = timeOf(query, 'at');
    return JSON.stringify(atMs === undefined ? live.all : viewAt(live, atMs));
  },
  '/api/timeline': async (live, query) => JSON.stringify(timelineOf(live, query)),
  '/api/why': (live, query, signal) =>
    printed(live, query, signal, (log, terminal) => {
      const [target, address] = [query.get('target') ?? '', query.get('address') ?? undefined];
      const ask = { target, address, output: 'json', all: false } as const;
      return why(log, { ...ask, settings: live.settings }, terminal);
    }),
  '/api/namespaces': async (live, query, signal) => {
    const log = live.copy.at(timeOf(query, 'at') ?? live.nowMs);
    return JSON.stringify(await findNamespaces(log, query.get('text') ?? '', signal));
  },
  '/api/plan': (live, query, signal) =>
    printed(live, query, signal, (log, terminal) => {
      const [lose, deleted] = [query.getAll('lose'), query.getAll('delete')];
      const words = (name: string): readonly string[] =>
        query.getAll(name).flatMap((text) => text.split(' '));
      const changes = { lose, delete: deleted, label: words('label'), unlabel: words('unlabel') };
      const ask = { ...changes, files: [], output: 'json', settings: live.settings } as const;
      return plan(log, ask, terminal);
    }),
  '/api/history': async (live, query, signal) => {
    const target = targetOf(query.get('object') ?? '');
    const text = await printed(live, query, signal, (log, terminal) => {
      const ask = { target, sinceMs: undefined, atMs: undefined, output: 'json' } as const;
      return history(log, { ...ask, settings: live.settings }, terminal);
    });
    const lines = text.trimEnd().split('\n');
    const kept = target.kind === 'node' ? lastOfNode(lines) : lines.slice(-MOST_EVENTS);
    return `[${kept.join(',')}]`;
  },
};

/** What a command prints about the log as it was at the time `at`; default: now. */
async function printed(
  live: Live,
  query: URLSearchParams,
  signal: AbortSignal,
  run: (log: ReturnType<Live['copy']['at']>, terminal: Terminal) => Promise<number>,
): Promise<string> {
  const atMs = timeOf(query, 'at') ?? live.nowMs;
  const written: string[] = [];
  const out = (text: string): void => void written.push(text);
  const nowMs = (): number => atMs;
  const none = { colours: false, screen: false, env: {}, err: () => {} };
  const unconfirmed = timeOf(query, 'at') === undefined ? live.unconfirmed : '';
  await run(live.copy.at(atMs), { ...none, ...live.limits, unconfirmed, out, nowMs, signal });
  return written.join('');
}

const MOST_SPANS = 600;
const MOST_EVENTS = 200;
const HOUR_MS = 3_600_000;

/** The decisions that took addresses from a node get the room that its own events leave. */
function lastOfNode(lines: readonly string[]): readonly string[] {
  const { own = [], departures = [] } = Object.groupBy(lines, (line) =>
    (JSON.parse(line) as { object: string }).object.startsWith('egressip/') ? 'departures' : 'own',
  );
  const kept = new Set([...departures, ...own].slice(-MOST_EVENTS));
  return lines.filter((line) => kept.has(line));
}

function timelineOf(live: Live, query: URLSearchParams): TimelineAnswer {
  const { moments } = live.timeline;
  const toMs = timeOf(query, 'to') ?? live.nowMs;
  const fromMs = Math.min(timeOf(query, 'from') ?? toMs - HOUR_MS, toMs - 1);
  const lengthMs = (toMs - fromMs) / MOST_SPANS;
  const until = moments.filter(({ stored }) => stored.atMs <= toMs);
  const inside = until.filter(({ stored }) => stored.atMs >= fromMs);
  const before = until[until.length - inside.length - 1];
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
    });
  }
  const events = until.slice(-MOST_EVENTS).toReversed().map(eventOf);
  const firstMs = live.copy.events[0]?.atMs ?? toMs;
  const incidents =
    query.get('incidents') === 'false'
      ? { incidents: [], moreIncidents: 0 }
      : incidentsUntil(live, toMs, query.get('node') || undefined);
  return { firstMs, fromMs, toMs, spans, events, ...incidents };
}

function eventOf({ stored, effect }: Moment): TimelineAnswer['events'][number] {
  const { atMs, stream, sequence, summary, event } = stored;
  const { kind, name } = topicOf(event);
  return { atMs, stream, sequence, object: `${kind}/${name}`, summary, effect };
}

/** Milliseconds since 1970, or a time in the format of RFC 3339. Throws Failure 64. */
export function timeOf(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null || text === '') return undefined;
  const ms = /^\d+$/.test(text) ? Number(text) : Date.parse(text);
  if (ms >= 0 && ms < 8.64e15) return ms;
  throw new Failure(exit.usage, `invalid time "${text}" for ${name}`);
}
