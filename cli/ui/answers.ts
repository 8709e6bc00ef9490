/** The questions that the server answers with JSON; the rules are those of the commands. */
import { history } from '../history/history.ts';
import { targetOf } from '../history/target.ts';
import { plan } from '../plan/plan.ts';
import type { Terminal } from '../shared/terminal.ts';
import { why } from '../why/why.ts';
import type { Live } from './live.ts';
import { findNamespaces } from './namespaces.ts';
import { timeOf } from './query.ts';
import { viewAt } from './replay.ts';
import { adviceOf, headroomOf } from './status.ts';
import { bandOf, MOST_EVENTS, timelineOf } from './timeline.ts';

type Answer = (live: Live, query: URLSearchParams, signal: AbortSignal) => Promise<string>;

/** By path. Throws Failure. */
export const answers: Readonly<Record<string, Answer>> = {
  '/api/map': async (live, query) => {
    const atMs = timeOf(query, 'at');
    return JSON.stringify(atMs === undefined ? live.all : viewAt(live, atMs));
  },
  '/api/timeline': async (live, query) => JSON.stringify(timelineOf(live, query)),
  '/api/band': async (live, query) => JSON.stringify(bandOf(live, query)),
  '/api/headroom': async (live, query) => JSON.stringify(headroomOf(live, timeOf(query, 'at'))),
  '/api/advice': async (live, query) =>
    JSON.stringify(adviceOf(live, timeOf(query, 'at'), query.getAll('about'))),
  '/api/why': (live, query, signal) =>
    printed(live, query, signal, (log, terminal) => {
      const [target, address] = [query.get('target') ?? '', query.get('address') ?? undefined];
      const ask = { target, address, output: 'json', all: false } as const;
      return why(log, { ...ask, settings: live.settings }, terminal);
    }),
  '/api/namespaces': async (live, query, signal) => {
    const log = live.copy.at(timeOf(query, 'at') ?? Infinity);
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
    const lines = text.split('\n').filter(Boolean);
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
  const atMs = timeOf(query, 'at');
  const written: string[] = [];
  const out = (text: string): void => void written.push(text);
  const nowMs = (): number => atMs ?? live.nowMs;
  const none = { colours: false, screen: false, env: {}, err: () => {} };
  const known = { ...(atMs === undefined && live.doubts), wantsSentences: query.has('sentences') };
  // The present has all events, also those of a component whose clock is ahead.
  await run(live.copy.at(atMs ?? Infinity), { ...none, ...known, out, nowMs, signal });
  return written.join('');
}

/** The decisions that took addresses from a node get the room that its own events leave. */
function lastOfNode(lines: readonly string[]): readonly string[] {
  const { own = [], departures = [] } = Object.groupBy(lines, (line) =>
    (JSON.parse(line) as { object: string }).object.startsWith('egressip/') ? 'departures' : 'own',
  );
  const kept = new Set([...departures, ...own].slice(-MOST_EVENTS));
  return lines.filter((line) => kept.has(line));
}
