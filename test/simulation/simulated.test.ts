/** The simulation behind `sluice rehearse`. */
import assert from 'node:assert/strict';
import { StaleWriter } from '../../core/ports.ts';
import { Activity } from '../../simulation/activity.ts';
import { SimulatedClock } from '../../simulation/clock.ts';
import { SimulatedLog } from '../../simulation/log.ts';
import { SimulatedProber } from '../../simulation/prober.ts';
import { type SimulatedService, Simulation } from '../../simulation/simulation.ts';
import { gone } from '../adapters/nats-words.ts';

const never = new AbortController().signal;

const openLog = (): SimulatedLog => new SimulatedLog(new Activity(), new SimulatedClock());

describe('the simulated log', () => {
  it('reports a lost stream to its readers and its writer', async () => {
    const log = openLog();
    await log.append('watcher', [gone('a')], 0, never);
    const reading = log.subscribe(['watcher'], never)[Symbol.asyncIterator]();
    await reading.next();
    log.lose(['watcher']);
    await assert.rejects(reading.next(), StaleWriter);
    await assert.rejects(log.append('watcher', [gone('b')], 1, never), StaleWriter);
    assert.deepEqual(await log.append('watcher', [gone('b')], 0, never), [1]);
  });

  it('drops events of a killed writer that were not stored yet', async () => {
    const log = openLog();
    const stop = new AbortController();
    const speaking = log.append('watcher', [gone('a')], 0, stop.signal);
    stop.abort(new Error('killed'));
    await assert.rejects(speaking, /killed/);
    assert.equal(log.events('watcher').length, 0);
  });
});

describe('the simulated clock', () => {
  it('wakes sleepers in order, and some of them a millisecond early, as Node.js does', async () => {
    const clock = new SimulatedClock(1_000);
    const woke: string[] = [];
    const sleep = (name: string, ms: number) =>
      void clock.sleep(ms, never).then(() => woke.push(`${name} at ${clock.nowMs()}`));
    for (const [name, ms] of [
      ['c', 30],
      ['a', 10],
      ['b', 10],
      ['d', 32],
    ] as const)
      sleep(name, ms);
    await clock.advance(30, () => new Promise((done) => setImmediate(done)));
    assert.deepEqual(woke, ['a at 1009', 'b at 1010', 'c at 1030']);
    assert.equal(clock.nowMs(), 1_030);
  });

  it('wakes a sleeper that is aborted', async () => {
    const clock = new SimulatedClock();
    const stop = new AbortController();
    const slept = clock.sleep(1_000, stop.signal);
    stop.abort();
    await slept;
  });
});

describe('the simulated prober', () => {
  it('answers for each node as configured, and records the probes', async () => {
    const prober = new SimulatedProber(new Activity());
    const probe = (node: string, addresses = ['10.0.0.2']) =>
      prober.probe(
        { node, path: 'agent', addresses, mode: 'grpc', port: 9107, deadlineMs: 1_000 },
        never,
      );
    prober.setReachable('b', false);
    assert.equal((await probe('a')).result, 'answered');
    assert.match((await probe('b')).because, /10\.0\.0\.2:9107 did not answer within 1000 ms/);
    assert.equal((await probe('c', [])).result, 'silent');
    assert.deepEqual(prober.probed, ['a', 'b', 'c']);
    prober.resetProbed();
    assert.deepEqual(prober.probed, []);
  });
});

describe('the simulation', () => {
  const simulation = (live: SimulatedService['run']) =>
    new Simulation({ services: [{ name: 'watcher', run: live }], maxRounds: 200 });

  it('fails if a service never stops working', async () => {
    const endless = simulation(async ({ clock }, signal) => {
      while (!signal.aborted) await clock.sleep(0, signal);
    });
    endless.start();
    await assert.rejects(endless.settle(), /does not come to rest within 200 rounds/);
    await endless.stop();
  });

  it('restarts a service that is a stale writer, but not endlessly', async () => {
    let lives = 0;
    const twice = simulation(async ({ clock }, signal) => {
      lives++;
      if (lives < 3) throw new StaleWriter('somebody else spoke');
      await clock.sleep(1_000, signal);
    });
    twice.start();
    await twice.settle();
    assert.equal(lives, 3);
    await twice.stop();
    const stale = simulation(() => Promise.reject(new StaleWriter('again')));
    stale.start();
    await assert.rejects(stale.settle(), /restarts again and again/);
  });

  it('fails with the error of a service', async () => {
    const broken = simulation(() => Promise.reject(new Error('assertion failed: two homes')));
    broken.start();
    await assert.rejects(broken.settle(), /two homes/);
  });

  it('restarts a killed service', async () => {
    let lives = 0;
    const service = simulation(async ({ clock }, signal) => {
      lives++;
      await clock.sleep(1_000_000, signal);
    });
    service.start();
    await service.restart(['watcher']);
    assert.equal(lives, 2);
    await service.stop();
  });
});
