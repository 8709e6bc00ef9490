/** A small cluster's log for tests: facts as the watcher says them, real decisions. */
import { Snapshot } from '../../analysis/snapshot.ts';
import type { Labels } from '../../core/annotations.ts';
import type { Event, NewEvent, ServiceName, StoredEvent } from '../../core/events/event.ts';
import type { Fact, Item, LabelSelector, Node } from '../../core/events/fact.ts';
import { assigner } from '../../services/assigner/service.ts';
import { egressIP as anyEgressIP, itemsOf, node as anyNode } from '../facts.ts';
import { Driver } from '../services/driver.ts';

export { probe, seen, synced, where } from '../facts.ts';

export const START_MS = Date.parse('2026-11-30T10:14:00Z');

/** A node of 203.0.113.0/24, the network of the manual, with only these labels. */
export const node = (name: string, last: number, labels: Labels = {}, more: Partial<Node> = {}) =>
  anyNode(name, last, { network: '203.0.113', labels, ...more });

export const egressIP = (
  name: string,
  addresses: readonly string[],
  nodeSelector: LabelSelector | undefined,
  items: readonly Item[] = [],
): Fact => anyEgressIP(name, addresses, { nodeSelector, items });

export class Scene {
  readonly #driver = new Driver(START_MS);
  readonly events: StoredEvent[] = this.#driver.events;
  readonly #listener: (service: ServiceName, event: NewEvent) => void;

  /** `listener` receives each event in order, to put it on a real log. */
  constructor(listener: (service: ServiceName, event: NewEvent) => void = () => {}) {
    this.#listener = listener;
    const onEvent = (event: NewEvent): void => listener('assigner', event);
    this.#driver.start(assigner({ excluded: undefined }), { onEvent });
  }

  /** The watcher says these; the assigner decides a few milliseconds later. */
  see(...facts: readonly Fact[]): this {
    for (const event of facts) this.say('watcher', event, wordsOf(event));
    return this.wait(4).decide();
  }

  /** The watcher sees that the statuses are as decided. */
  publish(): this {
    const latest = this.snapshot;
    for (const { observed: egress, decided, name } of latest.assigner.egressIPs.values()) {
      const fact = latest.latest('watcher', 'egressip', name)?.event;
      if (egress === undefined || fact?.kind !== 'EgressIPObserved') continue;
      const items = itemsOf(decided?.placements);
      this.seeUndecided({ ...fact, egressIP: { ...fact.egressIP, items } });
    }
    return this.decide();
  }

  /** The same with an assigner that does not wake up. */
  seeUndecided(...facts: readonly Fact[]): this {
    for (const event of facts) this.say('watcher', event, wordsOf(event));
    return this;
  }

  decide(): this {
    this.#driver.decide();
    return this;
  }

  say(service: ServiceName, event: Event, summary: string): this {
    this.#driver.append(service, event, { summary });
    this.#listener(service, { event, causes: [], summary });
    return this;
  }

  wait(ms: number): this {
    this.#driver.nowMs += ms;
    return this;
  }

  get snapshot(): Snapshot {
    const snapshot = new Snapshot({ excluded: undefined });
    for (const stored of this.events) snapshot.add(stored);
    return snapshot;
  }

  get nowMs(): number {
    return this.#driver.nowMs;
  }
}

function wordsOf(event: Fact): string {
  if (event.kind === 'NodeObserved') return event.node.ready ? 'ready' : 'not ready';
  return event.kind === 'ReachabilityObserved' ? event.because : 'seen';
}
