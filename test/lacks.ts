/** Skips a test whose tool is missing; in CI, which installs everything, the test fails. */
import type { Context } from 'mocha';
import type { Api } from '../dev/controlplane/api.ts';
import { isPinned } from '../dev/controlplane/tools.ts';

/** The reporter counts skipped tests by this property of the test, or of a suite around it. */
export interface Lacking {
  lacks?: string;
}

export function lacks(test: Context, why: string): void {
  if (process.env['CI'] !== undefined) throw new Error(`in CI nothing may be missing: ${why}`);
  skip(test, why);
}

/** CI may have the older API server of conda-forge. A run with the pinned one never skips. */
export async function needsKubernetes(
  test: Context,
  api: Pick<Api, 'get'>,
  minor: number,
): Promise<void> {
  const { minor: served } = await api.get('/version');
  if (Number(served) >= minor) return;
  const why = `it needs Kubernetes 1.${minor}, which \`make test-weekly\` builds`;
  if (isPinned()) throw new Error(`${why}, but the API server is 1.${String(served)}`);
  skip(test, why);
}

function skip(test: Context, why: string): void {
  console.log(`    skipped: ${why}`);
  const running = test.runnable();
  const isHook = (running as { type?: string }).type === 'hook';
  Object.assign((isHook ? running.parent : running) ?? {}, { lacks: why } satisfies Lacking);
  test.skip();
}
