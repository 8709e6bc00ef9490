/** The work queue of the publisher: due times, priorities, and the limit of each class. */
import assert from 'node:assert/strict';
import { type Work, WorkQueue } from '../../../services/publisher/state/queue.ts';
import { EgressIPTarget } from '../../../services/publisher/targets/egressip/target.ts';

const many = (count: number): readonly EgressIPTarget[] =>
  Array.from({ length: count }, (_, index) => new EgressIPTarget(String(index + 1)));

/** Begins all that has a place. */
function beginAll(queue: WorkQueue): readonly Work[] {
  const begun: Work[] = [];
  for (let work = queue.take(() => true); work !== undefined; work = queue.take(() => true)) {
    queue.begin(work);
    begun.push(work);
  }
  return begun;
}

const countsOf = (begun: readonly Work[]): readonly string[] =>
  [...Map.groupBy(begun, (work) => work.class)].map(([name, all]) => `${name} ${all.length}`);

describe('the work queue of the publisher', () => {
  it('has each of 5,000 items due at its time, if it only wakes up when it asks to', () => {
    const queue = new WorkQueue();
    for (const target of many(5_000).toReversed()) queue.add('move', target, Number(target.name));
    const lateMs: number[] = [];
    for (let nowMs = queue.nextMs; nowMs < Infinity; nowMs = queue.nextMs) {
      queue.advance(nowMs);
      for (const { item } of beginAll(queue)) {
        lateMs.push(nowMs - Number(item.name));
        queue.end('move', item as EgressIPTarget);
      }
    }
    assert.equal(lateMs.length, 5_000);
    assert.deepEqual(new Set(lateMs), new Set([0]));
  });

  it('keeps the limit of each class', () => {
    const queue = new WorkQueue();
    for (const name of ['read', 'record', 'cloud', 'first', 'retry'] as const)
      for (const target of many(50)) queue.add(name, target);
    const limits = ['retry 8', 'first 6', 'cloud 12', 'record 4', 'read 4'];
    assert.deepEqual(countsOf(beginAll(queue)), limits);
    for (const target of many(50)) queue.add('move', target);
    assert.deepEqual(countsOf(beginAll(queue)), ['move 10']);
  });

  it('has at most 1,024 writes in flight, however many are slow', () => {
    const queue = new WorkQueue();
    for (const target of many(5_000)) queue.add('move', target);
    const begun = Array.from({ length: 9 }, () => {
      const { length } = beginAll(queue);
      queue.vacate(0, 1);
      return length;
    });
    assert.deepEqual(begun, [16, 112, 144, 288, 464, 0, 0, 0, 0]);
  });

  it('gives objects that were slow 128 places of their own, the least slow first', () => {
    const queue = new WorkQueue();
    for (const target of many(500).toReversed()) {
      target.writes.tookMs = Number(target.name);
      queue.add('slow', target);
    }
    const begun = Array.from({ length: 4 }, () => {
      const names = beginAll(queue).map(({ item }) => item.name);
      queue.vacate(0, 1);
      return names;
    });
    assert.deepEqual(
      begun.flat(),
      many(128).map(({ name }) => name),
    );
    assert.equal(queue.oldestInTheWay, undefined, 'no check of the load would make room');
    queue.advance(1);
    for (const target of many(50)) queue.add('move', target);
    assert.deepEqual(countsOf(beginAll(queue)), ['move 16']);
  });
});
