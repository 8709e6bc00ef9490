/** A cluster of NATS may refuse to place a stream, for a moment or for good. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import type { Connection } from '../../adapters/nats/connection.ts';
import { ensureStreams } from '../../adapters/nats/streams.ts';

const description = 'no suitable peers for placement, insufficient storage';

/** Only the history is missing. Returns its size, once NATS has accepted it. */
async function createHistory(refusesSeconds: number): Promise<number> {
  const seen = { seconds: 0, bytes: 0 };
  const answerTo = (subject: string, data: Uint8Array): object => {
    if (!subject.endsWith('HISTORY')) return { config: { republish: {} } };
    if (subject.includes('.INFO.')) return { error: { code: 404, err_code: 10059 } };
    if (seen.seconds < refusesSeconds)
      return { error: { code: 400, err_code: 10005, description } };
    seen.bytes = JSON.parse(Buffer.from(data).toString()).max_bytes;
    return {};
  };
  const request = async (subject: string, data: Uint8Array) => ({
    data: Buffer.from(JSON.stringify(answerTo(subject, data))),
  });
  const connection = { request, connected: () => true } as unknown as Connection;
  const done = ensureStreams(connection, { prefix: 'sluice', replicas: 3, makes: true });
  done.catch(() => {});
  for (; seen.seconds < 20; seen.seconds += 0.5) {
    mock.timers.tick(500);
    await turn();
  }
  await done;
  return seen.bytes;
}

describe('a history that NATS finds no room for', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  it('gets its full size when the refusal passes', async () => {
    assert.equal(await createHistory(10), 2 * 1024 ** 3);
  });

  it('is an error with the reason when the refusal lasts', async () => {
    await assert.rejects(createHistory(Infinity), new RegExp(description));
  });
});
