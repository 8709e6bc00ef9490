/** Where the egress IPs that a node lists differ from the statuses. It moves no address. */

/**
 * `NotInUse` replaces `NotTakenUp` where nothing shows that a pod needs the address: on a secondary
 * host network, a node configures it only for a pod.
 */
export const mismatchReasons = ['NotTakenUp', 'NotInUse', 'StillHeld'] as const;
/** They replace `NotTakenUp` and `StillHeld` where the list itself may be wrong. */
type DoubtfulReason = 'MissingEntry' | 'StaleEntry';
export type MismatchReason = (typeof mismatchReasons)[number] | DoubtfulReason;

export const isDoubtful = (reason: string | undefined): boolean =>
  reason === 'MissingEntry' || reason === 'StaleEntry';

/** The node lists the address, and no status assigns it there. */
export const isSurplus = (reason: MismatchReason): boolean =>
  reason === 'StillHeld' || reason === 'StaleEntry';

export const isMismatch = (reason: string): boolean => Object.hasOwn(mismatchVerbs, reason);

export interface Mismatch {
  readonly reason: MismatchReason;
  /** Canonical. */
  readonly address: string;
}

export interface MismatchObserved {
  readonly kind: 'MismatchObserved';
  /** Of the node. */
  readonly name: string;
  readonly uid: string;
  /** The first ones. Each has lasted for `MISMATCH_MS`. */
  readonly mismatches: readonly Mismatch[];
  /** How many are left out. */
  readonly more: number;
}

export type MismatchFact =
  | MismatchObserved
  /** The node's lists agree with the statuses, or nothing is known about them. */
  | { readonly kind: 'MismatchForgotten'; readonly name: string };

/** A node has this long to follow a status. */
export const MISMATCH_MS: number = 30_000;

/** Between the name of the node and the addresses. */
export const mismatchVerbs: Readonly<Record<MismatchReason, string>> = {
  NotTakenUp: 'has not taken up',
  NotInUse: 'does not use',
  StillHeld: 'still holds',
  MissingEntry: 'does not list',
  StaleEntry: 'still lists',
};
