/** `sluice allow-list`: the source addresses that a firewall has to know, all or none. */
import { type Allowed, allowListOf } from '../../analysis/allow-list.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { egressIPsIn, namespaceIndexOf, NO_NAMESPACES } from '../../analysis/why.ts';
import { list } from '../../core/sentences.ts';
import {
  type Answering,
  type Components,
  componentsNow,
  warningLines,
} from '../shared/components.ts';
import { csvName } from '../shared/csv.ts';
import { exit, Failure } from '../shared/failure.ts';
import { requireListed } from '../shared/listed.ts';
import { readLatest } from '../shared/read.ts';
import { type Terminal, writeJson } from '../shared/terminal.ts';

interface AllowListAsk {
  /** Empty = all. */
  readonly names: readonly string[];
  readonly output: 'csv' | 'json';
}

/** In all rows together. */
const MAX_NAMESPACES: number = 5_000_000;
const COLUMNS: string = 'address,egressIP,claim,assigned,namespaces,podSelector';
/** No namespace and no selector is spelled so. */
const UNKNOWN: string = '(unknown)';

/** Exit code 0. Throws Failure 69 while the state is incomplete, and 1 for an unknown name. */
export async function allowList(
  log: Answering,
  { names, output }: AllowListAsk,
  terminal: Terminal,
): Promise<number> {
  const { nowMs, signal } = terminal;
  const [components, facts, decisions] = await Promise.all([
    componentsNow(log, nowMs, signal),
    readLatest(log, ['watcher'], signal),
    readLatest(log, ['assigner'], signal, 'egressip.*'),
  ]);
  const snapshot = new Snapshot({ excluded: undefined }, [...facts, ...decisions]);
  const gap = log.direct ? gapInObjects(log.direct.warnings, terminal) : gapInLog(components);
  if (gap !== undefined) throw incomplete(gap);
  requireListed(snapshot);
  const index = namespaceIndexOf(snapshot);
  if (index === undefined) throw incomplete(log.direct ? NOT_ALL_NAMESPACES : NO_NAMESPACES);
  const existing = new Set(egressIPsIn(snapshot).map(({ name }) => name));
  const missing = names.filter((name) => !existing.has(name));
  if (missing.length > 0) throw new Failure(exit.notFine, `there is no EgressIP ${list(missing)}`);
  const { addresses: all, warnings } = allowListOf(snapshot, index);
  const addresses = all.filter(({ egressIP }) => names.length === 0 || names.includes(egressIP));
  checkSize(addresses);
  terminal.err(warningLines(warnings));
  if (output === 'json') writeJson({ ...terminal, warnings }, { addresses }, 2);
  else terminal.out([COLUMNS, ...addresses.map(lineOf), ''].join('\n'));
  return exit.fine;
}

const NOT_ALL_NAMESPACES: string =
  'not all namespaces are known. It needs the result of: kubectl get namespaces -o yaml';

const incomplete = (because: string): Failure =>
  new Failure(exit.unavailable, `the list would be incomplete: ${because}`);

/** The assigner tells which addresses are in conflict. */
const gapInLog = ({ all }: Components): string | undefined =>
  all.find(({ component, warning }) => ['watcher', 'assigner'].includes(component) && warning)
    ?.warning;

/** The first warning only says what objects never show. */
function gapInObjects(
  warnings: readonly string[],
  { egressIPGap, acceptsUnknown }: Terminal,
): string | undefined {
  return egressIPGap ?? (acceptsUnknown === true ? undefined : warnings.slice(1).join('; '));
}

function checkSize(addresses: readonly Allowed[]): void {
  const size = addresses.reduce((sum, { namespaces = [] }) => sum + namespaces.length, 0);
  if (size <= MAX_NAMESPACES) return;
  const problem = `the rows would name ${size} namespaces, and ${MAX_NAMESPACES} are allowed`;
  throw new Failure(exit.usage, problem, 'Name fewer EgressIPs');
}

function lineOf({ address, egressIP, claim, assigned, namespaces, podSelector }: Allowed): string {
  const selected = [namespaces?.join(' '), podSelector].map((text) =>
    text === undefined ? UNKNOWN : csvName(text),
  );
  return [address, csvName(egressIP), csvName(claim), assigned, ...selected].join();
}
