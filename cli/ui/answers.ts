/** The questions that the server answers with JSON; the rules are those of the commands. */
import { history } from '../history/history.ts';
import { targetOf } from '../history/target.ts';
import { plan } from '../plan/plan.ts';
import { type Block, sentence, sentenceTexts, textOfBlocks } from '../shared/blocks.ts';
import type { Readable } from '../shared/read.ts';
import type { Terminal } from '../shared/terminal.ts';
import { why } from '../why/why.ts';
import type { Live } from './live.ts';
import { timeOf } from './query.ts';
import { viewAt } from './replay.ts';
import { findNamespaces, search } from './search.ts';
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
  '/api/advice': async (live, query) => {
    const entries = adviceOf(live, timeOf(query, 'at'), query.getAll('about'));
    const texts = entries.map(([key, blocks]) => [key, textOfBlocks(blocks).trim()]);
    return JSON.stringify(Object.fromEntries(query.has('blocks') ? entries : texts));
  },
  '/api/why': async (live, query, signal) => {
    const [target, address] = [query.get('target') ?? '', query.get('address') ?? undefined];
    const hasSentences = query.has('sentences');
    const ask = { target, address, hasSentences, all: query.has('all'), settings: live.settings };
    const run = (output: 'text' | 'json'): Promise<Printed> =>
      printed(live, query, signal, (log, terminal) => why(log, { ...ask, output }, terminal));
    if (query.has('blocks')) return JSON.stringify({ blocks: (await run('text')).blocks });
    const { text } = await run('json');
    // In a list of addresses, each record already has its own sentences.
    return hasSentences && !text.startsWith('[') ? withSentences(text, await run('text')) : text;
  },
  '/api/namespaces': async (live, query, signal) =>
    JSON.stringify(await findNamespaces(logAt(live, query), query.get('text') ?? '', signal)),
  '/api/search': async (live, query, signal) =>
    JSON.stringify(await search(logAt(live, query), query.get('text') ?? '', signal)),
  '/api/plan': async (live, query, signal) => {
    const [lose, deleted] = [query.getAll('lose'), query.getAll('delete')];
    const words = (name: string): readonly string[] =>
      query.getAll(name).flatMap((text) => text.split(' '));
    const changes = { lose, delete: deleted, label: words('label'), unlabel: words('unlabel') };
    const [{ settings }, hasParts] = [live, query.has('blocks')];
    const ask = { ...changes, files: [], output: 'json', settings, hasParts } as const;
    const found = await printed(live, query, signal, (log, terminal) => plan(log, ask, terminal));
    if (hasParts) return withFields(found.text, { blocks: found.blocks });
    return query.has('sentences') ? withSentences(found.text, found) : found.text;
  },
  '/api/history': async (live, query, signal) => {
    const target = targetOf(query.get('object') ?? '');
    const { text } = await printed(live, query, signal, (log, terminal) => {
      const ask = { target, sinceMs: undefined, atMs: undefined, output: 'json' } as const;
      return history(log, { ...ask, settings: live.settings }, terminal);
    });
    const lines = text.split('\n').filter(Boolean);
    const kept = target.kind === 'node' ? lastOfNode(lines) : lines.slice(-MOST_EVENTS);
    return `[${kept.join(',')}]`;
  },
};

/** The present has all events, also those of a component whose clock is ahead. */
const logAt = ({ copy }: Live, query: URLSearchParams): Readable =>
  copy.at(timeOf(query, 'at') ?? Infinity);

interface Printed {
  readonly text: string;
  /** They begin with the doubts about the components, as the output of the command does. */
  readonly blocks: readonly Block[];
}

/** What a command prints about the log as it was at the time `at`; default: now. */
async function printed(
  live: Live,
  query: URLSearchParams,
  signal: AbortSignal,
  run: (log: Readable, terminal: Terminal) => Promise<number>,
): Promise<Printed> {
  const atMs = timeOf(query, 'at');
  const written: string[] = [];
  const out = (text: string): void => void written.push(text);
  const nowMs = (): number => atMs ?? live.nowMs;
  const none = { colours: false, screen: false, env: {}, err: () => {} };
  const { warnings, unconfirmed, note } = live.componentsAt(atMs);
  const blocks: Block[] = warnings
    .filter((warning) => warning !== note)
    .map((warning) => sentence(`WARNING  ${warning}`, 'warning'));
  const draw = (more: readonly Block[]): void => more.forEach((block) => blocks.push(block));
  await run(logAt(live, query), { ...none, warnings, unconfirmed, out, draw, nowMs, signal });
  return { text: written.join(''), blocks };
}

const withFields = (json: string, fields: object): string =>
  JSON.stringify({ ...JSON.parse(json), ...fields });

const withSentences = (json: string, { blocks }: Printed): string =>
  withFields(json, { sentences: sentenceTexts(blocks) });

/** The decisions that took addresses from a node get the room that its own events leave. */
function lastOfNode(lines: readonly string[]): readonly string[] {
  const { own = [], departures = [] } = Object.groupBy(lines, (line) =>
    (JSON.parse(line) as { object: string }).object.startsWith('egressip/') ? 'departures' : 'own',
  );
  const kept = new Set([...departures, ...own].slice(-MOST_EVENTS));
  return lines.filter((line) => kept.has(line));
}
