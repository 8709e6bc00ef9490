/** Servers that the tests of a `describe` share until one of the tests fails. */

/**
 * Like `before(open)` and `after(stop)`. A failed test may leave anything behind, such as a frozen
 * server or a policy, so the next test gets new servers. No test may need an earlier one.
 */
export function fixture(open: () => Promise<unknown>, stop: () => unknown): void {
  let hasFailed = false;
  before(open);
  beforeEach(async () => {
    if (!hasFailed) return;
    hasFailed = false;
    await stop();
    await open();
  });
  afterEach(function () {
    hasFailed = this.currentTest?.state === 'failed';
  });
  after(async () => {
    await stop();
  });
}
