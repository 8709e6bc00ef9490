/** Counts work, where a time would depend on the machine. */
import { Session } from 'node:inspector/promises';

const ROOT = new URL('..', import.meta.url).href;
const RULES = /^(analysis|core\/routing|core\/selector|services|cli\/rehearse)/;

/** How often the functions of the rules are called meanwhile. Parsers and clients do not count. */
export async function callsDuring(work: () => unknown): Promise<number> {
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true });
    await session.post('Profiler.takePreciseCoverage');
    await work();
    const { result } = await session.post('Profiler.takePreciseCoverage');
    return result
      .filter(({ url }) => RULES.test(url.replace(ROOT, '')))
      .flatMap(({ functions }) => functions)
      .reduce((sum, { ranges: [whole] }) => sum + (whole?.count ?? 0), 0);
  } finally {
    session.disconnect();
  }
}
