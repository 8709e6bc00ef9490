/** `sluice history ADDRESS`: which EgressIP had it when, on which node, for which namespaces. */
import {
  NamespaceHistory,
  namespacesText,
  type Period,
  periodsOf,
  type Selected,
  selectedOf,
  selectedText,
} from '../../analysis/why.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { token } from '../../core/events/subject.ts';
import { NONE, printable } from '../../core/sentences.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Readable } from '../shared/read.ts';
import { table } from '../shared/table.ts';
import { AddressEvents } from '../tail/address.ts';
import { ownersOf } from './owners.ts';
import { beforeRetained, everyEvent, retainedSince } from './retained.ts';

/** A period with what its EgressIP selected; undefined = that is not known. */
type Owner = Period & { readonly selects: Selected | undefined };

export interface AddressHistory {
  readonly address: string;
  readonly retainedMs: number;
  /** Oldest first. */
  readonly owners: readonly Owner[];
  readonly events: readonly StoredEvent[];
}

/** With `atMs`, only the periods and namespaces of that time. Without any, throws Failure 1. */
export async function addressHistoryOf(
  log: Readable,
  address: string,
  atMs: number | undefined,
  signal: AbortSignal,
): Promise<AddressHistory> {
  const retainedMs = await retainedSince(log, signal);
  const read = (filter: string): AsyncIterable<StoredEvent> =>
    everyEvent(log, filter, retainedMs, signal);
  const names = await ownersOf(log, address, retainedMs, signal);
  const events: StoredEvent[] = [];
  for (const name of names)
    for await (const stored of read(`egressip.${token(name)}`)) events.push(stored);
  const all = periodsOf(address, events).toSorted((a, b) => a.fromMs - b.fromMs);
  const periods = all.filter(
    ({ fromMs, untilMs }) => atMs === undefined || (fromMs <= atMs && atMs < untilMs),
  );
  if (periods.length === 0) throw noOwner(address, all, atMs, retainedMs);
  const namespaces = new NamespaceHistory();
  for (const filter of ['namespacelabels.*', 'namespacelist.*'])
    for await (const stored of read(filter)) namespaces.add(stored);
  const owners = periods.map((period) => {
    const span = atMs === undefined ? period : { fromMs: atMs, untilMs: atMs + 1 };
    const selects = selectedOf(period.egressIP, namespaces.selectedBy(period.egressIP, span));
    return { ...period, selects };
  });
  const own = new AddressEvents([address]);
  return { address, retainedMs, owners, events: events.filter((stored) => own.passes(stored)) };
}

const timeOf = (ms: number): string => new Date(ms).toISOString();
/** `2026-11-29 10:14:20`: people compare it with the times of another log. */
const dateOf = (ms: number): string => timeOf(ms).slice(0, 19).replace('T', ' ');

function noOwner(
  address: string,
  all: readonly Period[],
  atMs: number | undefined,
  retainedMs: number,
): Failure {
  const since = retainedMs === Infinity ? '' : ` since ${timeOf(retainedMs)}`;
  if (atMs === undefined)
    return new Failure(exit.notFine, `no EgressIP on the log has listed ${address}${since}`);
  const before = beforeRetained(atMs, retainedMs);
  const problem =
    before === ''
      ? `no EgressIP listed ${address} at ${timeOf(atMs)}.`
      : `the owner of ${address} is not known. ${before}`;
  const other = all.length === 0 ? '' : ` For other times: sluice history ${address}`;
  return new Failure(exit.notFine, `${problem}${other}`);
}

export function ownersTable(owners: readonly Owner[]): string {
  const rows = owners.map(({ fromMs, untilMs, egressIP, deletedMs, node, selects }) => [
    dateOf(fromMs),
    untilMs === Infinity ? 'now' : dateOf(untilMs),
    deletedMs === undefined ? egressIP.name : `${egressIP.name} (deleted)`,
    node || NONE,
    node === '' ? NONE : selects?.namespaces ? namespacesText(selects.namespaces) : 'unknown',
  ]);
  return table(['FROM', 'UNTIL', 'EGRESSIP', 'NODE', 'SERVED'], rows);
}

export function textAt({ address, owners }: AddressHistory, atMs: number): string {
  const sentences = owners
    .toSorted((a, b) => Number(a.node === '') - Number(b.node === ''))
    .flatMap((owner) => sentencesOf(address, owner, atMs));
  return sentences.map((sentence) => `${printable(sentence)}\n`).join('');
}

function sentencesOf(address: string, owner: Owner, atMs: number): readonly string[] {
  const { egressIP, node, fromMs, untilMs, deletedMs, selects } = owner;
  const who = `EgressIP ${egressIP.name}`;
  const span = `from ${dateOf(fromMs)} until ${untilMs === Infinity ? 'now' : dateOf(untilMs)}`;
  const deleted = deletedMs === undefined ? [] : [`${who} was deleted at ${dateOf(deletedMs)}.`];
  if (node === '')
    return [`At ${timeOf(atMs)}, ${who} listed ${address} without a node (${span}).`, ...deleted];
  return [
    `At ${timeOf(atMs)}, ${address} belonged to ${who}, on ${node} (${span}).`,
    selects
      ? `It served ${selectedText(selects)}.`
      : 'The log does not have its selectors of then.',
    ...deleted,
  ];
}

export const addressRecord = ({ address, retainedMs, owners }: AddressHistory): object => ({
  address,
  ...(retainedMs !== Infinity && { retainedSince: timeOf(retainedMs) }),
  owners: owners.map(({ egressIP, node, fromMs, untilMs, deletedMs, selects }) => ({
    egressIP: egressIP.name,
    uid: egressIP.uid,
    node,
    from: timeOf(fromMs),
    ...(untilMs !== Infinity && { until: timeOf(untilMs) }),
    ...(deletedMs !== undefined && { deleted: timeOf(deletedMs) }),
    ...selects,
  })),
});
