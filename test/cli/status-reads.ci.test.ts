/** `sluice status` reads earlier decisions only of earlier releases, and no statuses but recent. */
import assert from 'node:assert/strict';
import { Snapshot } from '../../analysis/snapshot.ts';
import type { Answering } from '../../cli/shared/components.ts';
import { status, type StatusAsk } from '../../cli/status/status.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { range } from '../bench/measure.ts';
import { egressIP, node, Scene, seen, START_MS, synced, where } from './scene.ts';
import { byEarlierRelease, logOf, metered, screenAt } from './stage.ts';

const settings = { excluded: undefined };
const pool = { pool: 'a' };

/** Each EgressIP has a past. The last decision on `web` is two hours younger than its first. */
function scene(): Scene {
  const old = new Scene()
    .see(synced(), seen(node('a', 1, pool)), egressIP('web', ['203.0.113.9'], where(pool)))
    .see(...range(120).map((n) => egressIP(`e${n}`, [`203.0.113.${100 + n}`], where(pool))));
  for (const _ of range(5)) old.publish();
  const items = [{ egressIP: '203.0.113.9', node: 'a' }];
  return old
    .wait(7_200_000)
    .see(egressIP('web', ['203.0.113.9', '203.0.113.10'], where(pool), items))
    .publish();
}

/** The incidents need the hour's status of each EgressIP and the one before it, out of seven. */
const MAX_FACT_BYTES = 2 * 125 * 400;
const MAX_FACT_REQUESTS = 4;

/** `filters` are those of the decisions whose past is read. */
async function run(
  more: Partial<StatusAsk>,
  written: (stored: StoredEvent) => StoredEvent = byEarlierRelease,
  { events, nowMs }: Scene = scene(),
) {
  const [{ log, meter }, screen] = [metered(logOf(events.map(written))), screenAt(nowMs)];
  const filters: string[] = [];
  const read: Answering['read'] = (options, signal) => {
    const { from, filter = 'all', streams } = options;
    if (from === 'all' && streams.includes('assigner')) filters.push(filter);
    return log.read(options, signal);
  };
  const ask = { output: 'table', watch: false, headers: true, settings, place: '' } as const;
  await status({ ...log, read }, { ...ask, ...more }, screen);
  return { text: screen.text(), filters, meter };
}

function assertFewFacts({ bytes, requests }: { bytes: number; requests: number }): void {
  assert.ok(bytes <= MAX_FACT_BYTES, `it reads ${bytes} bytes of facts`);
  assert.ok(requests <= MAX_FACT_REQUESTS, `it asks for facts ${requests} times`);
}

describe('sluice status in a large cluster', () => {
  it('reads the past of problems only', async () => {
    const { text, filters, meter } = await run({});
    assert.match(text, /web +203\.0\.113\.10 +\S +0s /);
    assert.deepEqual(filters, ['egressip.web']);
    assertFewFacts(meter);
  });

  for (const more of [{ names: ['web'] }, { rows: 'all' }, { headers: false }] as const)
    it(`dates an address by the decision that placed it: ${JSON.stringify(more)}`, async () => {
      assert.match((await run(more)).text, /web\s+203\.0\.113\.9\s+a\s+120m/);
    });

  it('dates every address in JSON, with one read', async () => {
    const { text, filters, meter } = await run({ output: 'json' });
    const minute = new Date(START_MS).toISOString().slice(0, 16);
    assert.equal(text.split(`"since": "${minute}`).length - 1, 121);
    assert.deepEqual(filters, ['egressip.*']);
    assertFewFacts(meter);
  });

  it('gives the same JSON without any past where the decisions tell since when', async () => {
    const { text } = await run({ output: 'json' });
    const { meter, ...today } = await run({ output: 'json' }, (stored) => stored);
    assert.deepEqual(today, { text, filters: [] });
    assertFewFacts(meter);
  });

  it('reads only the end of a long stream for the incidents', async () => {
    const addressOf = (n: number): string => `10.9.${n >> 7}.${1 + (n % 128)}`;
    const more = range(4_100).map((n) => egressIP(`f${n}`, [addressOf(n)], where(pool)));
    const { text } = await run({}, (stored) => stored, scene().see(...more));
    assert.match(text, /^RECENT +not all events before/m);
  });

  it('reads no past at rest, also of EgressIPs that never had a node', async () => {
    const nowhere = where({ pool: 'none' });
    const unplaced = range(30).map((n) => egressIP(`u${n}`, [`203.0.113.${20 + n}`], nowhere));
    const atRest = scene()
      .see(...unplaced)
      .wait(7_200_000);
    const { meter } = await run({}, (stored) => stored, atRest);
    // The one request is for the time at which the log begins.
    assert.equal(meter.requests, 1);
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
