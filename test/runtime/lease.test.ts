/**
 * Two replicas of a service: one leads and may write, the other stands by until the lease is free.
 */
import assert from 'node:assert/strict';
import { Bench } from './lease-bench.ts';

const forever = new AbortController().signal;

describe('the lease of a service', () => {
  let bench: Bench;
  beforeEach(() => {
    bench = new Bench();
  });

  const leading = async (holder: string, instance = '') => {
    const lease = bench.replica(holder, instance);
    await lease.lead(forever);
    return lease;
  };

  it('is taken at once by a single replica', async () => {
    const one = await leading('one');
    assert.ok(one.leads && one.mayWrite());
    assert.equal(bench.nowMs, 0);
  });

  it('stays with the replica that renews it, and the other names it', async () => {
    const one = await leading('one');
    const two = bench.replica('two');
    void two.lead(forever);
    for (let second = 0; second < 60; second++) {
      await bench.pass(1_000);
      assert.ok(one.mayWrite() && !two.leads && !two.mayWrite());
    }
    assert.equal(two.standsBy, 'one');
    assert.equal(one.standsBy, '');
  });

  it('is taken over within 250 ms after a release', async () => {
    const one = await leading('one');
    const two = bench.replica('two');
    void two.lead(forever);
    await bench.pass(5_000);
    await one.release();
    assert.ok(!one.mayWrite() && one.over.aborted);
    await bench.pass(250);
    assert.ok(two.leads && two.mayWrite());
  });

  it('is taken over within 3.3 s when its holder dies', async () => {
    await leading('one');
    const two = bench.replica('two');
    void two.lead(forever);
    await bench.pass(5_000);
    bench.freeze('one');
    await bench.pass(3_300);
    assert.ok(two.leads && two.mayWrite());
  });

  it('never allows two replicas to write, however long one was frozen', async () => {
    for (let frozenMs = 100; frozenMs <= 8_000; frozenMs += 100) {
      bench = new Bench();
      const one = await leading('one');
      const two = bench.replica('two');
      void two.lead(forever);
      await bench.pass(5_000 + (frozenMs % 1_000));
      bench.freeze('one');
      await bench.pass(frozenMs);
      // What a frozen process does first when it wakes up: go on with what it was at.
      const both = one.mayWrite() && two.mayWrite();
      assert.ok(!both, `both write after ${frozenMs} ms`);
      await bench.thaw('one');
      await bench.pass(500);
      assert.notEqual(one.leads, two.leads, `after ${frozenMs} ms`);
    }
  });

  const duringElection = async (electionMs: number) => {
    bench = new Bench();
    const one = await leading('one');
    await bench.pass(electionMs % 250);
    const two = bench.replica('two');
    void two.lead(forever);
    await bench.pass(5_000);
    bench.electedAtMs = bench.nowMs + electionMs;
    return { one, two };
  };

  it('runs out while NATS elects a leader, not afterwards', async () => {
    for (let electionMs = 4_000; electionMs <= 9_000; electionMs += 830) {
      const { two } = await duringElection(electionMs);
      bench.freeze('one');
      await bench.pass(electionMs + 1_000);
      assert.ok(two.mayWrite(), `after ${electionMs} ms`);
    }
  });

  it('stays with a living holder, however long NATS was away', async () => {
    for (let electionMs = 100; electionMs <= 15_000; electionMs += 1_370) {
      const { one, two } = await duringElection(electionMs);
      await bench.pass(electionMs + 3_500);
      assert.ok(one.mayWrite() && !two.leads, `after ${electionMs} ms`);
    }
  });

  it('lets a write wait for an election, but not for longer', async () => {
    for (const electionMs of [9_000, 20_000]) {
      const { one } = await duringElection(electionMs);
      await bench.pass(3_000);
      assert.ok(!one.mayWrite());
      const mayWrite = one.untilRenewed(forever).then(() => one.mayWrite());
      await bench.pass(30_000);
      assert.equal(await mayWrite, electionMs === 9_000);
    }
  });

  it('allows no write 2.5 s after the last renewal', async () => {
    const one = await leading('one');
    bench.freeze('one');
    await bench.pass(2_499);
    assert.ok(one.mayWrite());
    await bench.pass(1);
    assert.ok(!one.mayWrite());
    await bench.thaw('one');
    assert.ok(one.leads && one.mayWrite());
  });

  it('is kept by its holder when a renewal got no answer', async () => {
    const one = await leading('one');
    bench.silent = ['stored', 'lost', 'stored'];
    await bench.pass(5_000);
    assert.ok(one.leads && one.mayWrite());
    assert.equal(one.over.aborted, false);
  });

  it('is held although taking it got no answer', async () => {
    bench.silent = ['stored'];
    const one = bench.replica('one');
    void one.lead(forever);
    await bench.pass(250);
    assert.ok(one.leads);
  });

  it('is taken at once after a restart, but only by the same instance', async () => {
    await leading('one', 'pod-a');
    bench.freeze('one');
    const other = bench.replica('other', 'pod-b');
    void other.lead(forever);
    await bench.pass(0);
    assert.ok(!other.leads);
    const again = bench.replica('again', 'pod-a');
    void again.lead(forever);
    await bench.pass(0);
    assert.ok(again.leads);
  });

  it('does not alternate between two processes with the same instance name', async () => {
    await leading('one', 'same');
    const two = await leading('two', 'same');
    await bench.pass(60_000);
    assert.ok(two.leads);
  });

  it('is not taken at once after its record was lost', async () => {
    const one = await leading('one');
    const two = bench.replica('two');
    void two.lead(forever);
    await bench.pass(900);
    bench.freeze('one');
    bench.stored = { revision: 0, holder: '', instance: '', term: '' };
    while (one.mayWrite()) {
      await bench.pass(50);
      assert.ok(!two.leads);
    }
    await bench.pass(2_000);
    assert.ok(two.leads);
  });
});
