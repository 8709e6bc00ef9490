/** The differences between what the cluster has and what Sluice would write. */
import { isRoutingTopic } from '../core/events/apis.ts';
import type { Resource } from '../core/events/bgp.ts';
import type { PendingChange } from '../core/events/aws.ts';
import type { StoredEvent } from '../core/events/event.ts';
import { listOf, parseJson, property, textOf } from '../core/json.ts';
import { wayOf } from '../core/ways.ts';
import {
  allDifferences,
  type Difference,
  forPeople,
} from '../services/publisher/report/difference.ts';
import { publisher } from '../services/publisher/service.ts';
import { EVERY_ROUTING } from '../services/publisher/targets/bgp-object/state.ts';

export { type Difference, forPeople };

/** Objects that a user can ask about. */
export type DiffKind = 'egressip' | Resource;

export class ClusterDiff {
  readonly #state = publisher({ way: wayOf('ask', 'shadow') }).initialState();
  /** By the uid of a config: what aws-sync would change in its cloud. */
  readonly #pending = new Map<string, readonly Difference[]>();

  /** `events` are the last ones on each subject, one stream after the other. */
  constructor(events: Iterable<StoredEvent>) {
    const { apply } = publisher({ way: wayOf('ask', 'shadow') });
    for (const stored of events) {
      apply(this.#state, stored);
      const { event } = stored;
      if (event.kind === 'AwsDecided') this.#pending.set(event.uid, pendingIn(event.held ?? ''));
    }
  }

  get isBgpOff(): boolean {
    return this.#state.isBgpOff;
  }

  get all(): readonly Difference[] {
    if (this.isBgpOff) return allDifferences(this.#state);
    const configs = [...this.#state.bgpStatuses.all()];
    const pending = configs.flatMap(({ observed }) => this.#pending.get(observed?.uid ?? '') ?? []);
    return [...allDifferences(this.#state), ...pending, ...successorIn(this.#state.successor)];
  }

  /** The names of the objects of this kind that the cluster has. */
  names(kind: DiffKind): readonly string[] {
    const { egressIPs, bgpStatuses } = this.#state;
    const existing =
      kind === 'egressip'
        ? [...egressIPs.values()].filter(({ uid }) => uid !== '')
        : [...bgpStatuses.all()].filter((one) => one.kind === kind && one.observed !== undefined);
    return existing.map(({ name }) => name);
  }

  /** The differences of one object, and of the objects that exist because of it. */
  of(kind: DiffKind, name: string): readonly Difference[] {
    const objects = kind === 'egressip' ? this.#configsOf(name) : this.#createdFor(kind, name);
    objects.add(`${kind}/${name}`);
    return this.all.filter((one) => objects.has(keyOf(one)));
  }

  /** The CloudPrivateIPConfigs of an EgressIP, by address. */
  #configsOf(name: string): Set<string> {
    const items = this.#state.egressIPs.get(name)?.desired?.items ?? [];
    return new Set(items.map(({ egressIP }) => `cloudprivateipconfig/${egressIP}`));
  }

  #createdFor(kind: DiffKind, name: string): Set<string> {
    const owners = [`${kind}/${name}`, ...(isRoutingTopic(kind) ? [EVERY_ROUTING] : [])];
    const owned = [...this.#state.bgpObjects.all()].filter(({ desired }) =>
      owners.includes(desired?.decision.owner ?? ''),
    );
    return new Set(owned.map((one) => `${one.object.toLowerCase()}/${one.name}`));
  }
}

const pendingIn = (held: string): readonly Difference[] =>
  listOf(parseJson(held)).map((one) => {
    const field = (key: keyof PendingChange): string => textOf(property(one, key));
    return {
      kind: field('kind'),
      name: field('name'),
      what: 'change',
      cluster: '',
      sluice: field('change'),
    };
  });

/** Nothing of BGP routing is written until it is stopped. */
const successorIn = (name: string | undefined): readonly Difference[] =>
  name === undefined
    ? []
    : [{ kind: 'deployment', name, what: 'BGP routing', cluster: 'running', sluice: 'waits' }];

/** A difference of a CloudPrivateIPConfig names its address in `what`. */
const keyOf = ({ kind, name, what }: Difference): string =>
  kind === 'cloudprivateipconfig' ? `${kind}/${what}` : `${kind}/${name}`;
