/** `sluice history ADDRESS` finds every owner, and reads no past of others where facts tell. */
import assert from 'node:assert/strict';
import { ownersOf } from '../../cli/history/owners.ts';
import { retainedSince } from '../../cli/history/retained.ts';
import type { Readable } from '../../cli/shared/read.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { WatchEvent } from '../../core/ports.ts';
import { forever } from '../adapters/nats-words.ts';
import { range } from '../bench/measure.ts';
import {
  EGRESSIPS,
  egressIPObject,
  gone,
  listed,
  noProbes,
  put,
  Watched,
} from '../services/watcher/bench.ts';
import { byEarlierRelease, logOf } from './stage.ts';

const ASKED = '203.0.113.7';
const lists = (name: string, address: string): WatchEvent =>
  put(EGRESSIPS, egressIPObject(name, `${name}-${address}`, address));

/** The facts of the real watcher, one change each second. */
function factsOn(changes: readonly WatchEvent[]): readonly StoredEvent[] {
  const watched = new Watched(noProbes).observe(listed(EGRESSIPS, []));
  return changes.flatMap((change, index) => {
    const atMs = 1_000 * (index + 1);
    watched.written = [];
    const facts = watched.advanceTo(atMs).observe(change).written;
    const about = {
      stream: 'watcher',
      sequence: index + 1,
      atMs,
      causes: [],
      summary: '',
    } as const;
    return facts
      .filter(([topic]) => topic.startsWith('egressip/'))
      .map(([, event]) => ({ ...about, event }));
  });
}

const eventful: readonly WatchEvent[] = [
  ...range(30).map((index) => lists(`other-${index}`, `203.0.113.${100 + index}`)),
  lists('changed', ASKED),
  lists('changed', '203.0.113.8'),
  lists('deleted', ASKED),
  gone(EGRESSIPS, 'deleted', `deleted-${ASKED}`),
  lists('replaced', ASKED),
  gone(EGRESSIPS, 'replaced', `replaced-${ASKED}`),
  lists('replaced', '203.0.113.9'),
  lists('current', ASKED),
];
const owners = ['changed', 'current', 'deleted', 'replaced'];

/** The owners, and the subjects whose past was read. */
async function search(history: readonly StoredEvent[], stream = history): Promise<unknown> {
  const pasts = new Set<string>();
  const read: Readable['read'] = (options, signal) => {
    if (options.from === 'all' && options.filter !== undefined) pasts.add(options.filter);
    return logOf(options.streams.includes('history') ? history : stream).read(options, signal);
  };
  const found = await ownersOf({ read }, ASKED, await retainedSince({ read }, forever), forever);
  return [[...found].sort(), [...pasts]];
}

describe('the owners of an address', () => {
  it('are known from the last facts', async () => {
    assert.deepEqual(await search(factsOn(eventful)), [owners, []]);
  });

  it('are searched in the past of an earlier release', async () => {
    const facts = factsOn(eventful).map(byEarlierRelease);
    assert.deepEqual(await search(facts), [owners, ['egressip.*']]);
  });

  it('are searched in the past of an EgressIP that has had too many addresses', async () => {
    const others = range(101).map((index) => lists('busy', `198.51.100.${index}`));
    const facts = factsOn([lists('busy', ASKED), ...others]);
    assert.deepEqual(await search(facts), [['busy'], ['egressip.busy']]);
  });

  it('are searched in the history of a stream that was lost', async () => {
    const facts = factsOn(eventful);
    assert.deepEqual(await search(facts, facts.slice(-1)), [owners, ['egressip.*']]);
  });
});
