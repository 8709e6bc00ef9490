/** Skips a test whose tool is missing; in CI, which installs everything, the test fails. */
import type { Context } from 'mocha';

export function lacks(test: Context, why: string): void {
  if (process.env['CI'] !== undefined) throw new Error(`in CI nothing may be missing: ${why}`);
  console.log(`    skipped: ${why}`);
  test.skip();
}
