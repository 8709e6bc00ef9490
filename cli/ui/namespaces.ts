/** Finds namespaces for the search of the page, which does not hold them all. */
import { Snapshot } from '../../analysis/snapshot.ts';
import { compareNames } from '../../analysis/status.ts';
import { hasNamespaces, namespacesIn } from '../../analysis/why.ts';
import { exit, Failure } from '../shared/failure.ts';
import { type Readable, readLatest } from '../shared/read.ts';

const MOST = 12;

/** Those whose name contains the text; first those that begin with it. Throws Failure 69. */
export async function findNamespaces(
  log: Readable,
  text: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const list = await readLatest(log, ['watcher'], signal, 'namespacelist.cluster');
  if (!hasNamespaces(new Snapshot({ excluded: undefined }, list)))
    throw new Failure(exit.unavailable, 'the source of this map has no list of namespaces');
  const all = namespacesIn(await readLatest(log, ['watcher'], signal, 'namespacelabels.*'));
  const rank = (name: string): number => (name.startsWith(text) ? 0 : 1);
  return all
    .map(({ name }) => name)
    .filter((name) => name.includes(text))
    .sort((a, b) => rank(a) - rank(b) || compareNames(a, b))
    .slice(0, MOST);
}
