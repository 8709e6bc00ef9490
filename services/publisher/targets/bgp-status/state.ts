/** All CUDNBgpConfigs and CUDNBgpRoutings. */
import { isRoutingTopic } from '../../../../core/events/apis.ts';
import type { Resource } from '../../../../core/events/bgp.ts';
import { type BgpObjectState, EVERY_ROUTING } from '../bgp-object/state.ts';
import { BgpStatusTarget } from './target.ts';

export class BgpStatuses {
  readonly #byTitle = new Map<string, BgpStatusTarget>();

  all(): Iterable<BgpStatusTarget> {
    return this.#byTitle.values();
  }

  of(kind: Resource, name: string): BgpStatusTarget {
    const resource = this.#byTitle.get(`${kind}/${name}`) ?? new BgpStatusTarget(kind, name);
    this.#byTitle.set(resource.title, resource);
    return resource;
  }

  /** Those that the `owner` of a decision means. */
  owners(owner: string): readonly BgpStatusTarget[] {
    if (owner === EVERY_ROUTING) return [...this.all()].filter(({ kind }) => isRoutingTopic(kind));
    const resource = this.#byTitle.get(owner);
    return resource === undefined ? [] : [resource];
  }

  /** Forgets one that neither the cluster nor a decision has. */
  forget(resource: BgpStatusTarget): void {
    const { observed, conclusion, awsConclusion, writes, recording, title } = resource;
    if (observed !== undefined || conclusion !== undefined) return;
    // aws-sync does not repeat its decision for a config that a restore of etcd brings back.
    if (awsConclusion !== undefined) return;
    if (writes.inFlight !== undefined || recording !== undefined) return;
    if (this.#byTitle.get(title) === resource) this.#byTitle.delete(title);
  }
}

export interface OwnBgpStatusState {
  readonly bgpStatuses: BgpStatuses;
}

export interface BgpStatusState extends BgpObjectState {
  readonly bgpStatuses: BgpStatuses;
}
