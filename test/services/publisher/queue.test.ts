/** The publisher's work queue, its limit on concurrent requests, and the lanes made of both. */
import assert from 'node:assert/strict';
import { newLanes } from '../../../services/publisher/state/lanes.ts';
import { ConcurrencyLimit } from '../../../services/publisher/state/limit.ts';
import { WorkQueue } from '../../../services/publisher/state/queue.ts';
import { EgressIPTarget } from '../../../services/publisher/targets/egressip/target.ts';
import { item } from './egress-bench.ts';

const numbers = (count: number): readonly number[] =>
  Array.from({ length: count }, (_, index) => index + 1);

function takeAll<Item>(queue: WorkQueue<Item>): readonly Item[] {
  const taken: Item[] = [];
  for (let one = queue.take(); one !== undefined; one = queue.take()) taken.push(one);
  return taken;
}

/** Begins requests while there is a slot, and returns their number. */
function fill<Item>(limit: ConcurrencyLimit<Item>, newItem: () => Item, nowMs = 0): number {
  let begun = 0;
  for (; limit.hasSlot; begun++) limit.begin(newItem(), nowMs);
  return begun;
}

describe('the work queue of the publisher', () => {
  it('has each of 5,000 items due at its time, if it only wakes up when it asks to', () => {
    const queue = new WorkQueue<number>();
    for (const dueMs of numbers(5_000).toReversed()) queue.add(dueMs, dueMs);
    const lateMs: number[] = [];
    for (let nowMs = queue.nextMs; nowMs < Infinity; nowMs = queue.nextMs) {
      queue.advance(nowMs);
      for (const dueMs of takeAll(queue)) lateMs.push(nowMs - dueMs);
    }
    assert.equal(lateMs.length, 5_000);
    assert.deepEqual(new Set(lateMs), new Set([0]));
  });

  it('orders by priority, then by arrival, and has each item once', () => {
    const queue = new WorkQueue<string>(({ length }) => length);
    for (const word of ['bb', 'aa', 'c', 'bb', 'a']) queue.add(word);
    assert.deepEqual(takeAll(queue), ['c', 'a', 'bb', 'aa']);
  });

  it('raises the priority of an item that is added again, and never lowers it', () => {
    let priority = 1;
    const queue = new WorkQueue<string>(() => priority);
    for (const word of ['a', 'b', 'c']) queue.add(word);
    priority = 2;
    queue.add('a');
    priority = 0;
    queue.add('c');
    assert.deepEqual(takeAll(queue), ['c', 'a', 'b']);
  });
});

describe('the limit on concurrent requests', () => {
  it('releases the slots of older requests only, and counts them until they end', () => {
    const limit = new ConcurrencyLimit<string>(2, 3);
    limit.begin('old', 1);
    limit.begin('new', 2);
    assert.ok(limit.needsRelease);
    limit.release(1);
    limit.begin('third', 3);
    limit.release(3);
    assert.deepEqual([limit.hasSlot, limit.needsRelease], [false, false]);
    assert.deepEqual(limit.oldest, { item: 'old', begunMs: 1 });
    limit.end('old');
    assert.ok(limit.hasSlot);
  });
});

describe('the lanes of the publisher', () => {
  const newTarget = (): EgressIPTarget => new EgressIPTarget('web');

  it('have their own slots, and a limit however many requests are held', () => {
    const lanes = newLanes(() => 0);
    const counts = [lanes.write, lanes.retry, lanes.record, lanes.read].map((lane) => {
      const limit: ConcurrencyLimit<unknown> = lane.limit;
      const begun = numbers(100).map(() => {
        limit.release(0);
        return fill(limit, newTarget);
      });
      return `${begun[0]} of ${begun.reduce((sum, count) => sum + count)}`;
    });
    assert.deepEqual(counts, ['16 of 1024', '8 of 128', '4 of 4', '4 of 4']);
  });

  it('write a move before a first status', () => {
    const { queue } = newLanes(() => 0).write;
    const [first, move] = [new EgressIPTarget('first'), new EgressIPTarget('move')];
    move.items = [item('10.0.0.1', 'n1')];
    queue.add(first);
    queue.add(move);
    assert.deepEqual(takeAll(queue), [move, first]);
  });

  it('retry a quick object before a slow one, unless that has waited for the difference', () => {
    let nowMs = 0;
    const { queue } = newLanes(() => nowMs).retry;
    const add = (name: string, tookMs: number, atMs: number): void => {
      const target = new EgressIPTarget(name);
      target.writes.tookMs = tookMs;
      nowMs = atMs;
      queue.add(target);
    };
    add('slow', 3_000, 0);
    add('quick', 10, 1_000);
    add('late', 10, 3_000);
    assert.deepEqual(
      takeAll(queue).map(({ name }) => name),
      ['quick', 'slow', 'late'],
    );
  });
});
