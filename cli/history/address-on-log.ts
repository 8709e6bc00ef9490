/** Reads from the event log what it has about an address. */
import type { Read } from '../../adapters/nats/history-reader.ts';
import type { AddressPast } from '../../analysis/why.ts';
import { type Observation, observationOf } from '../../analysis/coverage.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { token } from '../../core/events/subject.ts';
import { bySequence, withRisingTimes } from '../shared/past-events.ts';
import { firstOf, type Readable } from '../shared/read.ts';
import { AddressEvents } from '../tail/address.ts';
import { beginningOf, BusyObjects } from './beginning.ts';
import { ownersOf } from './owners.ts';
import { everyEvent, retainedSince } from './retained.ts';

/** With the events about the address, of all components, each in the order of its stream. */
export interface AddressEvidence extends AddressPast {
  readonly events: readonly StoredEvent[];
}

export async function addressOnLog(
  log: Readable,
  address: string,
  signal: AbortSignal,
): Promise<AddressEvidence> {
  const retainedMs = await retainedSince(log, signal);
  // Each round trip through a forwarded port is slow, so independent reads run side by side.
  const [beginning, oldest, reads] = await Promise.all([
    beginningOf(log, signal),
    firstOf(log, 'watcher', signal),
    readOwnersAndNamespaces(log, address, retainedMs, signal),
  ]);
  const facts = withRisingTimes(reads.filter(({ stream }) => stream === 'watcher'));
  const busy = new BusyObjects(beginning);
  for (const fact of facts) busy.add(fact);
  const own = new AddressEvents([address]);
  return {
    observations: observationsOf(facts, oldest),
    covered: [{ fromMs: beginning.atMs, untilMs: Infinity, doubts: busy.doubts }],
    events: reads.filter((read) => own.passes(read)),
  };
}

async function readOwnersAndNamespaces(
  log: Readable,
  address: string,
  retainedMs: number,
  signal: AbortSignal,
): Promise<readonly Read[]> {
  const names = [...(await ownersOf(log, address, retainedMs, signal))];
  if (names.length === 0) return [];
  const readEach = async (filters: readonly string[]): Promise<readonly Read[]> => {
    const reads: Read[] = [];
    for (const filter of filters)
      for await (const read of everyEvent(log, filter, retainedMs, signal)) reads.push(read);
    return reads;
  };
  const parts = await Promise.all([
    readEach(names.map((name) => `egressip.${token(name)}`)),
    readEach(['namespacelabels.*', 'namespacelist.*']),
  ]);
  return parts.flat().sort(bySequence);
}

/** After the loss of its stream, the watcher has listed all objects again within this time. */
const MAX_LISTING_MS = 60_000;

/**
 * An object that went while the watcher's stream was lost has no fact about its end. Its name may
 * return much later.
 */
function observationsOf(facts: readonly Read[], oldest: Read | undefined): readonly Observation[] {
  if (oldest === undefined) {
    const lastMs = new Map(facts.map(({ subject, atMs }) => [subject, atMs]));
    return facts.map((fact) => observationOf(fact, lastMs.get(fact.subject) ?? fact.atMs));
  }
  const isInStream = ({ sequence }: Read): boolean => sequence >= oldest.sequence;
  const listed = facts.filter(
    (fact) => isInStream(fact) && fact.atMs < oldest.atMs + MAX_LISTING_MS,
  );
  const survivors = new Set(listed.map(({ subject }) => subject));
  return facts.map((fact) => {
    const isFollowed = isInStream(fact) || survivors.has(fact.subject);
    return observationOf(fact, isFollowed ? Infinity : oldest.atMs);
  });
}
