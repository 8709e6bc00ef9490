/**
 * What was recorded on an object lately, so that the same again is counted and a flood is summed
 * up.
 */
import type { KubeEvent } from '../../../core/events/kube-event.ts';

/** An Event that may become a series. */
interface Recorded {
  readonly event: string;
  /** How often it was seen; 1 = no series yet. */
  readonly count: number;
  readonly lastMs: number;
}

/** The same again within this time is one series; client-go ends a series after as long. */
const SERIES_MS = 6 * 60_000;
const MINUTE_MS = 60_000;
/** How many Events a minute are created on one object before they are summed up. */
const MOST = 10;
/** An Event's note can never be changed, so what is summed up is only counted. */
const SUMMARY =
  `more than ${MOST} events within a minute; the others are only counted here. ` +
  'To see them, run: sluice tail';

export type Entry =
  | { readonly kind: 'New'; readonly event: string; readonly kubeEvent: KubeEvent }
  | {
      readonly kind: 'Again';
      readonly event: string;
      readonly count: number;
      readonly lastMs: number;
    };

export class EventHistory {
  readonly #recent: ReadonlyMap<string, Recorded>;
  /** When Events were created during the last minute. */
  readonly #created: readonly number[];

  constructor(recent: ReadonlyMap<string, Recorded> = new Map(), created: readonly number[] = []) {
    this.#recent = recent;
    this.#created = created;
  }

  /** The Events were deleted: none can be counted up, but the rate still counts. */
  forgotten(): EventHistory {
    return new EventHistory(new Map(), this.#created);
  }

  /**
   * How an Event is recorded, and the history afterwards. `event` = the name, should it be a new
   * one.
   */
  plan(kubeEvent: KubeEvent, event: string, atMs: number): { entry: Entry; after: EventHistory } {
    const recent = new Map([...this.#recent].filter(([, { lastMs }]) => atMs - lastMs < SERIES_MS));
    const created = this.#created.filter((createdMs) => atMs - createdMs < MINUTE_MS);
    const own = keyOf(kubeEvent);
    // A flood must not hide the first Warning of a reason. There are only so many reasons.
    const alike = keyOf({ ...kubeEvent, note: '' });
    const isNews = kubeEvent.type === 'Warning' && !recent.keys().some((k) => k.startsWith(alike));
    const full = created.length >= MOST && !recent.has(own) && !isNews;
    const shown = full ? { ...kubeEvent, note: SUMMARY } : kubeEvent;
    const key = full ? SUMMARY : own;
    const known = recent.get(key);
    if (known !== undefined) {
      const count = known.count + 1;
      const lastMs = Math.max(atMs, known.lastMs);
      recent.set(key, { event: known.event, count, lastMs });
      const entry: Entry = { kind: 'Again', event: known.event, count, lastMs };
      return { entry, after: new EventHistory(recent, created) };
    }
    recent.set(key, { event, count: 1, lastMs: atMs });
    const after = new EventHistory(recent, full ? created : [...created, atMs]);
    return { entry: { kind: 'New', event, kubeEvent: shown }, after };
  }
}

const keyOf = ({ type, reason, note }: KubeEvent): string => `${type} ${reason} ${note}`;
