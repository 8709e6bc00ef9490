/**
 * Reports the nodes whose own lists of egress IPs differ from the statuses for too long. The lists
 * change with each move, so they stay here, and only lasting differences reach the log (ADR 72).
 */
import { canonicalAddress } from '../../../core/address.ts';
import type { EgressIP, Fact, Node } from '../../../core/events/fact.ts';
import {
  isDoubtful,
  isSurplus,
  type Mismatch,
  MISMATCH_MS,
  type MismatchObserved,
  type MismatchReason,
  mismatchVerbs,
} from '../../../core/events/mismatch.ts';
import { property, same } from '../../../core/json.ts';
import { NODES } from '../../../core/kinds.ts';
import { BRIDGE_EGRESS_IPS, markOf, SECONDARY_EGRESS_IPS } from '../../../core/annotations.ts';
import { egressIPLists, egressIPListTexts } from '../../../core/node-annotations.ts';
import type { KubeObject, WatchEvent } from '../../../core/ports.ts';
import { count, list } from '../../../core/sentences.ts';
import type { Change } from '../objects/cache.ts';
import { type Assigned, compare } from './compare.ts';
import { Doubts } from './doubts.ts';
import { LastUsers } from './last-users.ts';

/** Changes within this time cost one comparison. */
const GATHER_MS = 1_000;
/** A node gets at most one fact in this time. */
const PAUSE_MS = 10_000;
/** So that no fact about a dead node waits behind these. */
const NODES_PER_SLICE = 50;
const SLICE_PAUSE_MS = 20;
const MOST_REPORTED = 1_000;

/** A node that has at least one list. */
interface Witness {
  texts: ReturnType<typeof egressIPListTexts>;
  readonly bootID: unknown;
  readonly doubts: Doubts;
  /** By address: how it differs, and since when. */
  differences: ReadonlyMap<string, { readonly reason: MismatchReason; readonly sinceMs: number }>;
}

/** `isHung` = only its host answers. */
export type Living = Node & { readonly isHung: boolean };

/** The node, unless it is gone or dead: a dead node cannot correct its lists. */
type LivingNode = (name: string) => Living | undefined;

export class Mismatches {
  readonly #witnesses = new Map<string, Witness>();
  /** By node and EgressIP. */
  readonly #assigned = new Map<string, Map<string, readonly Assigned[]>>();
  /** By EgressIP: the nodes in its status, and its addresses. */
  readonly #egressIPs = new Map<string, Pick<EgressIP, 'items' | 'addresses'>>();
  readonly #lastUsers: LastUsers = new LastUsers();
  readonly #reported = new Map<string, MismatchObserved>();
  readonly #reportedMs = new Map<string, number>();
  readonly #changed = new Set<string>();
  /** By node: when to compare it. */
  readonly #dueMs = new Map<string, number>();
  #lastMs = 0;
  /** When `next` has work again; Infinity = after a change. */
  wakeAtMs: number = Infinity;

  /** False = the fact is about something else. */
  record(fact: Fact): boolean {
    if (fact.kind === 'MismatchObserved') this.#reported.set(fact.name, fact);
    else if (fact.kind === 'MismatchForgotten') this.#reported.delete(fact.name);
    else return false;
    this.#changed.add(fact.name);
    return true;
  }

  /** The addresses of all reported mismatches, including those that the facts leave out. */
  count(reason: MismatchReason): number {
    let sum = 0;
    for (const { mismatches, more } of this.#reported.values()) {
      sum += mismatches.filter((one) => one.reason === reason).length;
      if (mismatches.at(-1)?.reason === reason) sum += more;
    }
    return sum;
  }

  observe(event: WatchEvent): void {
    if (event.collection !== NODES) return;
    if (event.kind === 'Upserted') this.#observeLists(event.object);
    if (event.kind === 'Replaced') for (const node of event.objects) this.#observeLists(node);
  }

