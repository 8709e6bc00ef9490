/** Since when each address has been on its node, and by which decision. */
import type { Event, StoredEvent } from '../core/events/event.ts';
import { maxGapMs } from './incidents/harm.ts';
import { Movers } from './incidents/movers.ts';

export interface Assignment {
  /** '' = none. */
  readonly node: string;
  /** The last other node before this one, or ''. */
  readonly previous: string;
  /** As the decision says; if an earlier release has decided, the time of `stored`. */
  readonly sinceMs: number;
  /** The decision that put the address there, or the oldest one that is still on the log. */
  readonly stored: StoredEvent;
  /** The assignment before this one, as far as the log goes back. */
  readonly before: Assignment | undefined;
}

interface Known {
  readonly uid: string;
  readonly sequence: number;
  readonly assignments: ReadonlyMap<string, Assignment>;
}

export class AssignmentHistory {
  readonly #byName = new Map<string, Known>();
  readonly #movers: Movers = new Movers();

  /** `address` is canonical, or the invalid text of the spec. */
  of(name: string, address: string): Assignment | undefined {
    return this.#byName.get(name)?.assignments.get(address);
  }

  /**
   * The outage that the assignment has ended. Undefined for a move, and for a first placement.
   * A decision that follows the built-in controller does not say whether it is on a cloud.
   */
  outageBefore(assignment: Assignment | undefined, isCloud: boolean): Outage | undefined {
    const { before, stored } = assignment ?? {};
    if (assignment === undefined || stored?.event.kind !== 'EgressIPDecided') return undefined;
    if (before?.node !== '' || before.previous === '') return undefined;
    if (this.#isAdvice(before.stored)) return undefined;
    const { followed } = stored.event;
    const lastedMs = assignment.sinceMs - before.sinceMs;
    const isBrief = lastedMs <= maxGapMs(!followed && !isCloud, isCloud);
    const isMove = isBrief && before.previous !== assignment.node;
    return isMove ? undefined : { from: before.previous, lastedMs };
  }

  /** Advice is not written, so the status may have had a node all the time. */
  #isAdvice({ event, atMs }: StoredEvent): boolean {
    const isOwn = event.kind === 'EgressIPDecided' && !event.followed;
    return isOwn && this.#movers.at(atMs) === 'built-in';
  }

  /** Takes the reports of the way and the decisions, each in order. It ignores known decisions. */
  add(stored: StoredEvent): void {
    const { event, sequence, isUndated } = stored;
    this.#movers.add(stored);
    if (isUndated) return;
    if (event.kind !== 'EgressIPDecided' && event.kind !== 'EgressIPForgotten') return;
    const known = this.#byName.get(event.name);
    if (known !== undefined && known.sequence >= sequence) return;
    const { uid } = event;
    const assignments = new Map<string, Assignment>();
    this.#byName.set(event.name, { uid, sequence, assignments });
    if (event.kind === 'EgressIPForgotten') return;
    const before = known?.uid === uid ? known.assignments : new Map<string, Assignment>();
    for (const { address } of event.refusals)
      assignments.set(address, next(before.get(address), '', '', stored));
    for (const { address, node, previous } of event.placements)
      assignments.set(address, next(before.get(address), node, previous, stored));
    const stated = new Map(
      [...event.refusals, ...event.placements].map((one) => [one.address, one]),
    );
    for (const { address, sinceMs, previous } of event.stays ?? []) {
      const found = assignments.get(address);
      const last = previous ?? stated.get(address)?.previous ?? '';
      if (found !== undefined) assignments.set(address, { ...found, sinceMs, previous: last });
    }
  }
}

/** A time without a node that was not a step of a move. */
export interface Outage {
  /** The node that the address had before. It may be the one that it has again. */
  readonly from: string;
  readonly lastedMs: number;
}

/** Whether the event alone shows since when each address is where it is. */
export function isDated(event: Event | undefined): boolean {
  if (event?.kind !== 'EgressIPDecided') return true;
  const dated = new Set(event.stays?.map(({ address }) => address));
  return [...event.placements, ...event.refusals].every(({ address }) => dated.has(address));
}

function next(
  before: Assignment | undefined,
  node: string,
  previous: string,
  stored: StoredEvent,
): Assignment {
  const about = { node, sinceMs: stored.atMs, stored, before };
  if (before === undefined) return { ...about, previous };
  if (before.node === node) return before;
  return { ...about, previous: otherNode(before, node) || otherThan(node, previous) };
}

const otherThan = (node: string, previous: string): string => (previous === node ? '' : previous);

/** The last earlier node that is not `node`: an address may return to the node that it left. */
function otherNode(before: Assignment, node: string): string {
  for (let one: Assignment | undefined = before; one !== undefined; one = one.before) {
    if (one.node !== '' && one.node !== node) return one.node;
    if (one.before === undefined) return otherThan(node, one.previous);
  }
  return '';
}
