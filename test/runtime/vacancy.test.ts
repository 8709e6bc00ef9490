/** A new leader learns from the lease for how long no replica has led. */
import assert from 'node:assert/strict';
import { Bench } from './lease-bench.ts';

const forever = new AbortController().signal;

describe('a vacancy of the lease', () => {
  let bench: Bench;
  beforeEach(() => {
    bench = new Bench();
  });

  async function leading(holder: string) {
    const lease = bench.replica(holder);
    void lease.lead(forever);
    await bench.pass(5_000);
    assert.ok(lease.leads);
    return lease;
  }

  async function afterPowerCut() {
    await leading('one');
    bench.freeze('one');
    await bench.pass(600_000);
    return leading('two');
  }

  it('is none after a first start, a handover or a crash', async () => {
    const one = await leading('one');
    await bench.pass(600_000);
    assert.equal(one.vacancy.sinceMs, undefined);
    await one.release();
    await bench.pass(2_000);
    assert.equal((await leading('two')).vacancy.sinceMs, undefined);
    bench.freeze('two');
    assert.equal((await leading('three')).vacancy.sinceMs, undefined);
  });

  it('begins with the last renewal before a power cut', async () => {
    assert.equal((await afterPowerCut()).vacancy.sinceMs, 5_000);
  });

  for (const end of ['crashes', 'hands over'])
    it(`passes on if the next leader ${end} before it has done any work`, async () => {
      const two = await afterPowerCut();
      if (end === 'crashes') bench.freeze('two');
      else await two.release();
      assert.equal((await leading('three')).vacancy.sinceMs, 5_000);
    });

  it('does not pass on once it has ended', async () => {
    (await afterPowerCut()).vacancy.end();
    await bench.pass(1_000);
    bench.freeze('two');
    assert.equal((await leading('three')).vacancy.sinceMs, undefined);
  });

  it('reaches a leader that runs on after NATS was away', async () => {
    const one = await leading('one');
    const next = one.vacancy.beginnings(forever)[Symbol.asyncIterator]().next();
    bench.electedAtMs = bench.nowMs + 120_000;
    await bench.pass(125_000);
    assert.deepEqual(await next, { done: false, value: 5_000 });
  });
});
