/** Which EgressIPs may have listed an address. Mostly their last facts tell (ADR 73). */
import { isAddress } from '../../analysis/why.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { Former } from '../../core/events/fact.ts';
import { token, topicOf } from '../../core/events/subject.ts';
import { firstOf, type Readable, readLatest, readToEnd } from '../shared/read.ts';
import { SKEW_MS } from '../shared/time.ts';
import { mentions } from '../tail/address.ts';
import { everyEvent } from './retained.ts';

/** For more EgressIPs than this, the past of all is read at once. */
const MOST_SUBJECTS = 20;

const formerOf = ({ event }: StoredEvent): Former | undefined =>
  event.kind === 'EgressIPObserved' || event.kind === 'EgressIPDeleted' ? event.former : undefined;

/** The fact does not tell which addresses there were before this time; 0 = it tells all. */
const unknownUntil = (stored: StoredEvent): number => formerOf(stored)?.sinceMs ?? stored.atMs + 1;

/** `address` is canonical. */
export async function ownersOf(
  log: Readable,
  address: string,
  retainedMs: number,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const names = new Set<string>();
  const check = (stored: StoredEvent): void => {
    const had = formerOf(stored)?.addresses.some((text) => isAddress(text, address)) === true;
    if (had || mentions(stored.event, address)) names.add(topicOf(stored.event).name);
  };
  const latest = await readLatest(log, ['watcher'], signal, 'egressip.*');
  latest.forEach(check);
  for (const filter of filtersFor(latest, retainedMs))
    for await (const stored of everyEvent(log, filter, retainedMs, signal, ['watcher']))
      check(stored);
  // The history outlasts a lost stream, whose successor knows nothing of the time before.
  const beginMs = (await firstOf(log, 'watcher', signal))?.atMs ?? Infinity;
  if (retainedMs >= beginMs) return names;
  const past = { streams: ['history'], writer: 'watcher', filter: 'egressip.*' } as const;
  for await (const stored of readToEnd(log, { ...past, from: 'all' }, signal)) {
    if (stored.atMs > beginMs) break;
    check(stored);
  }
  return names;
}

/** The subjects whose past has to be read. Beyond what the log retains, that is done for a few. */
function filtersFor(latest: readonly StoredEvent[], retainedMs: number): readonly string[] {
  const unknown = latest.filter((stored) => unknownUntil(stored) > 0);
  const isAll = unknown.length <= MOST_SUBJECTS || retainedMs === Infinity;
  const needed = unknown.filter((one) => isAll || unknownUntil(one) + SKEW_MS >= retainedMs);
  if (needed.length > MOST_SUBJECTS) return ['egressip.*'];
  return needed.map(({ event }) => `egressip.${token(topicOf(event).name)}`);
}
