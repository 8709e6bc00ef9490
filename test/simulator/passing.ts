/** What the tests assert of a range of seeds. */
import assert from 'node:assert/strict';
import type { Tally } from './counters.ts';

/** A failure names the command that repeats it. */
export function assertNoneFailed({ failed }: Tally): void {
  const traces = failed.map(
    ({ seed, checker, sentence }) => `make simulate SEED=${seed} → ${checker}: ${sentence}`,
  );
  assert.deepEqual(traces, []);
}

/** Each of these happened in some seed, so the checks had something to examine. */
export function assertSometimes({ fired }: Tally, expected: readonly string[]): void {
  const missing = expected.filter((what) => !fired.has(`sometimes ${what}`));
  assert.deepEqual(missing, []);
}
