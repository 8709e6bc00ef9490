/**
 * Checks the past work of Sluice: decisions against events, writes and statuses against decisions.
 */
import type { StoredEvent } from '../core/events/event.ts';
import { assigner } from '../services/assigner/service.ts';
import { bgp } from '../services/bgp/service.ts';
import {
  cloudConfigKind,
  egressIPKind,
  type WatchedKind,
  type ObservedObject,
  bgpKinds,
} from '../services/watcher/objects/kinds.ts';
import type { Settings } from './snapshot.ts';
import { type CheckedService, DecisionCheck } from './verify/decisions.ts';
import type { Encode, Finding } from './verify/finding.ts';
import { type ListedKind, PublisherSnapshot } from './verify/publisher.ts';
import { checkStatus, GRACE_MS, type StatusCheck } from './verify/status.ts';
import { bgpWrites, egressIPWrites, labelWrites } from './verify/writes.ts';

export { GRACE_MS };
export type { CheckedService, Finding, ListedKind, StatusCheck };

/** Checks decisions and writes while the log is read. */
export class LogCheck {
  readonly #decisions: readonly Pick<
    DecisionCheck<unknown, unknown, unknown>,
    'begin' | 'add' | 'end' | 'findings' | 'result'
  >[];
  readonly #writes = [egressIPWrites(), labelWrites(), bgpWrites()];

  constructor(settings: Settings, encode: Encode) {
    this.#decisions = [
      new DecisionCheck(assigner(settings), encode),
      new DecisionCheck(bgp(), encode),
    ];
  }

  /** Takes the last event on each subject from before the log begins. */
  begin(stored: StoredEvent): void {
    for (const one of this.#decisions) one.begin(stored);
  }

  /** Takes every event since then, those of each stream in order. */
  add(stored: StoredEvent): void {
    for (const one of [...this.#decisions, ...this.#writes]) one.add(stored);
  }

  /** To be called at the end of the log, before the results are read. */
  end(): void {
    for (const one of [...this.#decisions, ...this.#writes]) one.end();
  }

  get services(): readonly CheckedService[] {
    return this.#decisions.map(({ result }) => result);
  }

  /** How many writes were checked. */
  get writes(): number {
    return this.#writes.reduce((sum, { count }) => sum + count, 0);
  }

  get findings(): readonly Finding[] {
    return [...this.#decisions, ...this.#writes].flatMap(({ findings }) => findings);
  }
}

/** The kinds whose objects Sluice writes. */
export const writtenKinds = [egressIPKind, cloudConfigKind, ...bgpKinds].filter(
  ({ written }) => written === true,
) as readonly unknown[] as readonly WatchedKind<ObservedObject>[];

/**
 * `latest` are the last events on each subject, one stream after the other; `listed` the objects in
 * the cluster, or undefined to compare them as the watcher saw them last.
 */
export const statusCheckOf = (
  latest: readonly StoredEvent[],
  listed: readonly ListedKind[] | undefined,
  nowMs: number,
): StatusCheck => checkStatus(new PublisherSnapshot(latest, listed), nowMs);
