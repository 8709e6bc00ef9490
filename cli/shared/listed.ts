/** A part of the cluster must not pass for all of it: a script would empty its firewall. */
import { isListed, NOT_LISTED } from '../../analysis/account.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import { exit, Failure } from './failure.ts';

export const notListed = (): Failure =>
  new Failure(exit.unavailable, `${NOT_LISTED}. See: sluice status`);

/** Throws Failure 69, as directly after a lost log. */
export function requireListed(snapshot: Snapshot): void {
  if (!isListed(snapshot)) throw notListed();
}
