/** A standby that receives the renewals asks nothing at rest, and takes over no later. */
import assert from 'node:assert/strict';
import { LIFE_MS } from '../../runtime/lease.ts';
import { Bench } from './lease-bench.ts';

const forever = new AbortController().signal;

async function pair() {
  const bench = new Bench();
  bench.notifies = true;
  const [leader, standby] = [bench.replica('one'), bench.replica('two')];
  await leader.lead(forever);
  void standby.lead(forever);
  await bench.pass(5_000);
  return { bench, leader, standby };
}

describe('a standby that receives the renewals', () => {
  it('reads nothing at rest, knows its leader, and wakes once a second', async () => {
    const { bench, standby } = await pair();
    const { reads } = bench;
    let beats = 0;
    void standby.beat.until(() => ++beats < 0, forever);
    await bench.pass(60_000);
    assert.deepEqual([bench.reads - reads, beats, standby.standsBy], [0, 60, 'one']);
  });

  it('leads when the last renewal is as old as the life of the lease, and no sooner', async () => {
    const { bench, leader, standby } = await pair();
    bench.freeze('one');
    await bench.pass(LIFE_MS - 1);
    assert.equal(standby.leads, false);
    await bench.pass(1);
    assert.deepEqual([standby.leads, leader.mayWrite()], [true, false]);
  });

  it('leads at once when the lease is given back', async () => {
    const { bench, leader, standby } = await pair();
    await bench.pass(100);
    await leader.release();
    await bench.pass(0);
    assert.equal(standby.leads, true);
  });

  it('takes no silence for a dead leader: it reads again', async () => {
    const { bench, leader, standby } = await pair();
    bench.notifies = false;
    await bench.pass(60_000);
    assert.deepEqual([leader.mayWrite(), standby.leads, standby.standsBy], [true, false, 'one']);
  });
});
