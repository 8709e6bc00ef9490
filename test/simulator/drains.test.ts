/** Drains in assist, beside nodes that join and a controller that obeys or ignores selectors. */
import assert from 'node:assert/strict';
import { FIRST_DRAIN_SEED } from './plan.ts';
import { simulateMany } from './threads.ts';

/** `make simulate FROM=1800000` runs more of them. */
const SEEDS = 24;

describe('drains in assist, in simulations', function () {
  this.timeout(600_000);

  it('cost no working address its node, and leave none without one', async () => {
    const { failed, fired } = await simulateMany(FIRST_DRAIN_SEED, SEEDS);
    const traces = failed.map(
      ({ seed, checker, sentence }) => `make simulate SEED=${seed} → ${checker}: ${sentence}`,
    );
    assert.deepEqual(traces, []);
    const expected = [
      'a drain moved an address while nothing else changed',
      'a node joined without its annotations',
      'an address lost its node with the label',
      'the built-in controller started again',
    ];
    assert.deepEqual(
      expected.filter((what) => !fired.has(`sometimes ${what}`)),
      [],
    );
  });
});
