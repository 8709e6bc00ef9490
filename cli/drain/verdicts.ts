/** What assist has decided about a drained node, as the Events on that node report it. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { EVENTS } from '../../core/kinds.ts';
import { printable } from '../../core/sentences.ts';

export interface Verdict {
  /** The drain cannot end until a person acts. Otherwise the node keeps its label for now. */
  readonly hasFailed: boolean;
  /** It begins with the name of the node. */
  readonly note: string;
}

interface NodeEvent {
  /** It changes when the Event occurs again. */
  readonly key: string;
  readonly atMs: number;
  readonly reason: string;
  readonly note: string;
}

const POLL_MS = 500;
/** Of two Events with the same time, the later one of these counts. */
const reasons: readonly string[] = ['LabelRestored', 'LabelRemoved', 'LabelKept', 'DrainFailed'];

export class Verdicts {
  readonly #cluster: OpenCluster;
  readonly #node: string;
  /** The Events of earlier drains; undefined = this drain began before the command. */
  #earlier: ReadonlySet<string> | undefined = undefined;

  constructor(cluster: OpenCluster, node: string) {
    this.#cluster = cluster;
    this.#node = node;
  }

  /** To be called before the node is annotated. */
  async ignoreEarlier(signal: AbortSignal): Promise<void> {
    const events = await this.#read(signal);
    this.#earlier = events && new Set(events.map(({ key }) => key));
  }

  /** Undefined = nothing delays the drain, or the Events cannot be read. */
  async latest(signal: AbortSignal): Promise<Verdict | undefined> {
    const events = (await this.#read(signal))?.filter(({ key }) => !this.#earlier?.has(key)) ?? [];
    const failure = this.#earlier && events.findLast(({ reason }) => reason === 'DrainFailed');
    const { reason, note = '' } = failure ?? events.at(-1) ?? {};
    if (reason !== 'DrainFailed' && reason !== 'LabelKept') return undefined;
    return { hasFailed: reason === 'DrainFailed', note: printable(`${this.#node} ${note}`) };
  }

  /** Reads the latest one again and again, until the signal aborts. */
  async follow(signal: AbortSignal, tell: (verdict: Verdict | undefined) => void): Promise<void> {
    while (await sleep(POLL_MS, true, { signal }).catch(() => false)) {
      const verdict = await this.latest(signal);
      if (!signal.aborted) tell(verdict);
    }
  }

  /** Oldest first; undefined = the request failed. */
  async #read(signal: AbortSignal): Promise<readonly NodeEvent[] | undefined> {
    const fields = encodeURIComponent(`regarding.kind=Node,regarding.name=${this.#node}`);
    const { status, body } = await this.#cluster.get(`${EVENTS}?fieldSelector=${fields}`, signal);
    if (status !== 200) return undefined;
    return listOf(property(body, 'items'))
      .filter((one) => property(one, 'regarding', 'name') === this.#node)
      .map(nodeEventOf)
      .filter(({ reason }) => reasons.includes(reason))
      .sort((a, b) => a.atMs - b.atMs || reasons.indexOf(a.reason) - reasons.indexOf(b.reason));
  }
}

function nodeEventOf(event: unknown): NodeEvent {
  const text = (...path: readonly string[]): string => textOf(property(event, ...path));
  const time = text('series', 'lastObservedTime') || text('eventTime');
  const key = `${text('metadata', 'name')} ${time}`;
  return { key, atMs: Date.parse(time), reason: text('reason'), note: text('note') };
}
