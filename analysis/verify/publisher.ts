/**
 * The publisher's state from the log or the cluster, and when each object was last written about.
 */
import { parseAddress } from '../../core/address.ts';
import { cloudName } from '../../core/cloud-private-ip.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { Fact } from '../../core/events/fact.ts';
import { topicOf } from '../../core/events/subject.ts';
import { wayOf } from '../../core/ways.ts';
import type { Difference } from '../../services/publisher/report/difference.ts';
import { publisher } from '../../services/publisher/service.ts';
import type { ObservedObject, WatchedKind } from '../../services/watcher/objects/kinds.ts';
import { isFact } from '../../services/watcher/apply.ts';
import { supposed } from '../snapshot.ts';

const service = publisher({ way: wayOf('ask', 'shadow') });

/** All objects of one kind in the cluster; none if the kind is not served. */
export interface ListedKind {
  readonly kind: WatchedKind<ObservedObject>;
  readonly objects: readonly ObservedObject[];
}

export class PublisherSnapshot {
  readonly state = service.initialState();
  /** The last event of each service on each object. */
  readonly stored: readonly StoredEvent[];
  /** Objects that the publisher does not write yet: `egressip/web`. */
  readonly shadow = new Set<string>();
  /** The publisher writes nothing at all. */
  isShadow = false;
  readonly #facts = new Map<string, Fact>();
  readonly #latestMs = new Map<string, number>();
  readonly #failures = new Map<string, string>();

  /**
   * With `listed`, the objects are as they are in the cluster, not as the watcher reported them.
   */
  constructor(stored: readonly StoredEvent[], listed: readonly ListedKind[] = []) {
    this.stored = stored;
    for (const one of stored) this.#add(one);
    for (const fact of factsOf(listed, this.#facts)) service.apply(this.state, supposed(fact));
  }

  #add(stored: StoredEvent): void {
    const { event, atMs, stream } = stored;
    const { kind, name } = topicOf(event);
    const topic = `${kind}/${name}`;
    service.apply(this.state, stored);
    this.#latestMs.set(topic, Math.max(atMs, this.#latestMs.get(topic) ?? 0));
    if (stream === 'watcher' && isFact(event)) this.#facts.set(topic, event);
    if (stream !== 'publisher' || event.kind === 'WayReported') return;
    this.isShadow = 'shadow' in event && event.shadow === true;
    if (this.isShadow) this.shadow.add(topic);
    if ('failure' in event) this.#failures.set(topic, event.failure);
  }

  /** Why the last write of `egressip/web` failed, or ''. */
  failureOf(object: string): string {
    return this.#failures.get(object) ?? '';
  }

  /** The time of the last event that affects the difference, in milliseconds since 1970. */
  latestMs(difference: Difference): number {
    return Math.max(...this.#topicsOf(difference).map((topic) => this.#latestMs.get(topic) ?? 0));
  }

  /**
   * An address depends on its EgressIP and its CloudPrivateIPConfig, the status of a BGP resource
   * on the objects that exist because of it.
   */
  #topicsOf({ kind, name, what }: Difference): readonly string[] {
    const own = `${kind}/${name}`;
    const address = parseAddress(what);
    if (kind === 'egressip')
      return address === undefined ? [own] : [own, `cloudprivateipconfig/${cloudName(address)}`];
    if (kind === 'cloudprivateipconfig') {
      const config = this.state.cloudConfigs.known(what);
      return [own, `egressip/${config?.observed?.owner}`, `egressip/${config?.requester?.name}`];
    }
    const owned = [...this.state.bgpObjects.all()].filter(
      ({ desired }) => desired?.decision.owner === own,
    );
    return [own, ...owned.map((one) => `${one.object.toLowerCase()}/${one.name}`)];
  }
}

/** What a watcher that had reported the `known` facts would report now. */
function factsOf(listed: readonly ListedKind[], known: ReadonlyMap<string, Fact>): readonly Fact[] {
  return listed.flatMap(({ kind, objects }) => {
    const names = new Set(objects.map(({ name }) => name));
    const deleted = [...known]
      .filter(([topic]) => topic.startsWith(`${kind.topic}/`))
      .flatMap(([, fact]) => kind.fromFact(fact) ?? [])
      .filter(({ name }) => !names.has(name));
    return [
      ...deleted.map(({ name, uid }) => kind.toDeletion(name, uid)),
      ...objects.map((object) => kind.toFact(object)),
    ];
  });
}
