/** What the facts about claims cost their namespace, and which of them never wait. */
import { type Claim, claimOfKey, egressIPNameOf } from '../../../core/events/claims.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { same } from '../../../core/json.ts';
import { Budget, KIB, sizeOf } from './budget.ts';
import type { Change, ObjectCache } from './cache.ts';
import type { Keyed } from './claim-kinds.ts';

/** A new answer is a fact, a decision, an outcome and the echo of the status. */
const answerCost = (claim: Claim): number => 4 * (sizeOf({ ...claim, status: undefined }) + KIB);

/** An edit pays for all that follows it, up to the release: those events repeat its selector. */
export const costOf = (claim: Claim): number => 4 * answerCost(claim);

/** What has changed a claim: a write of Sluice, the labels of its namespace, or an edit. */
function kindOfChange(before: Claim | undefined, now: Claim): 'echo' | 'labels' | 'edit' {
  if (before === undefined) return 'edit';
  // Sluice writes the status, and the key once.
  const getsKey = before.receipt?.hasKey !== true && now.receipt?.hasKey === true;
  const others = { status: undefined, namespaceLabels: {}, ...(getsKey && { receipt: undefined }) };
  if (!same({ ...before, ...others }, { ...now, ...others })) return 'edit';
  return same(before.namespaceLabels, now.namespaceLabels) ? 'echo' : 'labels';
}

export class ClaimBudget {
  /** Pays for what tenants do to their claims. */
  readonly edits: Budget = new Budget(512);
  /** Pays for relabelled namespaces, so that these delay no claim. */
  readonly labels: Budget = new Budget(512);
  readonly #claims: ObjectCache<Keyed>;
  readonly #egressIPs: ReadonlyMap<string, unknown>;
  readonly #costs = new Map<string, number>();

  constructor(claims: ObjectCache<Keyed>, egressIPs: ReadonlyMap<string, unknown>) {
    this.#claims = claims;
    this.#egressIPs = egressIPs;
  }

  /** The claim as the log has it. */
  record(key: string, claim: Claim | undefined): void {
    const cost = claim === undefined ? 0 : costOf(claim);
    this.edits.addStanding(claimOfKey(key).namespace, cost - (this.#costs.get(key) ?? 0));
    if (claim === undefined) this.#costs.delete(key);
    else this.#costs.set(key, cost);
  }

  change(key: string, reported: Fact | undefined, isListed: boolean): Change | undefined {
    const claims = this.#claims;
    const { namespace } = claimOfKey(key);
    const before = claims.kind.fromFact(reported)?.claim;
    const now = claims.recalled(key, reported)?.claim;
    for (const budget of [this.edits, this.labels]) budget.setWaiting(namespace, key, false);
    if (this.#neverWaits(before, now, isListed)) return this.#report(key, reported, now);
    const kind = now === undefined ? 'echo' : kindOfChange(before, now);
    // A claim without addresses may be waiting for that label, so it can also pay as for an edit.
    const isRelabelled =
      kind === 'labels' && (this.#isGranted(now) || this.labels.isOpen(namespace));
    const budget = isRelabelled ? this.labels : this.edits;
    // Other tenants must not cost a recreated claim its EgressIP.
    const takesOver = before?.uid !== now?.uid && this.#isGranted(now);
    if (takesOver ? budget.isOwnOpen(namespace) : budget.isOpen(namespace)) {
      const change = this.#report(key, reported, now);
      const cost = now === undefined ? KIB : (kind === 'edit' ? costOf : answerCost)(now);
      if (change !== undefined) budget.spend(namespace, cost);
      return change;
    }
    // A claim that came and went, or was changed back, is dropped.
    if (!claims.hasNews(key, reported)) return void claims.change(key, reported);
    budget.setWaiting(namespace, key, true);
    return before && now && this.#withdrawal(key, before, now);
  }

  #report(key: string, reported: Fact | undefined, now: Claim | undefined): Change | undefined {
    this.record(key, now);
    return this.#claims.change(key, reported);
  }

  #isGranted(claim: Claim | undefined): boolean {
    if (claim === undefined) return false;
    return (claim.status?.addresses.length ?? 0) > 0 || this.#egressIPs.has(egressIPNameOf(claim));
  }

  /** Without these facts, an address would be released, or serve the wrong namespace. */
  #neverWaits(before: Claim | undefined, now: Claim | undefined, isListed: boolean): boolean {
    if (now === undefined) return before !== undefined;
    if (!this.#isGranted(now) || same(before, now)) return false;
    if (before === undefined || (!isListed && before.uid !== now.uid)) return !isListed;
    return before.namespaceUid !== now.namespaceUid || kindOfChange(before, now) === 'echo';
  }

  /**
   * A replaced claim is gone, and none must get an address by a label that its namespace has lost.
   */
  #withdrawal(key: string, before: Claim, now: Claim): Change | undefined {
    const isHarmless = this.#isGranted(now) || same(before.namespaceLabels, now.namespaceLabels);
    if (before.uid === now.uid && isHarmless) return undefined;
    this.record(key, undefined);
    const summary = 'is set aside: its namespace has used up its budget on the log';
    return { event: this.#claims.kind.toDeletion(key, before.uid), summary };
  }
}
