/**
 * Before OVN-Kubernetes 1.3, the list of the bridge keeps entries through a reboot, and quick
 * updates overwrite each other. No Node shows its release, so its history must tell (ADR 72).
 */
import { isDoubtful, type MismatchReason } from '../../../core/events/mismatch.ts';

type ByAddress = ReadonlyMap<string, MismatchReason>;

/** An update may be lost because of one that came this long before it. */
const OVERWRITE_MS = 2_000;

/** The differences of one node that may be faults of its list alone. */
export class Doubts {
  /** Since the last `update`. */
  isRewritten: boolean = false;
  hasBooted: boolean = false;
  #isFirst = true;
  #rewrittenMs = -Infinity;
  /** By address: whether the doubt remains when the agent hangs. */
  #doubts = new Map<string, boolean>();

  update(found: ByAddress, secondary: readonly string[], reported: ByAddress, nowMs: number): void {
    if (this.isRewritten) this.#rewrittenMs = nowMs;
    const isAlarmed = reported.values().some((one) => one === 'StillHeld' || one === 'NotTakenUp');
    const isExplained =
      (this.#isFirst && !isAlarmed) || Math.abs(nowMs - this.#rewrittenMs) <= OVERWRITE_MS;
    const [before, reliable] = [this.#doubts, new Set(secondary)];
    this.#doubts = new Map();
    for (const [address, reason] of found) {
      const isGone = this.hasBooted && reason === 'StillHeld';
      const isKnown = (this.#isFirst || before.has(address)) && isDoubtful(reported.get(address));
      const isOfBridge = reason !== 'NotInUse' && !reliable.has(address);
      if (isGone || isKnown || before.get(address) === true) this.#doubts.set(address, true);
      else if (isOfBridge && (isExplained || before.has(address))) this.#doubts.set(address, false);
    }
    this.#isFirst = this.isRewritten = this.hasBooted = false;
  }

  reasonFor(address: string, reason: MismatchReason, isHung: boolean): MismatchReason {
    const remains = this.#doubts.get(address);
    if (remains === undefined || (isHung && !remains)) return reason;
    return reason === 'StillHeld' ? 'StaleEntry' : 'MissingEntry';
  }
}
