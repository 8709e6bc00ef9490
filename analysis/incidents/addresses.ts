/** Follows each address that leaves its node, until the status has it on one again. */
import type { Transition } from '../../core/events/decision.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { EgressIP } from '../../core/events/fact.ts';
import {
  type Decided,
  decidedNodes,
  Departures,
  isOnlyAdvice,
  isUnassigned,
  statusNodes,
} from './harm.ts';
import { factsBehind, lastFactRead } from './order.ts';
import { MAX_WRITE_DELAY_MS, type Move, type Trigger, type Triggers } from './triggers.ts';

export interface HitAddress {
  readonly trigger: Trigger;
  readonly egressIP: string;
  readonly address: string;
  readonly from: string;
  /** Its node in the status at the end, or ''. It may be the one that it has left. */
  readonly to: string;
  /**
   * `Moved`: another node took it over. `Restored`: it has a node again, after a time without one.
   * `Removed`: it left the spec before it had a node again.
   */
  readonly state: 'Waiting' | 'NoNode' | 'Moved' | 'Restored' | 'Removed';
  /** When Sluice decided that it leaves, or saw it leave. */
  readonly leftMs: number;
  /** Undefined = it still waits, or has no node. */
  readonly endMs?: number;
}

type OpenHit = Pick<HitAddress, 'trigger' | 'from' | 'leftMs' | 'state'>;

interface Departure extends Pick<HitAddress, 'trigger' | 'from' | 'leftMs'> {
  /** No node could host it for some time. */
  wasRefused: boolean;
  /** Without this, it may only have been removed from the spec. */
  isRequested: boolean;
}

/** The node of an address, or ''. */
interface Place {
  readonly node: string;
  readonly sinceMs: number;
}

interface Tracked {
  readonly egressIP: string;
  readonly address: string;
  underWay?: Departure | undefined;
  /** It leaves a node that the status has not shown yet, and counts only if that still happens. */
  early?: Departure | undefined;
  decided?: Place;
  inStatus?: Place;
  /** The sequence of the fact that first showed it there. */
  statusSequence?: number;
  /** Its last decision was only advice, and the status has not followed it. */
  hasOpenAdvice?: boolean;
}

/** A status lacks an address for a moment while it moves, and on a cloud for some seconds. */
const MAX_MOVE_MS: number = 30_000;

export interface StatusKnowledge {
  /** Earlier statuses may be missing among the events. */
  readonly statusesSinceMs: number;
  /** Nothing before this time is asked for. */
  readonly sinceMs: number;
}

/**
 * In an ordinary move from a to b, the decision sets `underWay` to the departure from a, and
 * `decided` to b. The next status sets `inStatus` to b, and `#settle` ends the departure. If a
 * second decision takes the address from b before that status, its departure waits in `early`.
 *
 * While decisions are only advice, the statuses alone begin and end a departure (`#followStatus`).
 */
export class AddressHits {
  readonly #triggers: Triggers;
  readonly #knowledge: StatusKnowledge;
  readonly #departures = new Departures();
  /** By EgressIP, then by address. */
  readonly #tracked = new Map<string, Map<string, Tracked>>();
  /** By EgressIP, the addresses of its last known spec. */
  readonly #requested = new Map<string, ReadonlySet<string>>();
  readonly #ended: HitAddress[] = [];
  #isOnlyAdvice = false;

  constructor(triggers: Triggers, knowledge: StatusKnowledge) {
    this.#triggers = triggers;
    this.#knowledge = knowledge;
  }

  /** Takes the events in order. */
  add(stored: StoredEvent): void {
    const { event, atMs } = stored;
    const departures = this.#departures.in(event);
    if (event.kind === 'EgressIPDecided' && this.#isOnlyAdvice) this.#noteAdvice(event, atMs);
    else if (event.kind === 'EgressIPDecided') this.#decide(stored, event, departures);
    if (event.kind === 'EgressIPObserved') this.#observe(event.egressIP, stored);
    if (event.kind === 'EgressIPDeleted') this.#removeExcept(event.name, new Set(), atMs);
    if (event.kind === 'WayReported') this.#changeWay(isOnlyAdvice(event));
  }

  #changeWay(isAdvice: boolean): void {
    if (isAdvice === this.#isOnlyAdvice) return;
    this.#isOnlyAdvice = isAdvice;
    for (const tracked of this.#allTracked()) {
      const { underWay, decided, inStatus } = tracked;
      const hasNoNode = inStatus?.node === '';
      tracked.underWay = underWay && hasNoNode ? { ...underWay, wasRefused: true } : undefined;
      tracked.early = undefined;
      tracked.hasOpenAdvice = Boolean(decided && inStatus?.node && inStatus.node !== decided.node);
    }
  }

  #allTracked(): IteratorObject<Tracked> {
    return this.#tracked.values().flatMap((own) => own.values());
  }

