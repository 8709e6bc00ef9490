/** Whether Node's heap has room. A full heap would abort the process without a message. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The part of the heap's limit that holds only new objects. */
const YOUNG_BYTES: number = 192 * 2 ** 20;

/** `needed` gives the further bytes for those that are in use. */
export function hasRoomFor(needed: (usedBytes: number) => number): boolean {
  const fits = (): boolean => {
    const { heap_size_limit: limit, used_heap_size: used } = getHeapStatistics();
    return used + needed(used) <= Math.max(limit - YOUNG_BYTES, limit / 4);
  };
  if (fits()) return true;
  // Garbage counts as used, and must not decide whether a file is refused.
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return fits();
}
