/** Finds namespaces for the search of the page, which does not hold them all. */
import { compareNames } from '../../analysis/status.ts';
import { namespacesIn } from '../../analysis/why.ts';
import { type Readable, readLatest } from '../shared/read.ts';

const MOST = 12;

/** Those whose name contains the text; first those that begin with it. */
export async function findNamespaces(
  log: Readable,
  text: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const all = namespacesIn(await readLatest(log, ['watcher'], signal, 'namespacelabels.*'));
  const rank = (name: string): number => (name.startsWith(text) ? 0 : 1);
  return all
    .map(({ name }) => name)
    .filter((name) => name.includes(text))
    .sort((a, b) => rank(a) - rank(b) || compareNames(a, b))
    .slice(0, MOST);
}
