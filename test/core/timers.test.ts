/** Timers by key, as the assigner and the publisher use them. */
import assert from 'node:assert/strict';
import { Timers } from '../../core/collections/timers.ts';

describe('timers', () => {
  it('are due by time, and in the order in which they were set', () => {
    const timers = new Timers<number>();
    const keys = Array.from({ length: 1_000 }, (_, key) => key);
    const timeOf = (key: number): number => (key * 7_919) % 100;
    for (const key of keys) timers.set(key, timeOf(key));
    const expected = keys.toSorted((a, b) => timeOf(a) - timeOf(b));
    assert.deepEqual(timers.due(49), expected.slice(0, 500));
    assert.equal(timers.nextMs, 50);
    assert.deepEqual(timers.due(Infinity), expected.slice(500));
    assert.equal(timers.nextMs, Infinity);
  });

  it('keep only the last time of a key', () => {
    const timers = new Timers<string>();
    for (const atMs of [10, 30, 20]) timers.set('a', atMs);
    assert.deepEqual([timers.nextMs, timers.timeOf('a')], [20, 20]);
    assert.deepEqual(timers.due(19), []);
    assert.deepEqual(timers.due(20), ['a']);
    assert.deepEqual(timers.due(30), []);
  });
});
