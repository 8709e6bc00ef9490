/** `sluice status` reads earlier decisions only of earlier releases, for rows that it prints. */
import assert from 'node:assert/strict';
import type { ReadOptions } from '../../adapters/nats/history-reader.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import type { Answering } from '../../cli/shared/components.ts';
import { status, type StatusAsk } from '../../cli/status/status.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { range } from '../bench/measure.ts';
import { egressIP, node, Scene, seen, START_MS, synced, where } from './scene.ts';
import { byEarlierRelease, logOf, screenAt } from './stage.ts';

const settings = { excluded: undefined };
const pool = { pool: 'a' };

/** The last decision on `web` is five minutes younger than the one on its first address. */
const scene = (): Scene =>
  new Scene()
    .see(synced(), seen(node('a', 1, pool)), egressIP('web', ['203.0.113.9'], where(pool)))
    .see(...range(120).map((n) => egressIP(`e${n}`, [`203.0.113.${100 + n}`], where(pool))))
    .wait(300_000)
    .see(egressIP('web', ['203.0.113.9', '203.0.113.10'], where(pool)))
    .publish();

/** The search for incidents reads so many events of a stream at most. */
const limits: Readonly<Record<string, number>> = { assigner: 1_000, watcher: 3_000 };

function assertLimited(options: ReadOptions, events: readonly StoredEvent[]): void {
  if (options.isBrief === true) return;
  for (const name of options.streams) {
    const after = options.after?.[name] ?? 0;
    const asked = events.filter(({ stream, sequence }) => stream === name && sequence > after);
    assert.ok(asked.length <= (limits[name] ?? -1), `it reads ${asked.length} events of ${name}`);
  }
}

async function run(
  more: Partial<StatusAsk>,
  written: (stored: StoredEvent) => StoredEvent = byEarlierRelease,
  { events, nowMs }: Scene = scene(),
): Promise<{ text: string; filters: string[] }> {
  const [log, screen] = [logOf(events.map(written)), screenAt(nowMs)];
  const filters: string[] = [];
  const unfiltered: ReadOptions[] = [];
  const read: Answering['read'] = (options, signal) => {
    if (options.from === 'all' && options.filter !== undefined) filters.push(options.filter);
    if (options.from === 'all' && options.filter === undefined) unfiltered.push(options);
    return log.read(options, signal);
  };
  const ask = { output: 'table', watch: false, headers: true, settings, place: '' } as const;
  await status({ ...log, read }, { ...ask, ...more }, screen);
  for (const options of unfiltered) assertLimited(options, events);
  return { text: screen.text(), filters };
}

describe('sluice status in a large cluster', () => {
  it('reads the past of problems only', async () => {
    const { text, filters } = await run({});
    assert.match(text, /web +203\.0\.113\.10 +\S +0s /);
    assert.deepEqual(filters, ['egressip.web']);
  });

  for (const more of [{ names: ['web'] }, { rows: 'all' }, { headers: false }] as const)
    it(`dates an address by the decision that placed it: ${JSON.stringify(more)}`, async () => {
      assert.match((await run(more)).text, /web\s+203\.0\.113\.9\s+a\s+5m/);
    });

  it('dates every address in JSON, with one read', async () => {
    const { text, filters } = await run({ output: 'json' });
    const minute = new Date(START_MS).toISOString().slice(0, 16);
    assert.equal(text.split(`"since": "${minute}`).length - 1, 121);
    assert.deepEqual(filters, ['egressip.*']);
  });

  it('gives the same JSON without any past where the decisions tell since when', async () => {
    const { text } = await run({ output: 'json' });
    assert.deepEqual(await run({ output: 'json' }, (stored) => stored), { text, filters: [] });
  });

  it('reads only the end of a long stream for the incidents', async () => {
    const addressOf = (n: number): string => `10.9.${n >> 7}.${1 + (n % 128)}`;
    const more = range(1_000).map((n) => egressIP(`f${n}`, [addressOf(n)], where(pool)));
    const { text } = await run({}, (stored) => stored, scene().see(...more));
    assert.match(text, /^RECENT +not all events before/m);
  });

  it('keeps no state for deleted names', () => {
    const { events } = scene().see(
      { kind: 'NodeDeleted', name: 'spot', uid: 'spot' },
      { kind: 'ReachabilityForgotten', name: 'spot' },
    );
    assert.deepEqual([...new Snapshot(settings, events).assigner.nodes.keys()], ['a']);
  });
});

describe('sluice status on a log that was just lost', () => {
  it('gives no all-clear before the watcher has listed the cluster', async () => {
    const { events, nowMs } = new Scene().see(seen(node('worker-1', 1)));
    const screen = screenAt(nowMs);
    const settings = { excluded: undefined };
    const ask = { output: 'table', watch: false, headers: true, settings, place: 'log' } as const;
    assert.equal(await status(logOf(events), ask, screen), 1);
    assert.match(screen.text(), /^ADDRESSES +unknown \(the watcher has not listed/m);
  });
});