  #observeLists({ metadata, status }: KubeObject): void {
    const texts = egressIPListTexts(property(metadata, 'annotations'));
    const known = this.#witnesses.get(metadata.name);
    const bootID = property(status, 'nodeInfo', 'bootID');
    const isSame = same(known?.texts ?? {}, texts);
    if (isSame && (known === undefined || known.bootID === bootID)) return;
    const { doubts = new Doubts(), differences = new Map() } = known ?? {};
    if (known !== undefined) {
      doubts.hasBooted ||= known.bootID !== bootID;
      doubts.isRewritten ||= known.texts[BRIDGE_EGRESS_IPS] !== texts[BRIDGE_EGRESS_IPS];
      // The next comparison may come too late to see that the node has taken them up.
      for (const address of addedToSecondary(known.texts, texts)) this.#lastUsers.forget(address);
    }
    this.#witnesses.set(metadata.name, { differences, doubts, texts, bootID });
    this.#changed.add(metadata.name);
  }

  /** The node or its probes may have changed. */
  observeNode(name: string, exists: boolean): void {
    if (!exists) this.#witnesses.delete(name);
    if (!exists) this.#lastUsers.update(name, [], this.#lastMs);
    if (this.#witnesses.has(name) || this.#reported.has(name)) this.#changed.add(name);
    else this.#reportedMs.delete(name);
  }

  /** Undefined = it does not exist. */
  observeEgressIP(name: string, now: EgressIP | undefined): void {
    const before = this.#egressIPs.get(name);
    for (const { node } of before?.items ?? []) this.#assign(node, name, []);
    if (!same(before?.addresses, now?.addresses))
      for (const address of before?.addresses ?? [])
        this.#lastUsers.forget(canonicalAddress(address));
    if (now === undefined) return void this.#egressIPs.delete(name);
    this.#egressIPs.set(name, now);
    const isMarked = markOf(now) !== undefined;
    for (const [node, items] of Map.groupBy(now.items, (item) => item.node)) {
      const entries = items.map((one) => ({ address: canonicalAddress(one.egressIP), isMarked }));
      this.#assign(node, name, entries);
    }
  }

  #assign(node: string, egressIP: string, entries: readonly Assigned[]): void {
    const own = this.#assigned.get(node) ?? new Map<string, readonly Assigned[]>();
    if (entries.length > 0) own.set(egressIP, entries);
    else own.delete(egressIP);
    if (own.size > 0) this.#assigned.set(node, own);
    else this.#assigned.delete(node);
    if (this.#witnesses.has(node)) this.#changed.add(node);
  }

  /** The facts of the next slice. Call it only when all nodes and EgressIPs are observed. */
  next(nowMs: number, living: LivingNode): readonly Change[] {
    // The clock was put back.
    if (nowMs < this.#lastMs) this.#restart();
    this.#lastMs = nowMs;
    for (const name of this.#changed) this.#plan(name, nowMs + GATHER_MS);
    this.#changed.clear();
    if (nowMs < this.wakeAtMs) return [];
    const due = [...this.#dueMs].filter(([, atMs]) => atMs <= nowMs).slice(0, NODES_PER_SLICE);
    const changes = due.flatMap(([name]) => this.#change(name, living(name), nowMs) ?? []);
    const firstMs = this.#dueMs.values().reduce((a, b) => Math.min(a, b), Infinity);
    this.wakeAtMs = Math.max(firstMs, nowMs + SLICE_PAUSE_MS);
    return changes;
  }

  #restart(): void {
    this.#reportedMs.clear();
    for (const witness of this.#witnesses.values()) witness.differences = new Map();
    for (const name of this.#dueMs.keys()) this.#changed.add(name);
  }

  #plan(name: string, atMs: number): void {
    if (atMs < (this.#dueMs.get(name) ?? Infinity)) this.#dueMs.set(name, atMs);
    this.wakeAtMs = Math.min(this.wakeAtMs, atMs);
  }

  #change(name: string, node: Living | undefined, nowMs: number): Change | undefined {
    this.#dueMs.delete(name);
    const all = this.#lasting(name, node, nowMs);
    const mismatches = all.slice(0, MOST_REPORTED);
    const more = all.length - mismatches.length;
    const fact: MismatchObserved | undefined =
      node && all.length > 0
        ? { kind: 'MismatchObserved', name, uid: node.uid, mismatches, more }
        : undefined;
    if (same(fact, this.#reported.get(name))) return undefined;
    const allowedMs = (this.#reportedMs.get(name) ?? -Infinity) + PAUSE_MS;
    if (nowMs < allowedMs) {
      this.#plan(name, allowedMs);
      return undefined;
    }
    this.#reportedMs.set(name, nowMs);
    const event = fact ?? ({ kind: 'MismatchForgotten', name } as const);
    this.record(event);
    const end = node ? 'the warning no longer applies' : 'is down or gone: its lists say nothing';
    return { event, summary: fact === undefined ? end : describe(fact) };
  }

  /** The differences that have lasted long enough. It plans the next comparison for the others. */
  #lasting(name: string, node: Living | undefined, nowMs: number): readonly Mismatch[] {
    const witness = this.#witnesses.get(name);
    if (witness === undefined) return [];
    const fact = this.#reported.get(name);
    const own = fact?.uid === node?.uid ? fact : undefined;
    const reported = new Map(own?.mismatches.map(({ address, reason }) => [address, reason]));
    if (node === undefined) this.#lastUsers.update(name, [], nowMs);
    const found = node === undefined ? [] : this.#compare(node, witness, reported, nowMs);
    const differences = [...found].map(([address, now]) => {
      const isAlike = (other: MismatchReason | undefined): other is MismatchReason =>
        other !== undefined && isSurplus(other) === isSurplus(now);
      const [known, reason] = [witness.differences.get(address), reported.get(address)];
      if (known !== undefined && isAlike(known.reason)) return [address, known] as const;
      // After a restart, the log shows that it has lasted.
      if (isAlike(reason))
        return [
          address,
          { reason: isDoubtful(reason) ? now : reason, sinceMs: -Infinity },
        ] as const;
      const isOmitted = witness.differences.size === 0 && (own?.more ?? 0) > 0;
      const sinceMs = isOmitted ? -Infinity : nowMs;
      return [address, { reason: this.#reasonOf(now, address, name, nowMs), sinceMs }] as const;
    });
    witness.differences = new Map(differences);
    const isHung = node?.isHung === true;
    const lasting: Mismatch[] = [];
    for (const [address, { reason, sinceMs }] of differences)
      if (nowMs - sinceMs >= MISMATCH_MS)
        lasting.push({ reason: witness.doubts.reasonFor(address, reason, isHung), address });
      else this.#plan(name, sinceMs + MISMATCH_MS);
    const rank = ({ reason }: Mismatch): number => Number(isDoubtful(reason));
    return lasting.sort((a, b) => rank(a) - rank(b) || (a.address < b.address ? -1 : 1));
  }

  #compare(
    node: Node,
    { texts, doubts }: Witness,
    reported: ReadonlyMap<string, MismatchReason>,
    nowMs: number,
  ): ReadonlyMap<string, MismatchReason> {
    const lists = egressIPLists(texts);
    const assigned = [...(this.#assigned.get(node.name)?.values() ?? [])];
    const found = compare(node, lists, assigned);
    doubts.update(found, lists.secondary ?? [], reported, nowMs);
    const used = (lists.secondary ?? []).filter((address) => !found.has(address));
    this.#lastUsers.update(node.name, used, nowMs);
    return found;
  }

  /** An address that was in use until it moved here is still needed. */
  #reasonOf(reason: MismatchReason, address: string, node: string, nowMs: number): MismatchReason {
    const isNeeded = reason === 'NotInUse' && this.#lastUsers.hasJustMoved(address, node, nowMs);
    return isNeeded ? 'NotTakenUp' : reason;
  }
}

function addedToSecondary(before: Witness['texts'], now: Witness['texts']): readonly string[] {
  if (before[SECONDARY_EGRESS_IPS] === now[SECONDARY_EGRESS_IPS]) return [];
  const known = new Set(egressIPLists(before).secondary);
  return (egressIPLists(now).secondary ?? []).filter((address) => !known.has(address));
}

function describe({ mismatches, more }: MismatchObserved): string {
  const parts = [...Map.groupBy(mismatches, ({ reason }) => reason)].map(
    ([reason, some]) => `${mismatchVerbs[reason]} ${list(some.map(({ address }) => address))}`,
  );
  const others = more === 0 ? [] : [`differs in ${count(more, 'more address', 'more addresses')}`];
  return [...parts, ...others].join('; ');
}
