/** Since when addresses are on their nodes. Only earlier releases leave that to the past. */
import { AssignmentHistory, isDated } from '../../analysis/assignment-history.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import { type EgressIPReport, withHistory } from '../../analysis/status.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { token, topicOf } from '../../core/events/subject.ts';
import { type Readable, readToEnd } from '../shared/read.ts';

/** For more EgressIPs than this, the whole stream is read instead of their subjects. */
const MOST_SUBJECTS = 100;

export class SinceReader {
  readonly #snapshot: Snapshot;
  readonly #history = new AssignmentHistory();
  /** The EgressIPs that the history follows. */
  readonly #names = new Set<string>();

  constructor(snapshot: Snapshot) {
    this.#snapshot = snapshot;
  }

  add(stored: StoredEvent): void {
    if (this.#names.has(topicOf(stored.event).name)) this.#history.add(stored);
  }

  /** Reads the earlier decisions on these EgressIPs once, where the last one does not suffice. */
  async read(log: Readable, names: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    const unread = names.difference(this.#names);
    const undated = new Set([...unread].filter((name) => !isDated(this.#latest(name)?.event)));
    const tokens = undated.size > MOST_SUBJECTS ? ['*'] : [...undated].map(token);
    const readOne = async (one: string): Promise<void> => {
      const past = { streams: ['assigner'], filter: `egressip.${one}`, from: 'all' } as const;
      for await (const read of readToEnd(log, past, signal)) {
        const { name } = topicOf(read.event);
        if (undated.has(name) && read.sequence < (this.#latest(name)?.sequence ?? 0))
          this.#history.add(read);
      }
    };
    await Promise.all(tokens.map(readOne));
    for (const name of unread) {
      const latest = this.#latest(name);
      if (latest !== undefined) this.#history.add(latest);
      this.#names.add(name);
    }
  }

  dated(egressIP: EgressIPReport): EgressIPReport {
    return this.#names.has(egressIP.name) ? withHistory(egressIP, this.#history) : egressIP;
  }

  #latest(name: string): StoredEvent | undefined {
    return this.#snapshot.latest('assigner', 'egressip', name);
  }
}
