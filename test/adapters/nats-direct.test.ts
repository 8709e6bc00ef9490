/** A command reads the last events of many subjects without waiting or asking in vain. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { Connection, Delivery } from '../../adapters/nats/connection.ts';
import { DirectReader } from '../../adapters/nats/direct-reader.ts';
import { STEP_MS } from '../../adapters/nats/link-timer.ts';

const nodes = Array.from({ length: 2_000 }, (_, index) => `sluice.watcher.node.n${index}`);
const subjects = ['sluice.watcher.egressip.web', 'sluice.watcher.egressip.other', ...nodes];

const delivery = (
  status: number,
  headers: Record<string, string | number> = {},
  data = new Uint8Array(),
) => ({
  subject: '',
  reply: '',
  data,
  status,
  header: (name: string) => String(headers[name] ?? ''),
});

const stored = (subject: string) =>
  delivery(0, { 'Nats-Subject': subject, 'Nats-Sequence': subjects.indexOf(subject) + 1 });

interface Request {
  readonly subjects: readonly string[];
  readonly answer: (one: Delivery) => void;
}

/** The test answers each request for named subjects by hand. */
async function reading() {
  const listeners = new Map();
  const seen = { requests: [] as Request[], closed: 0 };
  const info = {
    total: subjects.length,
    state: { last_seq: subjects.length, subjects: Object.fromEntries(subjects.map((s) => [s, 1])) },
  };
  const connection: Connection = {
    maxPayload: () => 1_000_000,
    onChange: () => () => {},
    unique: () => '',
    connected: () => true,
    ready: async () => {},
    request: async () => delivery(0, {}, Buffer.from(JSON.stringify(info))),
    subscribe: (listener) => {
      const inbox = `inbox.${listeners.size}`;
      listeners.set(inbox, listener);
      return { inbox, close: () => seen.closed++ };
    },
    publish: (_, data, __, inbox) => {
      const query = JSON.parse(Buffer.from(data).toString());
      const answer = listeners.get(inbox);
      if ('up_to_seq' in query) seen.requests.push({ subjects: query.multi_last, answer });
      else if ('multi_last' in query) queueMicrotask(() => answer(delivery(413)));
    },
  };
  const names = Promise.withResolvers<string[]>();
  const start = { at: 'last-per-subject' } as const;
  const what = { connection, stream: 'S', filter: 'sluice.watcher.>', start };
  const hooks = { notify: () => {}, ensure: async () => {}, egressIPs: () => names.promise };
  const reader = new DirectReader({ ...what, ...hooks }, (one) => [one]);
  const stop = new AbortController();
  void reader.run(stop.signal);
  await turn();
  return { seen, reader, names, stop };
}

async function answerAll(request: Request | undefined) {
  const { subjects: asked, answer } = request ?? assert.fail('nothing was asked');
  for (const subject of asked) answer(stored(subject));
  answer(delivery(204));
  await turn();
}

describe('a read of many subjects', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  it('begins with the nodes, before it is known which EgressIPs matter', async () => {
    const { seen, reader, names, stop } = await reading();
    assert.deepEqual(
      seen.requests.flatMap((one) => one.subjects),
      nodes,
    );
    for (const request of seen.requests.splice(0).reverse()) await answerAll(request);
    names.resolve(['web']);
    await turn();
    await answerAll(seen.requests[0]);
    stop.abort();
    const read = reader.take()?.messages.map((one) => one.delivery.subject);
    assert.deepEqual(read, [subjects[0], ...nodes]);
  });

  it('repeats a request only when nothing arrives, and ends the lost attempt once', async () => {
    const { seen, stop } = await reading();
    const [first] = seen.requests;
    await answerAll(first);
    mock.timers.tick(STEP_MS);
    assert.equal(seen.requests.length, 2);
    mock.timers.tick(STEP_MS);
    assert.equal(seen.requests.length, 3);
    seen.closed = 0;
    await answerAll(seen.requests[2]);
    stop.abort();
    assert.equal(seen.closed, 3, 'the lost attempt at the first message, and both at the end');
  });
});
