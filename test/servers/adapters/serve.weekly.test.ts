/** What a service logs while it connects to the event log. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { freePort } from '../../../dev/controlplane/port.ts';
import { type NatsServer, startNatsServer } from '../../adapters/nats-server.ts';

describe('the log of a service', () => {
  let nats: NatsServer;
  let service: ChildProcess;
  const start = (url: string): void => {
    const env = { NATS_URL: url, SLUICE_HEALTH_PORT: '0' };
    const stdio = ['ignore', 'pipe', 'inherit'] as const;
    service = spawn(process.execPath, ['services/assigner/main.ts'], { env, stdio: [...stdio] });
  };
  /** The messages up to the first one that matches. */
  const logged = async (last: RegExp): Promise<string[]> => {
    const messages: string[] = [];
    for await (const line of createInterface({ input: service.stdout! })) {
      const { msg, because = '' } = JSON.parse(line) as { msg: string; because?: string };
      messages.push(`${msg} ${because}`.trim());
      if (last.test(msg)) break;
    }
    return messages;
  };
  before(async () => (nats = await startNatsServer()));
  after(() => nats.stop());
  afterEach(() => service.kill('SIGKILL'));

  it('reports the connection to NATS and when the service has caught up', async () => {
    start(nats.url);
    assert.deepEqual(await logged(/^caught up/), [
      'connecting to NATS',
      'connected to NATS',
      'caught up with the event log',
    ]);
  });

  it('reports why the service cannot connect, and the service can still be stopped', async () => {
    start(`nats://127.0.0.1:${await freePort()}`);
    const messages = await logged(/^cannot connect/);
    assert.match(messages.join(), /cannot connect to NATS yet .*ECONNREFUSED/);
    service.kill('SIGTERM');
    const [code] = await once(service, 'exit');
    assert.equal(code, 0);
  });
});
