/** `status --watch` does not go on showing the old cluster after its event log was replaced. */
import assert from 'node:assert/strict';
import { connect } from 'nats';
import { openLog } from '../../../adapters/nats/connect.ts';
import { SKEW_MS } from '../../../cli/shared/time.ts';
import { ask as askNats } from '../../../dev/controlplane/nats-by-hand.ts';
import { eventually, MAX_WAIT_MS } from '../../../dev/controlplane/wait.ts';
import { type NatsServer, startNatsServer } from '../../adapters/nats-server.ts';
import { forever, gone } from '../../adapters/nats-words.ts';
import { ask } from '../../cli/direct/ask.ts';

const STREAM: string = 'SLUICE_WATCHER';

describe('status --watch', () => {
  const stop = new AbortController();
  let server: NatsServer;
  before(async () => {
    server = await startNatsServer();
    const log = await openLog({ servers: [server.url], name: 'test' });
    await log.append(
      'watcher',
      ['a', 'b', 'c'].map((name) => gone(name)),
      0,
      forever,
    );
    await log.close();
  });
  after(async () => {
    stop.abort();
    await server?.stop();
  });

  /** The command asks for the events since its start until there is one. */
  async function untilPolled(times: number, sinceMs: number): Promise<void> {
    const connection = await connect({ servers: server.url });
    const since: string = new Date(sinceMs).toISOString();
    let polls: number = 0;
    connection.subscribe(`$JS.API.DIRECT.GET.${STREAM}`, {
      callback: (_, message) => void (polls += Number(message.string().includes(since))),
    });
    await eventually('the command follows', () => polls >= times);
    await connection.close();
  }

  it('fails when a log without a recent event is replaced', async () => {
    // With this clock, each stored event is too old to be followed.
    const sinceMs: number = Date.now() + 1;
    const watching = ask(['status', '--watch'], {
      env: { NATS_URL: server.url },
      nowMs: sinceMs + SKEW_MS,
      signal: AbortSignal.any([stop.signal, AbortSignal.timeout(MAX_WAIT_MS)]),
    });
    await untilPolled(3, sinceMs);
    const { config } = await askNats<{ config: object }>(
      server.url,
      `$JS.API.STREAM.INFO.${STREAM}`,
    );
    await askNats(server.url, `$JS.API.STREAM.DELETE.${STREAM}`);
    await askNats(server.url, `$JS.API.STREAM.CREATE.${STREAM}`, { ...config, first_seq: 1 });
    for (const name of ['w', 'x', 'y', 'z'])
      await askNats(server.url, `sluice.watcher.node.${name}`, 'another beginning');
    const { code, err } = await watching;
    assert.equal(code, 69, err);
    assert.match(err, /the event log was replaced/);
  });
});
