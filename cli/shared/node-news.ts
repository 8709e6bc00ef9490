/** What the watcher reports about nodes after a snapshot was read. */
import { sleep } from '../../adapters/clock.ts';
import { ROUND_MS } from '../../analysis/balance.ts';
import type { Snapshot } from '../../analysis/snapshot.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { type Readable, readToEnd } from './read.ts';
import type { Terminal } from './terminal.ts';

const isOnNode = ({ event }: StoredEvent): boolean =>
  ['node', 'probe'].includes(topicOf(event).kind);

export class NodeNews {
  readonly #log: Readable;
  readonly #changedMs: number;
  #sequence: number;

  constructor(log: Readable, snapshot: Snapshot) {
    const facts = [...snapshot].filter(({ stream }) => stream === 'watcher');
    this.#log = log;
    this.#sequence = facts.reduce((last, { sequence }) => Math.max(last, sequence), 0);
    this.#changedMs = facts.filter(isOnNode).reduce((last, { atMs }) => Math.max(last, atMs), 0);
  }

  /** The built-in controller uses a node that has returned only after its next round of probes. */
  untilProbed({ nowMs, signal }: Terminal): Promise<unknown> {
    return sleep(Math.min(ROUND_MS, Math.max(0, this.#changedMs + ROUND_MS - nowMs())), signal);
  }

  /** The nodes that have changed, or whose probe has, since the last call. */
  async changed(signal: AbortSignal): Promise<readonly string[]> {
    const names: string[] = [];
    const later = {
      streams: ['watcher'],
      from: 'all',
      after: { watcher: this.#sequence },
    } as const;
    for await (const stored of readToEnd(this.#log, later, signal)) {
      this.#sequence = stored.sequence;
      if (isOnNode(stored)) names.push(topicOf(stored.event).name);
    }
    return names;
  }
}
