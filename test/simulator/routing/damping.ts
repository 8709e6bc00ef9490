/** Neighbors that refuse a router for a growing time after each error, unlike FRR. */
import { keyOf, type Session } from '../../../dev/emulators/frrk8s/rules.ts';

export interface Waits {
  readonly firstMs: number;
  /** The wait doubles with each error, up to this. */
  readonly maxMs: number;
  /** With BFD, each end of a session is an error, and each change begins a running wait anew. */
  readonly hasBfd: boolean;
}

/** The default timers of BIRD 2, and those that were seen with OpenBGPD 8.8. */
export const BIRD: Waits = { firstMs: 60_000, maxMs: 300_000, hasBfd: true };
export const OPENBGPD: Waits = { firstMs: 30_000, maxMs: 480_000, hasBfd: false };

/** A neighbor forgets the errors of a router that has caused none for this long after its wait. */
const FORGET_MS = 300_000;

interface Wait {
  readonly node: string;
  readonly lengthMs: number;
  readonly endMs: number;
}

export interface Sessions {
  readonly running: readonly Session[];
  readonly established: readonly Session[];
}

/** What the neighbor sees of a router. */
export interface View {
  isReachable(session: Session): boolean;
  /** Whether it accepts the ASNs and the hold time. */
  agrees(session: Session): boolean;
}

const settingsOf = (session: Session): string => JSON.stringify({ ...session, prefixes: [] });

export class Damping {
  /** By address. Any other neighbor takes a session back at once. */
  readonly neighbors = new Map<string, Waits>();
  readonly #waits = new Map<string, Wait>();
  readonly #view: View;
  #before: Sessions = { running: [], established: [] };

  constructor(view: View) {
    this.#view = view;
  }

  refuses(session: Session, nowMs: number): boolean {
    return nowMs < (this.#waits.get(keyOf(session))?.endMs ?? 0);
  }

  /** When the last wait for this node ends, or has ended. */
  endMs(node: string): number {
    const own = [...this.#waits.values()].filter((wait) => wait.node === node);
    return Math.max(0, ...own.map(({ endMs }) => endMs));
  }

  /** When the last wait ends for a session that its neighbor will then accept. */
  get lastReturnMs(): number {
    const right = this.#before.running.filter((session) => this.#view.agrees(session));
    return Math.max(0, ...right.map((session) => this.#waits.get(keyOf(session))?.endMs ?? 0));
  }

  nextEndMs(nowMs: number): number {
    const ends = [...this.#waits.values()].map(({ endMs }) => endMs);
    return Math.min(...ends.filter((endMs) => endMs > nowMs));
  }

  observe(now: Sessions, nowMs: number): void {
    if (this.neighbors.size === 0) return;
    const before = this.#before;
    this.#before = now;
    const established = new Set(now.established.map(keyOf));
    for (const session of before.established)
      if (!established.has(keyOf(session))) this.#observeEnd(session, nowMs);
    const known = new Set(before.running.map(settingsOf));
    for (const session of now.running.filter((one) => this.#view.isReachable(one))) {
      if (!this.refuses(session, nowMs)) {
        if (!this.#view.agrees(session)) this.#beginWait(session, nowMs, 2);
      } else if (this.#usesBfd(session) && !known.has(settingsOf(session)))
        this.#beginWait(session, nowMs, 1);
    }
  }

  /** A router that closes its session says so first, which is no error. */
  #observeEnd(session: Session, nowMs: number): void {
    if (this.#usesBfd(session) || !this.#view.isReachable(session))
      this.#beginWait(session, nowMs, 2);
  }

  #usesBfd({ peer, bfd }: Session): boolean {
    return bfd && this.neighbors.get(peer)?.hasBfd === true;
  }

  #beginWait(session: Session, nowMs: number, growth: number): void {
    const { node, peer } = session;
    const waits = this.neighbors.get(peer);
    if (waits === undefined) return;
    const last = this.#waits.get(keyOf(session));
    const isRemembered = last !== undefined && nowMs < last.endMs + FORGET_MS;
    const lengthMs = isRemembered ? Math.min(waits.maxMs, growth * last.lengthMs) : waits.firstMs;
    this.#waits.set(keyOf(session), { node, lengthMs, endMs: nowMs + lengthMs });
  }
}
