/** `sluice ui` with 5,000 nodes and 20,000 addresses, of which two nodes fail in each second. */
import type { Event, ServiceName, StoredEvent } from '../../../core/events/event.ts';
import { ui } from '../../../cli/ui/ui.ts';
import { assigner } from '../../../services/assigner/service.ts';
import { egressIPAt, nodeAt, sees, synced } from '../../bench/cluster.ts';
import { itemsOf } from '../../facts.ts';
import { logOf, screenAt } from '../stage.ts';

const NODES = 5_000;
const EGRESSIPS = 10_000;
const settings = { excluded: undefined };

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

/** The log of the cluster, by the real assigner. */
class LargeCluster {
  readonly events: StoredEvent[] = [];
  readonly #service = assigner(settings);
  readonly #state = this.#service.initialState();
  readonly #sequences = new Map<ServiceName, number>();

  write(stream: ServiceName, event: Event, summary: string): StoredEvent {
    const sequence = (this.#sequences.get(stream) ?? 0) + 1;
    this.#sequences.set(stream, sequence);
    const stored = { stream, sequence, atMs: Date.now(), causes: [], summary, event };
    this.#service.apply(this.#state, stored);
    this.events.push(stored);
    return stored;
  }

  decide(): readonly StoredEvent[] {
    const decided: StoredEvent[] = [];
    for (let more = true; more;) {
      const output = this.#service.decide(this.#state);
      for (const { event, summary } of output.events)
        decided.push(this.write('assigner', event, summary));
      ({ more } = output);
    }
    return decided;
  }

  /** As the publisher writes it, and the watcher observes it. */
  publish(decided: readonly StoredEvent[]): readonly StoredEvent[] {
    return decided.flatMap(({ event }) => {
      if (event.kind !== 'EgressIPDecided') return [];
      const items = itemsOf(event.placements);
      const egressIP = { ...egressIPAt(Number(event.name.split('-')[1])), items };
      return [this.write('watcher', { kind: 'EgressIPObserved', egressIP }, 'its status changed')];
    });
  }
}

async function* failing(cluster: LargeCluster, signal: AbortSignal): AsyncGenerator<StoredEvent> {
  for (let index = 0; !signal.aborted; index = (index + 7) % NODES) {
    await new Promise((resolve) => setTimeout(resolve, 500));
    yield cluster.write('watcher', sees(nodeAt(index, false)), 'not ready');
    const decided = cluster.decide();
    yield* [...decided, ...cluster.publish(decided)];
    yield cluster.write('watcher', sees(nodeAt(index)), 'ready');
  }
}

/** Returns the address of the page; it ends with the signal. */
export async function serveLargeCluster(signal: AbortSignal): Promise<string> {
  const cluster = new LargeCluster();
  for (const index of range(NODES)) cluster.write('watcher', sees(nodeAt(index)), 'ready');
  for (const index of range(EGRESSIPS)) {
    const egressIP = egressIPAt(index);
    cluster.write('watcher', { kind: 'EgressIPObserved', egressIP }, 'created');
  }
  cluster.write('watcher', synced, 'all is listed');
  cluster.publish(cluster.decide());
  const log = logOf([...cluster.events], failing(cluster, signal));
  return new Promise((resolve, reject) => {
    const out = (url: string): void => resolve(url.trim());
    const screen = { ...screenAt(0), out, nowMs: Date.now, signal };
    const ask = { settings, pastMs: 86_400_000, port: 0, exactPort: true, needsToken: false };
    ui(log, { ...ask, open: undefined }, screen).catch(reject);
  });
}
