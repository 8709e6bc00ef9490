/** What the facts about claims cost their namespace, and which of them never wait. */
import { claimStatusOf } from '../../../core/events/claim-status.ts';
import { type Claim, claimOfKey, egressIPNameOf } from '../../../core/events/claims.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { same } from '../../../core/json.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { Budget, bytesOf, KIB, sizeOf } from './budget.ts';
import type { Change, ObjectCache } from './cache.ts';
import type { Keyed } from './claim-kinds.ts';

/** An edit pays for all that follows it, up to the release: those events repeat its selector. */
export const costOf = (claim: Claim): number =>
  16 * (sizeOf({ ...claim, status: undefined }) + KIB);
const DECISION_BYTES = 4 * KIB;

/** Sluice writes the status, and the key once. */
function isEcho(before: Claim, now: Claim): boolean {
  const getsKey = before.receipt?.hasKey !== true && now.receipt?.hasKey === true;
  const written = { status: undefined, ...(getsKey && { receipt: undefined }) };
  return same({ ...before, ...written }, { ...now, ...written });
}

export class ClaimBudget extends Budget {
  readonly #claims: ObjectCache<Keyed>;
  readonly #egressIPs: ReadonlyMap<string, unknown>;
  readonly #costs = new Map<string, number>();

  constructor(claims: ObjectCache<Keyed>, egressIPs: ReadonlyMap<string, unknown>) {
    super(512);
    this.#claims = claims;
    this.#egressIPs = egressIPs;
  }

  /** The claim as the log has it. */
  record(key: string, claim: Claim | undefined): void {
    const cost = claim === undefined ? 0 : costOf(claim);
    this.addStanding(claimOfKey(key).namespace, cost - (this.#costs.get(key) ?? 0));
    if (claim === undefined) this.#costs.delete(key);
    else this.#costs.set(key, cost);
  }

  /** One change can give all refused claims of a namespace another answer. Their statuses tell. */
  noteAnswer(object: KubeObject): void {
    const known = this.#claims.objects.get(this.#claims.kind.keyOf?.(object) ?? '')?.claim;
    if (known?.status === undefined || this.#isGranted(known)) return;
    if (!same(known.status, claimStatusOf(object['status'])))
      this.spend(known.namespace, DECISION_BYTES);
  }

  #isGranted(claim: Claim): boolean {
    return (claim.status?.addresses.length ?? 0) > 0 || this.#egressIPs.has(egressIPNameOf(claim));
  }

  /** Without these facts, an address would be released, or serve the wrong namespace. */
  #isFree(before: Claim | undefined, now: Claim | undefined, isListed: boolean): boolean {
    if (now === undefined) return before !== undefined;
    if (!this.#isGranted(now)) return false;
    if (before === undefined || (!isListed && before.uid !== now.uid)) return !isListed;
    return before.namespaceUid !== now.namespaceUid || isEcho(before, now);
  }

  change(key: string, reported: Fact | undefined, isListed: boolean): Change | undefined {
    const claims = this.#claims;
    const { namespace } = claimOfKey(key);
    const before = claims.kind.fromFact(reported)?.claim;
    const now = claims.recalled(key, reported)?.claim;
    // A tenant can cause the fact "changed back".
    const isFree = !same(before, now) && this.#isFree(before, now, isListed);
    const passes = isFree || this.isOpen(namespace);
    const waits = !passes && claims.hasNews(key, reported);
    this.setWaiting(namespace, key, waits);
    if (waits) return before && now && this.#withdrawal(key, before, now);
    const change = claims.change(key, reported);
    if (change === undefined || !passes) return undefined;
    const isEdit = now !== undefined && (before === undefined || !isEcho(before, now));
    if (!isFree) this.spend(namespace, isEdit ? costOf(now) : bytesOf(change));
    this.record(key, now);
    return change;
  }

  /** A claim must not get an address by a label that its namespace has lost. */
  #withdrawal(key: string, before: Claim, now: Claim): Change | undefined {
    const isCurrent = before.uid === now.uid && same(before.namespaceLabels, now.namespaceLabels);
    if (isCurrent || this.#isGranted(now)) return undefined;
    this.record(key, undefined);
    const summary = 'is set aside: its namespace has used up its budget on the log';
    return { event: this.#claims.kind.toDeletion(key, before.uid), summary };
  }
}
