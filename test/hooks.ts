/** What holds for every test. `.mocharc.json` loads the root hooks; test files import the rest. */
import assert from 'node:assert/strict';
import type { Context, RootHookObject } from 'mocha';
import { isolateProcess } from '../dev/controlplane/environment.ts';
import { takeAllRefusals } from '../dev/controlplane/refusals.ts';

isolateProcess();

type Body = (this: Context) => unknown;

/**
 * For a `beforeEach`: lets `around` run the coming test. A hook that fails would make mocha drop
 * all later tests of its suite; this way only one test fails.
 */
function wrapTest(hook: Context, around: (run: () => Promise<void>) => Promise<void>): void {
  const test = hook.currentTest;
  const body = test?.fn as Body | undefined;
  if (test === undefined || body === undefined) return;
  assert.equal(body.length, 0, `"${test.title}" takes a callback; let it return a promise`);
  test.fn = function (this: Context): Promise<void> {
    return around(async () => {
      await body.call(this);
    });
  };
}

/** In a `describe`: `check` runs as the last part of each of its tests that has passed so far. */
export function afterEachTest(check: () => unknown): void {
  beforeEach(function () {
    wrapTest(this, async (run) => {
      await run();
      await check();
    });
  });
}

/** The reporter counts a test with this property as not run, instead of skipped. */
export interface NotRun {
  afterFailureOf?: string;
}

/** In a `describe` whose tests are the steps of one story: none runs after one has failed. */
export function steps(): void {
  let failed: string | undefined;
  beforeEach(function () {
    if (failed === undefined) return;
    Object.assign(this.currentTest ?? {}, { afterFailureOf: failed } satisfies NotRun);
    this.skip();
  });
  afterEach(function () {
    if (this.currentTest?.state === 'failed') failed ??= this.currentTest.title;
  });
}

/** A refusal comes first, because it is the likely cause of the test's own failure. */
function assertNoRefusal(options?: ErrorOptions): void {
  const refusals = takeAllRefusals();
  if (refusals.length === 0) return;
  const advice = 'If the test provokes this, it must call plane.expectRefusal.';
  const lines = ['the API server forbade a request of Sluice:', ...refusals.slice(0, 10), advice];
  throw new Error(lines.join('\n'), options);
}

export const mochaHooks: RootHookObject = {
  beforeEach(this: Context) {
    wrapTest(this, async (run) => {
      try {
        await run();
      } catch (cause) {
        assertNoRefusal({ cause });
        throw cause;
      }
      assertNoRefusal();
    });
  },
  afterAll() {
    assertNoRefusal();
  },
};
