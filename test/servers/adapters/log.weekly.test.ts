/** What every event log guarantees: the one on NATS, and the simulated one of a rehearsal. */
import assert from 'node:assert/strict';
import { openLog } from '../../../adapters/nats/connect.ts';
import { type EventBatch, type Log, StaleWriter } from '../../../core/ports.ts';
import { Activity } from '../../../simulation/activity.ts';
import { SimulatedClock } from '../../../simulation/clock.ts';
import { SimulatedLog } from '../../../simulation/log.ts';
import { startNatsServer } from '../../adapters/nats-server.ts';
import { forever, gone, nodeDecided } from '../../adapters/nats-words.ts';

interface Opened {
  readonly log: Log;
  close(): Promise<void>;
}

async function onNats(): Promise<Opened> {
  const server = await startNatsServer();
  const log = await openLog({ servers: [server.url], name: 'test' });
  return { log, close: () => log.close().then(() => server.stop()) };
}

const simulated = async (): Promise<Opened> => {
  return { log: new SimulatedLog(new Activity(), new SimulatedClock()), close: async () => {} };
};

const numbers = ({ events }: EventBatch): number[] => events.map(({ sequence }) => sequence);

for (const [name, open] of [
  ['the event log on NATS', onNats],
  ['the simulated event log', simulated],
] as const)
  describe(name, () => {
    let opened: Opened;
    let stop: AbortController;
    beforeEach(async () => {
      opened = await open();
      stop = new AbortController();
    });
    afterEach(async () => {
      stop.abort();
      await opened.close();
    });

    const subscribe = (...streams: Parameters<Log['subscribe']>[0]) => {
      const batches = opened.log.subscribe(streams, stop.signal)[Symbol.asyncIterator]();
      /** All that the stream has: it may come in any number of batches. */
      const next = async (): Promise<EventBatch> => {
        const { value, done } = await batches.next();
        assert.ok(!done, 'the subscription goes on');
        if (value.pending === 0) return value;
        const rest = await next();
        return { ...rest, events: [...value.events, ...rest.events] };
      };
      return next;
    };

    it('numbers the events of each stream', async () => {
      const { log } = opened;
      assert.deepEqual(await log.append('watcher', [gone('a'), gone('b')], 0, forever), [1, 2]);
      assert.deepEqual(await log.append('watcher', [gone('c')], 2, forever), [3]);
      assert.deepEqual(await log.append('assigner', [nodeDecided('a')], 0, forever), [1]);
    });

    it('rejects events of a writer that has not read the latest event', async () => {
      const { log } = opened;
      await log.append('watcher', [gone('a'), gone('b')], 0, forever);
      for (const [events, last] of [
        [[gone('c'), gone('d')], 1],
        [[gone('c')], 1],
        [[gone('c')], 9],
      ] as const)
        await assert.rejects(log.append('watcher', events, last, forever), StaleWriter);
      assert.deepEqual(numbers(await subscribe('watcher')()), [1, 2]);
    });

    it('starts with the last event of each subject, then follows new ones', async () => {
      const { log } = opened;
      await log.append('watcher', [gone('a'), gone('b'), gone('a')], 0, forever);
      const next = subscribe('watcher');
      const { events, pending } = await next();
      assert.deepEqual([events.map(({ sequence }) => sequence), pending], [[2, 3], 0]);
      const later = next();
      await log.append('watcher', [gone('c')], 3, forever);
      assert.deepEqual(numbers(await later), [4]);
    });

    it('reports an empty stream as complete', async () => {
      const next = subscribe('assigner');
      assert.deepEqual(await next(), { stream: 'assigner', events: [], pending: 0 });
      const later = next();
      await opened.log.append('assigner', [nodeDecided('a')], 0, forever);
      assert.deepEqual(numbers(await later), [1]);
    });

    it('ends a subscription when it is aborted', async () => {
      const batches = opened.log.subscribe(['watcher'], stop.signal)[Symbol.asyncIterator]();
      await batches.next();
      const next = batches.next();
      stop.abort();
      assert.equal((await next).done, true);
    });
  });
