/** A small cluster's log for tests: facts as the watcher says them, real decisions. */
import { Snapshot } from '../../analysis/snapshot.ts';
import type { Labels } from '../../core/annotations.ts';
import type { Event, NewEvent, ServiceName, StoredEvent } from '../../core/events/event.ts';
import type { Fact, LabelSelector, Node } from '../../core/events/fact.ts';
import { assigner } from '../../services/assigner/service.ts';
import { Driver } from '../services/driver.ts';

export const START_MS = Date.parse('2026-11-30T10:14:00Z');

/** A node of 203.0.113.0/24 that lacks nothing; `last` is the last part of its address. */
export function node(
  name: string,
  last: number,
  labels: Labels = {},
  more: Partial<Node> = {},
): Node {
  const cidr = `203.0.113.${last}/24`;
  const annotations = {
    'k8s.ovn.org/node-primary-ifaddr': JSON.stringify({ ipv4: cidr }),
    'k8s.ovn.org/node-subnets': JSON.stringify({ default: [`10.128.${last}.0/24`] }),
    'k8s.ovn.org/host-cidrs': JSON.stringify([cidr]),
  };
  return { name, uid: `uid-${name}`, labels, ready: true, annotations, ...hostless, ...more };
}

/** Neither an instance of a cloud nor an address is known of the nodes of this scene. */
const hostless = { providerID: '', internalIPs: [] };

export const seen = (one: Node): Fact => ({ kind: 'NodeObserved', node: one });

export const where = (labels: Labels): LabelSelector => ({
  matchLabels: labels,
  matchExpressions: [],
});

export function egressIP(
  name: string,
  addresses: readonly string[],
  nodeSelector: LabelSelector | undefined,
  items: readonly { egressIP: string; node: string }[] = [],
): Fact {
  const base = { name, uid: `uid-${name}`, createdMs: 0, addresses, items, annotations: {} };
  return { kind: 'EgressIPObserved', egressIP: { ...base, nodeSelector } };
}

export const probe = (name: string, reachable: boolean, because = ''): Fact => ({
  kind: 'ReachabilityObserved',
  name,
  uid: `uid-${name}`,
  reachable,
  because: because || (reachable ? 'port 9107 answered' : 'port 9107 silent for 3 probes'),
});

export const synced = (probing: 'off' | 'grpc' = 'off'): Fact => ({
  kind: 'Synced',
  kinds: ['nodes', 'egressips', 'cloudprivateipconfigs'],
  probing,
});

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
      const placements = decided?.placements ?? [];
      const items = placements.map(({ address, node: host }) => ({
        egressIP: address,
        node: host,
      }));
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
