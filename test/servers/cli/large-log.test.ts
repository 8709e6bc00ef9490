/** On a log with more subjects than NATS sends at once, commands read less and say the same. */
import assert from 'node:assert/strict';
import { openLog } from '../../../adapters/nats/connect.ts';
import type { NatsLog } from '../../../adapters/nats/log.ts';
import { readAt, readLatest } from '../../../cli/shared/read.ts';
import { status } from '../../../cli/status/status.ts';
import type { Assurance } from '../../../core/service.ts';
import { type NatsServer, startNatsServer } from '../../adapters/nats-server.ts';
import { forever } from '../../adapters/nats-words.ts';
import { appendTo, assuranceOfPublisher, plain, writeLongLog } from '../../bench/long-log.ts';
import { allRun } from '../../cli/process.ts';
import { screenAt } from '../../cli/stage.ts';

const NODES = 550;

describe('a log of 1,100 EgressIPs', function () {
  this.timeout(60_000);
  let server: NatsServer;
  let log: NatsLog;
  let assured: Assurance | undefined;

  before(async () => {
    server = await startNatsServer();
    log = await openLog({ servers: [server.url], name: 'test' });
    await writeLongLog(() => log, NODES, 2);
    const [first, second] = await readLatest(log, ['publisher'], forever);
    assert.ok(
      first?.event.kind === 'EgressIPPublished' && second?.event.kind === 'EgressIPPublished',
    );
    const [failed, fought] = [
      { ...first.event, failure: 'denied' },
      { ...second.event, conflictingWriter: 'other' },
    ];
    await appendTo(log, 'publisher', [failed, fought, { ...first.event, name: 'last' }].map(plain));
    await allRun(log, (service) => (service === 'publisher' && assured ? { assured } : {}));
  });

  after(async () => {
    await log.close();
    await server.stop();
  });

  it('has the same status without the outcomes that the publisher calls plain', async () => {
    const nowMs = Date.now();
    const run = async (): Promise<{ text: string; outcomes: number }> => {
      const [screen, counted] = [screenAt(nowMs), { outcomes: 0 }];
      const read: NatsLog['read'] = async function* (options, signal) {
        for await (const one of log.read(options, signal)) {
          if (one.stream === 'publisher') counted.outcomes++;
          yield one;
        }
      };
      const services = await log.servicesNow(forever);
      const ask = { output: 'json', watch: false, headers: true, place: '' } as const;
      const settings = { excluded: undefined };
      await status({ read, servicesNow: async () => services }, { ...ask, settings }, screen);
      return { text: screen.text(), ...counted };
    };
    const { text, outcomes } = await run();
    assert.equal(outcomes, 2 * NODES + 1);
    assert.match(text, /"state": "failing"[^]*other keeps changing the status/);
    assured = await assuranceOfPublisher(log);
    assert.deepEqual(await run(), { text, outcomes: 3 });
  });

  it('gives events by their positions, and none for a position that it lacks', async () => {
    const positions = [2_000, 7, 1_000_000].map(
      (sequence) => ({ stream: 'watcher', sequence }) as const,
    );
    const found = await readAt(log, positions, forever);
    assert.deepEqual(
      found.map(({ sequence }) => sequence),
      [7, 2_000],
    );
  });
});
