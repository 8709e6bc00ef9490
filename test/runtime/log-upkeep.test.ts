/** When the leading publisher measures the log. */
import assert from 'node:assert/strict';
import { sleep } from '../../adapters/clock.ts';
import type { NatsLog } from '../../adapters/nats/log.ts';
import { LogUpkeep } from '../../runtime/log-upkeep.ts';
import { virtualTimers } from '../virtual-timers.ts';

describe('the metrics of the streams', () => {
  virtualTimers();

  it('appear within seconds of the first event on an empty log', async () => {
    let bytes = 0;
    const log: Partial<NatsLog> = {
      storedBytes: async () => bytes,
      keepStreams: async () => {},
      streamHealth: async () => [],
    };
    const upkeep = new LogUpkeep(log as NatsLog, console);
    const stop = new AbortController();
    const running = upkeep.run(stop.signal);
    await sleep(500, stop.signal);
    bytes = 100;
    await sleep(2_000, stop.signal);
    stop.abort();
    await running;
    const values = Object.fromEntries(upkeep.metrics().map(({ name, value }) => [name, value]));
    assert.deepEqual(values, { log_stored_bytes: 100, log_faulty_streams: 0 });
  });
});
