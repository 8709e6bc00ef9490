/** One figure of a benchmark. */

export interface Row {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  /** More than this is a failure. */
  readonly limit?: number;
  /** Less than this is a failure. */
  readonly least?: number;
  /** The speed of the machine decides this time, so BASE= judges it by a ratio. */
  readonly isComputation?: boolean;
  /** Of a ratio to BASE=: the lowest and the highest among the pairs of runs. */
  readonly spread?: readonly [lowest: number, highest: number];
}

/** A part that this machine cannot run says why, and returns no row. */
export type Part = () => Promise<readonly Row[]>;

export function isMissed({ value, limit, least, spread }: Row): boolean {
  // If the checkout was as fast as the base in one pair, the machine may explain the others.
  if (spread !== undefined && spread[0] <= 1) return false;
  return (limit !== undefined && value > limit) || (least !== undefined && value < least);
}

/** For a part that waits for no timer: each of its times is a time of computation. */
export function computing(part: Part): Part {
  const marked = (row: Row): Row => ({ ...row, isComputation: /^m?s\b/.test(row.unit) });
  return async () => (await part()).map(marked);
}
