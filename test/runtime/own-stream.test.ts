/** What a service concludes from the end of its own stream, and which events it skips. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { openClock } from '../../adapters/clock.ts';
import { topicOf } from '../../core/events/subject.ts';
import type { EventBatch, Log } from '../../core/ports.ts';
import type { Service } from '../../core/service.ts';
import { runService } from '../../runtime/service-run.ts';
import { initialStats } from '../../runtime/stats.ts';
import { awsSync } from '../../services/aws-sync/service.ts';
import { bgp } from '../../services/bgp/service.ts';
import { gone } from '../adapters/nats-words.ts';
import { oneOfEach, plain } from '../adapters/protobuf-samples.ts';

/** Writes one event. */
const service: Service<{ decided: boolean }, never, never> = {
  name: 'watcher',
  subscribes: ['watcher'],
  initialState: () => ({ decided: false }),
  apply: () => {},
  observe: () => {},
  advanceTime: () => {},
  decide: (state) => {
    const events = state.decided ? [] : [gone('a')];
    state.decided = true;
    return { events, actions: [], more: false, wakeAtMs: Infinity };
  },
  notReadyReason: () => '',
};

/** The service appends sequence 8, then receives these batches. */
function appendThenRead(...batches: readonly EventBatch[]): Promise<void> {
  const written = Promise.withResolvers<void>();
  const log: Log = {
    async *subscribe(_, signal) {
      yield { stream: 'watcher', events: [], pending: 0, last: 7 };
      await written.promise;
      yield* batches;
      if (!signal.aborted) await once(signal, 'abort');
    },
    append: async () => {
      written.resolve();
      return [8];
    },
  };
  const { signal } = new AbortController();
  return runService(service, { log, clock: openClock() }, initialStats(), signal);
}

describe('a service', () => {
  it('writes after an ignored event at the end of its own stream', async () => {
    const over = new AbortController();
    let guard = -1;
    const log: Log = {
      async *subscribe() {
        yield { stream: 'watcher', events: [], pending: 0, last: 7 };
        await new Promise((done) => over.signal.addEventListener('abort', done));
      },
      append: async (_stream, events, last) => {
        guard = last;
        over.abort();
        return events.map((_, index) => last + index + 1);
      },
    };
    await runService(service, { log, clock: openClock() }, initialStats(), over.signal);
    assert.equal(guard, 7);
  });

  it('assures nothing while the log has not stored its events', async () => {
    const [over, stats] = [new AbortController(), initialStats()];
    let whileAppending: unknown = 'never asked';
    const log: Log = {
      async *subscribe() {
        yield { stream: 'watcher', events: [], pending: 0 };
        await once(over.signal, 'abort');
      },
      append: async () => {
        whileAppending = stats.assures();
        over.abort();
        return [1];
      },
    };
    const assuring = { ...service, assures: () => ({ hasHeadroom: true }) as const };
    await runService(assuring, { log, clock: openClock() }, stats, over.signal);
    assert.deepEqual([whileAppending, stats.assures()], [undefined, { hasHeadroom: true }]);
  });

  it('does not decode the events that it has appended itself', async () => {
    const failing = (last: number, message: string): EventBatch => ({
      stream: 'watcher',
      pending: 0,
      last,
      get events() {
        return assert.fail(message);
      },
    });
    const run = appendThenRead(failing(8, 'it has decoded them'), failing(9, 'the next batch'));
    await assert.rejects(run, { message: 'the next batch' });
  });

  it('counts events that were left out as processed, so that it does not look stuck', async () => {
    const over = new AbortController();
    const log: Log = {
      async *subscribe(_, signal, ignores) {
        assert.deepEqual(ignores, ['egressip']);
        yield { stream: 'watcher', events: [], pending: 0, last: 7 };
        if (!signal.aborted) await once(signal, 'abort');
      },
      append: () => assert.fail('it has decided'),
    };
    const stats = initialStats();
    const adapters = { log, clock: openClock(), onCaughtUp: async () => over.abort() };
    await runService(
      { ...service, name: 'bgp', ignores: ['egressip'] },
      adapters,
      stats,
      over.signal,
    );
    assert.equal(stats.processed.get('watcher'), 7);
  });

  for (const reader of [bgp(), awsSync()] as Service<unknown, never, unknown>[])
    it(`${reader.name} is in the same state with and without the events that it ignores`, () => {
      const events = Object.values(oneOfEach(plain()));
      const ignored = events.filter((event) => /^(EgressIP|NamespaceL|Selection)/.test(event.kind));
      assert.deepEqual(reader.ignores, [...new Set(ignored.map((event) => topicOf(event).kind))]);
      const state = reader.initialState();
      for (const event of ignored)
        reader.apply(state, { ...gone('a'), event, stream: 'watcher', sequence: 1, atMs: 5_000 });
      assert.deepEqual(state, reader.initialState());
    });

  it('gives up a waiting append when its log is replaced', async () => {
    const waiting = Promise.withResolvers<void>();
    const log: Log = {
      async *subscribe() {
        yield { stream: 'watcher', events: [], pending: 0 };
        await waiting.promise;
        throw new Error('replaced');
      },
      append: async (_stream, _events, _last, signal) => {
        waiting.resolve();
        await once(signal, 'abort');
        throw signal.reason as Error;
      },
    };
    const { signal } = new AbortController();
    const run = runService(service, { log, clock: openClock() }, initialStats(), signal);
    await assert.rejects(run, { message: 'replaced' });
  });

  it('decides nothing if the log that it has read turns out to be an older copy', async () => {
    const log: Log = {
      async *subscribe(_, signal) {
        yield { stream: 'watcher', events: [], pending: 0 };
        if (!signal.aborted) await once(signal, 'abort');
      },
      append: () => assert.fail('it has decided'),
    };
    const onCaughtUp = (): Promise<void> => Promise.reject(new Error('older'));
    const adapters = { log, clock: openClock(), onCaughtUp };
    const run = runService(service, adapters, initialStats(), new AbortController().signal);
    await assert.rejects(run, { message: 'older' });
  });

  it('starts again when an append of its predecessor lands after its first cycle', async () => {
    const decided = Promise.withResolvers<void>();
    const over = new AbortController();
    const late = { ...gone('b'), stream: 'watcher', sequence: 8, atMs: 0 } as const;
    const log: Log = {
      async *subscribe(_, signal) {
        yield { stream: 'watcher', events: [], pending: 0, last: 7 };
        await decided.promise;
        yield { stream: 'watcher', events: [late], pending: 0, last: 8 };
        if (!signal.aborted) await once(signal, 'abort');
      },
      append: () => assert.fail('it has nothing to write'),
    };
    const idle: typeof service = {
      ...service,
      replayable: true,
      apply: () => over.abort(),
      decide: () => {
        decided.resolve();
        return { events: [], actions: [], more: false, wakeAtMs: Infinity };
      },
    };
    const run = runService(idle, { log, clock: openClock() }, initialStats(), over.signal);
    await assert.rejects(run, { message: 'another process writes as watcher' });
  });

  it('stops when another process has written its stream', async () => {
    const foreign = { ...gone('b'), stream: 'watcher', sequence: 9, atMs: 0 } as const;
    const run = appendThenRead({ stream: 'watcher', events: [foreign], pending: 0, last: 9 });
    await assert.rejects(run, { message: 'another process writes as watcher' });
  });
});
