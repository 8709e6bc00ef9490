/** In a long log, NATS needs seconds to find the events of one object. That is not a lost log. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { Connection } from '../../adapters/nats/connection.ts';
import { DirectReader } from '../../adapters/nats/direct-reader.ts';
import { STEP_MS } from '../../adapters/nats/link-timer.ts';
import { type Readable, readToEnd } from '../../cli/shared/read.ts';
import { forever } from './nats-words.ts';

const filter = 'sluice.watcher.egressip.web';

const reply = (status: number, sequence = 0) => ({
  status,
  data: new Uint8Array(),
  header: (name: string) => (name === 'Nats-Sequence' ? String(sequence) : ''),
});

/** The test answers the first request by hand. */
async function search(more = {}) {
  const seen = { queries: [] as object[], progress: 0 };
  const listeners: ((one: object) => void)[] = [];
  const connection = {
    connected: () => true,
    ready: async () => {},
    subscribe: (listener: (one: object) => void) => {
      listeners.push(listener);
      return { inbox: '', close: () => {} };
    },
    publish: (_: string, data: Uint8Array) =>
      seen.queries.push(JSON.parse(Buffer.from(data).toString())),
  } as unknown as Connection;
  const what = { connection, stream: 'S', filter, start: { at: 'all' }, isSearch: true } as const;
  const hooks = { notify: () => {}, ensure: async () => {}, onProgress: () => seen.progress++ };
  const reader = new DirectReader({ ...what, ...hooks, ...more }, (one) => [one]);
  const stop = new AbortController();
  void reader.run(stop.signal);
  await turn();
  const sequences = () => reader.take()?.messages.map(({ sequence }) => sequence);
  return { seen, answer: listeners[0] ?? assert.fail('nothing was asked'), sequences, stop };
}

async function pass(ms: number) {
  for (let left = ms; left > 0; left -= STEP_MS) mock.timers.tick(STEP_MS);
  await turn();
}

describe('a search of a long stream', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setInterval', 'setTimeout'] }));
  afterEach(() => mock.timers.reset());

  it('waits between two matches, and reports each as progress', async () => {
    const { seen, answer, sequences, stop } = await search();
    answer(reply(0, 1));
    await pass(9_000);
    answer(reply(0, 900_000));
    assert.equal(seen.progress, 2);
    answer(reply(204));
    await turn();
    stop.abort();
    assert.deepEqual(sequences(), [1, 900_000]);
  });

  it('is repeated less and less often, because NATS carries out each request', async () => {
    const { seen, stop } = await search();
    await pass(STEP_MS);
    assert.equal(seen.queries.length, 2);
    await pass(9_000);
    assert.equal(seen.queries.length, 7);
    stop.abort();
  });

  it('does not make NATS count the rest when only the first events are needed', async () => {
    const { seen, answer, sequences, stop } = await search({ isBrief: true });
    answer(reply(0, 7));
    await turn();
    stop.abort();
    assert.deepEqual(
      seen.queries,
      [1, 8].map((seq) => ({ seq, next_by_subj: filter })),
    );
    assert.deepEqual(sequences(), [7]);
  });

  it('gets 30 s from a command, which then says that the log broke off', async () => {
    const log: Readable = {
      async *read({ onProgress }, signal) {
        onProgress?.();
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        yield* [];
      },
    };
    const past = { streams: ['history'], filter: 'egressip.web', from: 'all' } as const;
    const failed = assert.rejects(
      readToEnd(log, past, forever).next(),
      /NATS sent a part of the event log, and then nothing for 30 s/,
    );
    await pass(30_000);
    await failed;
  });
});
