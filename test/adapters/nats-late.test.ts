/** An answer on a slow link is late, not lost. A dead link still ends a read, and is named. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { Connection } from '../../adapters/nats/connection.ts';
import { directGet } from '../../adapters/nats/direct-get.ts';
import { type Link, linkTimeout, STEP_MS } from '../../adapters/nats/link-timer.ts';
import type { StreamHealth } from '../../adapters/nats/streams.ts';
import { hedged } from '../../adapters/nats/wait.ts';
import { hasLog, type Readable, readToEnd } from '../../cli/shared/read.ts';
import { forever } from './nats-words.ts';

async function pass(ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= STEP_MS) {
    mock.timers.tick(STEP_MS);
    await turn();
  }
}

/** Its round trips end when the test says so. */
function fullLink(): Required<Link> & { drain(): Promise<void> } {
  const waiting: (() => void)[] = [];
  return {
    roundTrip: () => new Promise((resolve) => waiting.push(resolve)),
    drain: async () => {
      for (const resolve of waiting.splice(0)) resolve();
      await turn();
    },
  };
}

/** It never sends a message. */
const silentLog = (more: Partial<Readable>): Readable => ({
  async *read(_, signal) {
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    yield* [];
  },
  ...more,
});

const watcherIs = (state: StreamHealth['state']): Partial<Readable> => ({
  streamHealth: async () => [{ stream: 'SLUICE_WATCHER', state, copies: 0, current: 0 }],
});

describe('a wait for NATS', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  it('counts one step for a round trip, however long that takes', async () => {
    const [link, act] = [fullLink(), mock.fn()];
    linkTimeout(link, 2 * STEP_MS, act);
    for (const calls of [0, 1, 1]) {
      await pass(60_000);
      await link.drain();
      assert.equal(act.mock.callCount(), calls);
    }
  });

  it('does not count a round trip during which a message has arrived', async () => {
    const [link, act] = [fullLink(), mock.fn()];
    const timer = linkTimeout(link, STEP_MS, act);
    await pass(STEP_MS);
    timer.restart();
    await link.drain();
    assert.equal(act.mock.callCount(), 0);
    timer.stop();
  });

  it('repeats a request only after a round trip without its answer', async () => {
    const link = fullLink();
    const publish = mock.fn();
    const subscribe = () => ({ inbox: '', close: () => {} });
    const connection = { ...link, connected: () => true, subscribe, publish };
    const reading = { connection: connection as unknown as Connection, stream: 'S' };
    void directGet(reading, { seq: 1 }, false);
    const attempt = mock.fn(() => new Promise<never>(() => {}));
    void hedged(attempt, link);
    const sent = (): number[] => [publish.mock.callCount(), attempt.mock.callCount()];
    await pass(60_000);
    assert.deepEqual(sent(), [1, 1]);
    await link.drain();
    assert.deepEqual(sent(), [2, 2]);
  });

  function silentServer() {
    const publish = mock.fn();
    const receivers: ((delivery: object) => void)[] = [];
    const subscribe = (receive: (delivery: object) => void) => {
      receivers.push(receive);
      return { inbox: '', close: () => {} };
    };
    const connection = { connected: () => true, subscribe, publish } as unknown as Connection;
    return { reading: { connection, stream: 'S' }, publish, receivers };
  }

  it('ends a search when its reader stops, and not only with its silence', async () => {
    const { reading, publish } = silentServer();
    const stop = new AbortController();
    const ended = mock.fn();
    directGet(reading, { seq: 1 }, true, stop.signal).catch(ended);
    stop.abort();
    await pass(2_000);
    assert.deepEqual([ended.mock.callCount(), publish.mock.callCount()], [1, 1]);
  });

  it('makes up for the repetition of a search that other answers have put off', async () => {
    const { reading, publish, receivers } = silentServer();
    directGet(reading, { seq: 1 }, true).catch(() => {});
    for (let step = 0; step < 4; step++) {
      void directGet(reading, { seq: 2 }, false);
      receivers.at(-1)?.({ status: 0, header: () => '', data: new Uint8Array() });
      await pass(STEP_MS);
    }
    const before = publish.mock.callCount();
    const repeatedAtMs = [];
    for (let atMs = 5 * STEP_MS; atMs < 10_000; atMs += STEP_MS) {
      await pass(STEP_MS);
      if (publish.mock.callCount() > before + repeatedAtMs.length) repeatedAtMs.push(atMs);
    }
    assert.deepEqual(repeatedAtMs, [1_250, 2_000, 4_000, 8_000]);
  });

  const read = { streams: ['watcher'], from: 'all' } as const;
  const refusing: Partial<Readable> = { streamHealth: () => Promise.reject(new Error('TIMEOUT')) };
  for (const [when, more, message] of [
    ['NATS lacks the stream', watcherIs('missing'), /has no event log/],
    ['NATS has the stream', watcherIs('ok'), /sent nothing of the event log for 5 s/],
    ['JetStream does not answer', refusing, /sent nothing of the event log for 5 s/],
    ['there is no connection', { connected: () => false }, /the connection to NATS broke/],
  ] as const)
    it(`explains a silence when ${when}`, async () => {
      const failed = assert.rejects(readToEnd(silentLog(more), read, forever).next(), message);
      const found = hasLog(silentLog(more), forever);
      await pass(5_000);
      await failed;
      assert.equal(await found, when !== 'NATS lacks the stream');
    });

  it('ends even a search after 10 s without a connection', async () => {
    const log = silentLog({ connected: () => false });
    const search = readToEnd(log, { ...read, filter: 'egressip.web' }, forever);
    const failed = assert.rejects(search.next(), /the connection to NATS broke/);
    await pass(10_000);
    await failed;
  });
});
