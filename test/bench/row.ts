/** One figure of a benchmark. */

export interface Row {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  /** More than this is a failure. */
  readonly limit?: number;
  /** Less than this is a failure. */
  readonly least?: number;
}

/** A part that this machine cannot run says why, and returns no row. */
export type Part = () => Promise<readonly Row[]>;

export function isMissed({ value, limit, least }: Row): boolean {
  return (limit !== undefined && value > limit) || (least !== undefined && value < least);
}
