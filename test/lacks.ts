/** Skips a test whose tool is missing; in CI, which installs everything, the test fails. */
import type { Context } from 'mocha';

/** The reporter counts skipped tests by this property of the test, or of a suite around it. */
export interface Lacking {
  lacks?: string;
}

export function lacks(test: Context, why: string): void {
  if (process.env['CI'] !== undefined) throw new Error(`in CI nothing may be missing: ${why}`);
  console.log(`    skipped: ${why}`);
  const running = test.runnable();
  const isHook = (running as { type?: string }).type === 'hook';
  Object.assign((isHook ? running.parent : running) ?? {}, { lacks: why } satisfies Lacking);
  test.skip();
}
