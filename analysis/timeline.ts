/** How much trouble there was at each time, and which events mattered. */
import type { StoredEvent } from '../core/events/event.ts';
import { failuresIn } from '../core/node-conditions.ts';
import { Departures, isSessionDown, isUnassigned } from './incidents/harm.ts';

/** How many there are at a time. */
export interface Trouble {
  /** Addresses without a node. */
  readonly unassigned: number;
  /** Nodes that are not ready, or do not answer their probe. */
  readonly nodesDown: number;
  /** BGP sessions that are not established. */
  readonly sessionsDown: number;
}

/** An event that changed more than a detail. */
export interface Moment extends Trouble {
  readonly stored: StoredEvent;
  /** `worse` and `better` compare the trouble with that before; `moved`: an address moved. */
  readonly effect: 'worse' | 'better' | 'moved' | 'changed';
  /** How many addresses changed their node. */
  readonly moves: number;
}

type Kind = keyof Trouble;

/** Reads the log in the order of time. */
export class Timeline {
  readonly #moments: Moment[] = [];
  /** By object, how much it contributes. */
  readonly #parts = new Map<string, number>();
  readonly #complaints = new Map<string, ReadonlySet<string>>();
  readonly #departures = new Departures();
  #now: Trouble = { unassigned: 0, nodesDown: 0, sessionsDown: 0 };

  get moments(): readonly Moment[] {
    return this.#moments;
  }

  add(stored: StoredEvent): void {
    const { event, isUndated } = stored;
    if (isUndated) return;
    const before = this.#now;
    const moves = this.#departures.in(event).filter(({ to }) => to !== '').length;
    switch (event.kind) {
      case 'EgressIPDecided':
        this.#count('unassigned', event.name, event.refusals.filter(isUnassigned).length);
        break;
      case 'EgressIPForgotten':
      case 'EgressIPDeleted':
        this.#count('unassigned', event.name, 0);
        break;
      case 'ProberObserved':
        // How many nodes are down is not known, but the time must be marked.
        this.#count('nodesDown', 'prober/cluster', event.isolated ? 1 : 0);
        break;
      case 'SessionObserved':
        this.#count('sessionsDown', event.session.name, isSessionDown(event.session) ? 1 : 0);
        break;
      case 'SessionDeleted':
        this.#count('sessionsDown', event.name, 0);
        break;
      default:
        break;
    }
    for (const { node, condition, isSo } of failuresIn(event))
      this.#complain(node, condition, isSo);
    const effect = effectOf(before, this.#now, moves);
    if (effect !== 'changed' || matters(stored))
      this.#moments.push({ ...this.#now, stored, effect, moves });
  }

  /** A node that is neither ready nor reachable counts once. */
  #complain(node: string, about: string, isSo: boolean): void {
    const complaints = new Set(this.#complaints.get(node));
    if (isSo) complaints.add(about);
    else complaints.delete(about);
    if (complaints.size === 0) this.#complaints.delete(node);
    else this.#complaints.set(node, complaints);
    this.#count('nodesDown', node, complaints.size === 0 ? 0 : 1);
  }

  #count(kind: Kind, object: string, number: number): void {
    const key = `${kind} ${object}`;
    const difference = number - (this.#parts.get(key) ?? 0);
    if (difference === 0) return;
    this.#parts.set(key, number);
    this.#now = { ...this.#now, [kind]: this.#now[kind] + difference };
  }
}

function effectOf(before: Trouble, after: Trouble, moves: number): Moment['effect'] {
  const sum = ({ unassigned, nodesDown, sessionsDown }: Trouble): number =>
    unassigned + nodesDown + sessionsDown;
  if (sum(after) > sum(before)) return 'worse';
  if (sum(after) < sum(before)) return 'better';
  return moves > 0 ? 'moved' : 'changed';
}

/** Results of writes matter only if they failed, and the rest only if people caused it. */
function matters({ stream, event }: StoredEvent): boolean {
  if ('failure' in event && event.failure !== '') return true;
  return stream === 'assigner' || stream === 'bgp' || /^(Egress|Bgp).*Deleted$/.test(event.kind);
}
