/** `sluice diff`: what the cluster has, and what Sluice would write instead. */
import { ClusterDiff, type Difference, type DiffKind, forPeople } from '../../analysis/diff.ts';
import { Snapshot } from '../../analysis/snapshot.ts';
import { isResource } from '../../core/events/apis.ts';
import { serviceNames } from '../../core/events/event.ts';
import { didYouMean } from '../../core/names.ts';
import { count, NONE } from '../../core/sentences.ts';
import { bgpIsOff, exit, Failure } from '../shared/failure.ts';
import { requireListed } from '../shared/listed.ts';
import { parseObjectName } from '../shared/object-name.ts';
import { type Readable, readLatest } from '../shared/read.ts';
import { table } from '../shared/table.ts';
import { type Terminal, writeJson } from '../shared/terminal.ts';

interface DiffAsk {
  /** An EgressIP, `bgpcc/NAME` or `bgprouting/NAME`; undefined = all. */
  readonly name: string | undefined;
  readonly output: 'table' | 'json';
}

/**
 * Exit code 0 without differences, else 1. Throws Failure 64 if the cluster lacks the named object.
 */
export async function diff(log: Readable, ask: DiffAsk, terminal: Terminal): Promise<number> {
  const events = await readLatest(log, serviceNames, terminal.signal);
  requireListed(new Snapshot({ excluded: undefined }, events));
  const cluster = new ClusterDiff(events);
  const target = ask.name === undefined ? undefined : targetOf(cluster, ask.name);
  const differences = target === undefined ? cluster.all : cluster.of(target.kind, target.name);
  if (ask.output === 'json') writeJson(terminal, { differences }, 2);
  else terminal.out(textOf(differences, target?.title));
  return differences.length === 0 ? exit.fine : exit.notFine;
}

function textOf(differences: readonly Difference[], title: string | undefined): string {
  const on = title === undefined ? '' : ` on ${title}`;
  if (differences.length === 0) return `No differences${on}.\n`;
  const rows = differences
    .map(forPeople)
    .map(({ kind, name, what, cluster, sluice }) => [
      `${kind}/${name}`,
      what,
      cluster || NONE,
      sluice || NONE,
    ]);
  const objects = new Set(rows.map(([object]) => object)).size;
  const total = `${count(differences.length, 'difference')} on ${count(objects, 'object')}.\n`;
  return `${table(['OBJECT', 'WHAT', 'CLUSTER', 'SLUICE'], rows)}${total}`;
}

interface Target {
  readonly kind: DiffKind;
  readonly name: string;
  /** `EgressIP web`, `bgprouting/prod`. */
  readonly title: string;
}

function targetOf(cluster: ClusterDiff, text: string): Target {
  const { kind, name } = parseObjectName(text);
  if (kind !== 'egressip' && !isResource(kind)) {
    const form = 'the NAME of an EgressIP, bgpcc/NAME or bgprouting/NAME';
    throw new Failure(exit.usage, `invalid object "${text}": use ${form}`);
  }
  if (kind !== 'egressip' && cluster.isBgpOff) throw bgpIsOff(exit.usage);
  const title = kind === 'egressip' ? `EgressIP ${name}` : `${kind}/${name}`;
  const names = cluster.names(kind);
  if (names.includes(name)) return { kind, name, title };
  const hint = didYouMean(name, names);
  throw new Failure(exit.usage, `there is no ${title}; see sluice status.${hint}`);
}
