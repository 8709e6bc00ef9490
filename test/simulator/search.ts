/** What a search of a given length tries, and in which order. */
import { draw } from './draw.ts';
import { announceSearch, minutesToSearch } from './settings.ts';
import type { Subject } from './subjects.ts';

/** The tests and the documented commands use the seeds at the beginning of each range. */
export const KNOWN_SEEDS: number = 10_000;

/** Each subject counts up from a random seed, and ends with its range. */
export function* seedsByTurns(search: number, subjects: readonly Subject[]): Generator<number> {
  let open = subjects.map(({ name, first, end }) => ({
    next: draw(search, name).between(first + KNOWN_SEEDS, end - KNOWN_SEEDS),
    end,
  }));
  while (open.length > 0) {
    for (const range of open) yield range.next++;
    open = open.filter(({ next, end }) => next < end);
  }
}

/** Yields no further item when the time is over. */
export function* within<T>(
  minutes: number,
  items: Iterable<T>,
  nowMs: () => number = () => performance.now(),
): Generator<T> {
  const endMs = nowMs() + minutes * 60_000;
  for (const item of items) {
    yield item;
    if (nowMs() >= endMs) return;
  }
}

/** Returns all items, or with MINUTES= a random part of that length. */
export function partOf<T>(items: readonly T[]): IterableIterator<T> {
  const minutes = minutesToSearch();
  if (minutes === undefined) return items.values();
  const { next } = draw(announceSearch(minutes));
  const ranked = items.map((item) => ({ item, rank: next() }));
  const shuffled = ranked.toSorted((a, b) => a.rank - b.rank).map(({ item }) => item);
  return within(minutes, shuffled);
}
