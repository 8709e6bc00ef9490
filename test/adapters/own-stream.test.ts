/** What a service concludes from the end of its own stream. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { openClock } from '../../adapters/clock.ts';
import type { Log } from '../../core/ports.ts';
import type { Service } from '../../core/service.ts';
import { runService } from '../../runtime/service-run.ts';
import { initialStats } from '../../runtime/stats.ts';
import { gone } from './nats-words.ts';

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

  it('stops when another process has written its stream', async () => {
    const written = Promise.withResolvers<void>();
    const log: Log = {
      async *subscribe(_, signal) {
        yield { stream: 'watcher', events: [], pending: 0, last: 7 };
        await written.promise;
        const foreign = { ...gone('b'), stream: 'watcher', sequence: 9, atMs: 0 } as const;
        yield { stream: 'watcher', events: [foreign], pending: 0, last: 9 };
        await new Promise((done) => signal.addEventListener('abort', done));
      },
      append: async () => {
        written.resolve();
        return [8];
      },
    };
    const { signal } = new AbortController();
    const run = runService(service, { log, clock: openClock() }, initialStats(), signal);
    await assert.rejects(run, { message: 'another process writes as watcher' });
  });
});
