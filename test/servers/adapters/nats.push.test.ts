/** The event log on a real nats-server delivers every event once, complete and in order. */
import assert from 'node:assert/strict';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import type { NewEvent } from '../../../core/events/event.ts';
import { type EventBatch, StaleWriter } from '../../../core/ports.ts';
import { ask, headersAt, stateOf } from '../../../dev/controlplane/nats-by-hand.ts';
import { type NatsServer, startNatsServer } from '../../adapters/nats-server.ts';
import { forever, gone, nodeDecided } from '../../adapters/nats-words.ts';

async function next(batches: AsyncIterator<EventBatch>): Promise<EventBatch> {
  const { value, done } = await batches.next();
  assert.ok(!done);
  return value;
}

/** All that the stream has: it may come in any number of batches. */
async function caughtUp(batches: AsyncIterator<EventBatch>): Promise<EventBatch> {
  const batch = await next(batches);
  if (batch.pending === 0) return batch;
  const rest = await caughtUp(batches);
  return { ...rest, events: [...batch.events, ...rest.events] };
}

describe('the event log', () => {
  let server: NatsServer;
  let log: NatsLog;
  let rival: NatsLog;
  let closing: AbortController;

  beforeEach(async () => {
    server = await startNatsServer();
    log = await openLog({ servers: [server.url], name: 'test' });
    rival = await openLog({ servers: [server.url], name: 'rival' });
    closing = new AbortController();
  });

  afterEach(async () => {
    closing.abort();
    await Promise.all([log.close(), rival.close()]);
    await server.stop();
  });

  const subscribe = (...streams: Parameters<NatsLog['subscribe']>[0]) =>
    log.subscribe(streams, closing.signal)[Symbol.asyncIterator]();

  it('returns an event with its causes, its summary and its time', async () => {
    const newEvent = {
      ...nodeDecided('worker-1', 'ist gut: ü\n'),
      causes: [{ stream: 'watcher', sequence: 7 }],
    };
    const before = Date.now();
    assert.deepEqual(await log.append('assigner', [newEvent as NewEvent], 0, forever), [1]);
    const { stream, events, pending } = await caughtUp(subscribe('assigner'));
    const atMs = events[0]?.atMs ?? 0;
    assert.deepEqual({ stream, pending }, { stream: 'assigner', pending: 0 });
    assert.deepEqual(events, [{ stream: 'assigner', sequence: 1, atMs, ...newEvent }]);
    assert.ok(atMs >= before && atMs <= Date.now());
  });

  it('leaves out the kinds that a reader ignores, but says how far it has read', async () => {
    const web = {
      ...gone('web'),
      event: { kind: 'EgressIPDeleted', name: 'web', uid: '' },
    } as const;
    await log.append('watcher', [gone('egressip'), web], 0, forever);
    const sequences: number[] = [];
    for await (const batch of log.subscribe(['watcher'], closing.signal, ['egressip'])) {
      sequences.push(...batch.events.map(({ sequence }) => sequence));
      if (batch.last === 2) break;
    }
    assert.deepEqual(sequences, [1]);
    assert.equal(log.unreadable(), 0);
  });

  it('reads several streams at once, each in its own order', async () => {
    await log.append('watcher', [gone('a'), gone('b')], 0, forever);
    await log.append('assigner', [nodeDecided('c')], 0, forever);
    const received: Record<string, number[]> = {};
    const batches = subscribe('watcher', 'assigner', 'publisher');
    for (const read = new Set<string>(); read.size < 3;) {
      const { stream, events, pending } = await next(batches);
      if (pending === 0) read.add(stream);
      received[stream] = [...(received[stream] ?? []), ...events.map(({ sequence }) => sequence)];
    }
    assert.deepEqual(received, { watcher: [1, 2], assigner: [1], publisher: [] });
  });

  it('lets one of two writers win that write at the same moment', async () => {
    for (let last = 0; last < 40; last += 2) {
      const batch = [gone('a'), gone('b')];
      const both = [log, rival].map((one) => one.append('assigner', batch, last, forever));
      const results = await Promise.allSettled(both);
      const lost = results.filter((result) => result.status === 'rejected');
      assert.equal(lost.length, 1, `after ${last}`);
      assert.ok(lost[0]?.reason instanceof StaleWriter);
    }
    assert.equal((await stateOf(server.url, 'SLUICE_ASSIGNER')).last, 40);
  });

  it('splits 2,500 events into batches that NATS accepts', async () => {
    const batch = Array.from({ length: 2_500 }, (_, index) => gone(`node-${index}`));
    const sequences = await log.append('assigner', batch, 0, forever);
    assert.deepEqual(
      sequences,
      batch.map((_, index) => index + 1),
    );
    const ends = await Promise.all(
      [999, 1_000, 1_001, 2_000, 2_500].map(async (sequence) => {
        const headers = await headersAt(server.url, 'SLUICE_ASSIGNER', sequence);
        return headers.includes('Nats-Batch-Commit: 1');
      }),
    );
    assert.deepEqual(ends, [false, true, false, true, true]);
  });

  it('accepts names with dots and of 253 characters', async () => {
    const long = `${'a'.repeat(63)}.${'b'.repeat(63)}.${'c'.repeat(63)}.${'d'.repeat(61)}`;
    await log.append('watcher', [gone(long), gone('a.b'), gone('fd00::1')], 0, forever);
    const { events } = await caughtUp(subscribe('watcher'));
    const names = events.map(({ event }) => 'name' in event && event.name);
    assert.deepEqual(names, [long, 'a.b', 'fd00::1']);
  });

  it('accepts a summary of any length, and an EgressIP with 500 addresses', async () => {
    const addresses = Array.from({ length: 500 }, (_, index) => `fd00::${index.toString(16)}`);
    const empty = { items: [], conditions: [], annotations: {} };
    const more = { name: 'web', uid: '', createdMs: 0, ...empty };
    const egressIP = { ...more, addresses };
    const event = { kind: 'EgressIPObserved', egressIP, specChanges: [] } as const;
    const newEvent = { event, causes: [], summary: 'é'.repeat(100_000) };
    await log.append('watcher', [newEvent], 0, forever);
    const { events } = await caughtUp(subscribe('watcher'));
    assert.deepEqual([events[0]?.event, events[0]?.summary], [event, newEvent.summary]);
    const [summary] = (await headersAt(server.url, 'SLUICE_WATCHER', 1)).filter((line) =>
      line.startsWith('Summary: '),
    );
    assert.match(summary ?? '', /^Summary: (\\u00e9){600,}\.\.\.$/);
  });

  it('replaces an event that is too large for the server', async () => {
    const problems = ['x'.repeat(2 ** 20)];
    const event = { kind: 'NodeDecided', name: 'a', uid: '', problems, kubeEvents: [] } as const;
    const newEvents = [
      nodeDecided('b'),
      { event, causes: [], summary: 'is odd' },
      nodeDecided('c'),
    ];
    assert.deepEqual(await log.append('assigner', newEvents, 0, forever), [1, 2, 3]);
    const { events } = await caughtUp(subscribe('assigner'));
    assert.deepEqual(
      events.map((one) => one.event.kind),
      ['NodeDecided', 'TooLarge', 'NodeDecided'],
    );
    assert.match(events[1]?.summary ?? '', /^NodeDecided is too large for the log: 10\d+ bytes$/);
  });

  it('skips and counts events that it cannot decode', async () => {
    await log.append('watcher', [gone('a')], 0, forever);
    await ask(server.url, 'sluice.watcher.node.b', 'this is no envelope');
    const { events, pending } = await caughtUp(subscribe('watcher'));
    assert.deepEqual([events.length, pending, log.unreadable()], [1, 0, 1]);
  });

  it('skips and counts events that a component may not write', async () => {
    await log.append('assigner', [gone('a')], 0, forever);
    const { events } = await caughtUp(subscribe('assigner'));
    assert.deepEqual([events.length, log.unreadable()], [0, 1]);
  });
});
