/** A server without atomic batches is rejected. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { openLog } from '../../adapters/nats/connect.ts';
import type { Connection } from '../../adapters/nats/connection.ts';
import { directGet, type Query } from '../../adapters/nats/direct-get.ts';
import { knowsBatches } from '../../adapters/nats/options.ts';
import { asFailure } from '../../cli/shared/log-failure.ts';

describe('the version of the NATS server', () => {
  it('is rejected below 2.12', async () => {
    const old = createServer((socket) => {
      socket.on('error', () => {});
      socket.write('INFO {"version":"2.11.9","headers":true,"max_payload":1048576}\r\n');
      socket.on('data', (chunk) => String(chunk).includes('PING') && socket.write('PONG\r\n'));
    }).listen(0, '127.0.0.1');
    await once(old, 'listening');
    const { port } = old.address() as AddressInfo;
    const opening = openLog({ servers: [`nats://127.0.0.1:${port}`], name: 'test' });
    await assert.rejects(opening, /nats-server 2\.11\.9 is too old: atomic batches need 2\.12/);
    old.close();
  });

  for (const [version, isAsked] of [
    ['2.12.0', false],
    ['2.12.1', false],
    ['2.12.2', true],
    ['2.12.10', true],
  ] as const)
    it(`${isAsked ? 'allows' : 'forbids'} reading a batch from ${version}`, async () => {
      const stop = new AbortController();
      const sent: string[] = [];
      const connection = {
        serverVersion: () => version,
        subscribe: () => ({ inbox: 'inbox', close: () => {} }),
        publish: (subject: string) => void sent.push(subject),
      } as unknown as Connection;
      const read = (query: Query) =>
        directGet({ connection, stream: 'S' }, query, false, stop.signal);
      const reads = [read({ batch: 9, next_by_subj: '>', seq: 1 }), read({ multi_last: ['>'] })];
      stop.abort();
      const [batch] = await Promise.allSettled(reads);
      assert.equal(sent.length, isAsked ? 2 : 1);
      const failure = asFailure(batch?.status === 'rejected' && batch.reason);
      assert.equal(/deadlock.*Upgrade NATS/.test(failure?.message ?? ''), !isAsked);
    });

  it('is compared as numbers', () => {
    const good = ['2.12.0', '2.15.2-RC.1', '3.0.0'];
    const bad = ['2.9.10', '2.11.9', '1.99.0', ''];
    assert.deepEqual(
      good.map(knowsBatches),
      good.map(() => true),
    );
    assert.deepEqual(
      bad.map(knowsBatches),
      bad.map(() => false),
    );
  });
});