  #followsStatus({ hasOpenAdvice }: Tracked): boolean {
    return this.#isOnlyAdvice || hasOpenAdvice === true;
  }

  get all(): readonly HitAddress[] {
    const open = this.#allTracked().flatMap((tracked) => {
      const { egressIP, address } = tracked;
      const hit = this.#openHitOf(tracked);
      return hit === undefined ? [] : [{ egressIP, address, ...hit, to: '' }];
    });
    return [...this.#ended, ...open];
  }

  #openHitOf(tracked: Tracked): OpenHit | undefined {
    const { underWay, decided, inStatus } = tracked;
    if (underWay === undefined) return inStatus && this.#strandedOn(inStatus);
    const { trigger, from, leftMs, isRequested, wasRefused } = underWay;
    if (!isRequested) return undefined;
    const hasNoNode = this.#followsStatus(tracked) || (wasRefused && !decided?.node);
    if (hasNoNode) return { trigger, from, leftMs, state: 'NoNode' };
    const { statusesSinceMs } = this.#knowledge;
    const mayHaveArrived = !inStatus && (decided?.sinceMs ?? leftMs) < statusesSinceMs;
    return mayHaveArrived ? undefined : { trigger, from, leftMs, state: 'Waiting' };
  }

  /** The built-in controller has not yet moved it off a failed node, or the assigner is down. */
  #strandedOn({ node: from }: Place): OpenHit | undefined {
    const trigger = this.#triggers.lastingFailureOf(from);
    return trigger && { trigger, from, leftMs: trigger.atMs, state: 'Waiting' };
  }

  #trackedOf(egressIP: string, address: string): Tracked {
    const own = this.#tracked.get(egressIP) ?? new Map<string, Tracked>();
    const tracked = own.get(address) ?? { egressIP, address };
    this.#tracked.set(egressIP, own.set(address, tracked));
    return tracked;
  }

  #noteAdvice(decision: Decided, atMs: number): void {
    for (const [address, node] of decidedNodes(decision)) {
      const tracked = this.#trackedOf(decision.name, address);
      tracked.decided = placeAfter(tracked.decided, node, atMs);
    }
  }

  #decide(stored: StoredEvent, decision: Decided, departures: readonly Transition[]): void {
    const { name, followed } = decision;
    for (const transition of departures) this.#depart(stored, decision, transition);
    // The built-in controller leaves an address without a node for a moment, while it moves it.
    const refusals = decision.refusals.filter(({ reason }) => reason !== 'NotAssigned');
    for (const { address } of refusals.filter(isUnassigned))
      for (const departure of departuresOf(this.#trackedOf(name, address)))
        departure.wasRefused = true;
    const { statusesSinceMs, sinceMs } = this.#knowledge;
    const isCarriedOut = followed === true || stored.atMs < Math.min(statusesSinceMs, sinceMs);
    for (const [address, node] of decidedNodes(decision)) {
      const tracked = this.#trackedOf(name, address);
      tracked.decided = placeAfter(tracked.decided, node, stored.atMs);
      if (tracked.hasOpenAdvice && tracked.inStatus?.node !== node) continue;
      tracked.hasOpenAdvice = false;
      const isUnseen = isCarriedOut && node !== '' && tracked.inStatus?.node !== node;
      this.#settle(tracked, isUnseen ? tracked.decided : tracked.inStatus);
    }
  }

  #depart(stored: StoredEvent, { name, followed }: Decided, transition: Transition): void {
    const { address, from, because: reason } = transition;
    if (this.#requested.get(name)?.has(address) === false) return;
    const tracked = this.#trackedOf(name, address);
    // The address has never been on the node that this decision takes it from.
    if (tracked.hasOpenAdvice) return;
    const elsewhere = tracked.inStatus?.node === from ? undefined : tracked.inStatus;
    const leftMs = (followed && elsewhere?.sinceMs) ?? stored.atMs;
    const move = {
      node: from,
      egressIP: name,
      linked: factsBehind(stored),
      isFollowed: !!followed,
    };
    const trigger = this.#triggerOf(move, leftMs, stored.atMs, reason);
    const departure = { trigger, from, leftMs, wasRefused: false, isRequested: false };
    tracked.decided = { node: '', sinceMs: stored.atMs };
    // If the assigner's clock is ahead, the status that follows its decision seems to precede it.
    const isEarly = elsewhere && !followed && (tracked.statusSequence ?? 0) <= lastFactRead(stored);
    if (tracked.underWay !== undefined || isEarly) tracked.early = departure;
    else tracked.underWay = departure;
  }

  /** `otherMs` is tried next: the built-in controller may see a change before the watcher does. */
  #triggerOf(move: Move, leftMs: number, otherMs: number, reason: string = ''): Trigger {
    const object = `egressip/${move.egressIP}`;
    const known = this.#triggers.ofMove(move, leftMs) ?? this.#triggers.ofMove(move, otherMs);
    return known ?? { cause: 'Other', object, atMs: leftMs, reason };
  }

  #observe(egressIP: EgressIP, { atMs, sequence }: StoredEvent): void {
    const nodes = statusNodes(egressIP);
    this.#removeExcept(egressIP.name, new Set(nodes.keys()), atMs);
    for (const [address, node] of nodes) {
      const tracked = this.#trackedOf(egressIP.name, address);
      const before = tracked.inStatus;
      if (before?.node !== node) tracked.statusSequence = sequence;
      tracked.inStatus = placeAfter(before, node, atMs);
      if (this.#followsStatus(tracked)) this.#followStatus(tracked, before?.node, tracked.inStatus);
      else this.#settle(tracked, tracked.inStatus);
    }
  }

  /** `from` is the node in the status before. */
  #followStatus(tracked: Tracked, from: string | undefined, place: Place): void {
    const { node, sinceMs: atMs } = place;
    if (from && from !== node) {
      const move = { node: from, egressIP: tracked.egressIP, linked: [], isFollowed: true };
      // After a pause, the publisher carries out the advice, whose cause may be much older.
      const advisedMs = this.#isOnlyAdvice ? undefined : tracked.decided?.sinceMs;
      const trigger = this.#triggerOf(move, atMs, advisedMs ?? atMs + MAX_WRITE_DELAY_MS);
      tracked.underWay = { trigger, from, leftMs: atMs, wasRefused: false, isRequested: true };
    }
    const { underWay } = tracked;
    if (underWay === undefined || node === '') return;
    underWay.wasRefused ||= atMs - underWay.leftMs > MAX_MOVE_MS;
    this.#arrive(tracked, underWay, place);
    tracked.underWay = undefined;
    if (node === tracked.decided?.node) tracked.hasOpenAdvice = false;
  }

  /** Ends the departure that is under way, if the address has arrived at this place. */
  #settle(tracked: Tracked, place: Place | undefined): void {
    for (const departure of departuresOf(tracked)) departure.isRequested = true;
    if (!place?.node) return;
    const { underWay, early, decided } = tracked;
    const isAsDecided = decided?.node === place.node;
    if (underWay !== undefined) {
      const isNews = place.node !== underWay.from && place.sinceMs >= underWay.leftMs;
      if (!isAsDecided && !isNews) return;
      this.#arrive(tracked, underWay, place);
    }
    tracked.underWay = !isAsDecided && early?.from === place.node ? early : undefined;
    if (isAsDecided || tracked.underWay !== undefined) tracked.early = undefined;
  }

  #arrive({ egressIP, address, decided }: Tracked, departure: Departure, place: Place): void {
    const { trigger, from, leftMs, wasRefused } = departure;
    const { node: to, sinceMs } = place;
    // The decision was taken back before the status had changed.
    const hasStayed = to === from && sinceMs < leftMs;
    if (hasStayed && !wasRefused) return;
    const endMs = Math.max(hasStayed ? (decided?.sinceMs ?? 0) : sinceMs, trigger.atMs);
    const state = wasRefused || to === from ? 'Restored' : 'Moved';
    this.#ended.push({ trigger, egressIP, address, from, to, state, leftMs, endMs });
  }

  /** An address that is taken out of the spec is no loss, unless it had already lost its node. */
  #removeExcept(egressIP: string, requested: ReadonlySet<string>, endMs: number): void {
    const own = this.#tracked.get(egressIP) ?? new Map<string, Tracked>();
    this.#requested.set(egressIP, requested);
    for (const [address, { underWay, inStatus }] of own) {
      if (requested.has(address)) continue;
      own.delete(address);
      if (!underWay?.isRequested || inStatus?.node === underWay.from) continue;
      const { trigger, from, leftMs } = underWay;
      const hit = { trigger, egressIP, address, from, leftMs, endMs };
      this.#ended.push({ ...hit, to: '', state: 'Removed' });
    }
  }
}

const departuresOf = ({ underWay, early }: Tracked): readonly Departure[] =>
  [underWay, early].filter((departure) => departure !== undefined);

const placeAfter = (before: Place | undefined, node: string, atMs: number): Place =>
  before?.node === node ? before : { node, sinceMs: atMs };
