/** What BGP routing must know about a cluster where no Network.operator says it (rule B4). */
import { parseCidr } from '../../../core/address.ts';
import type { Fact } from '../../../core/events/fact.ts';
import { listOf, property, same, textOf } from '../../../core/json.ts';
import { FRR_NAMESPACE, SERVICE_CIDRS } from '../../../core/kinds.ts';
import type { KubeObject, WatchEvent } from '../../../core/ports.ts';
import { list } from '../../../core/sentences.ts';
import type { Settings } from '../actions.ts';
import type { Change, ObjectCache } from './cache.ts';
import type { ObservedObject } from './kinds.ts';

export const CLUSTER_NETWORKS = 'clusternetworks/cluster';

/** Far more than any cluster has; the fact must stay small. */
const MOST_SERVICE_NETWORKS = 1_000;

export class ClusterNetworks {
  /** ServiceCIDR → its networks; undefined = they were not listed. */
  #services: Map<string, readonly string[]> | undefined;
  /** The server does not serve ServiceCIDRs, or does not let the watcher list them. */
  #isUnavailable = false;

  observe(event: WatchEvent): void {
    if (event.collection !== SERVICE_CIDRS) return;
    if (event.kind === 'NotServed') this.#isUnavailable = true;
    else if (event.kind === 'Replaced') this.#services = new Map(event.objects.map(entryOf));
    else if (event.kind === 'Upserted') this.#services?.set(...entryOf(event.object));
    else this.#services?.delete(event.name);
  }

  /**
   * The fact that brings the log up to date. Without a Network.operator, bgp waits for it: so it
   * comes only when the service networks are known, or cannot be known.
   */
  change(
    { frrNamespace = FRR_NAMESPACE, clusterCidrs: reserved = [] }: Settings,
    operator: ObjectCache<ObservedObject>,
    reported: Fact | undefined,
  ): Change | undefined {
    const hasOperator = operator.listed && operator.missed === 0;
    if (!hasOperator && this.#services === undefined && !this.#isUnavailable) return undefined;
    const isUsual = hasOperator && frrNamespace === FRR_NAMESPACE && reserved.length === 0;
    if (isUsual && reported === undefined) return undefined;
    // A starting API server does not serve them yet.
    const before = reported?.kind === 'ClusterNetworksObserved' ? reported.services : [];
    const services = hasOperator ? [] : (this.#listed() ?? before);
    const event: Fact = { kind: 'ClusterNetworksObserved', frrNamespace, services, reserved };
    if (same(reported, event)) return undefined;
    const parts = [
      `frr-k8s runs in ${frrNamespace}`,
      ...(hasOperator ? [] : [`service networks: ${list(services, 10) || 'unknown'}`]),
      ...(reserved.length === 0 ? [] : [`reserved: ${list(reserved, 10)}`]),
    ];
    return { event, summary: parts.join('; ') };
  }

  #listed(): readonly string[] | undefined {
    if (this.#services === undefined) return undefined;
    const all = new Set([...this.#services.values()].flat());
    return [...all].toSorted().slice(0, MOST_SERVICE_NETWORKS);
  }
}

function entryOf({ metadata, spec }: KubeObject): [name: string, cidrs: readonly string[]] {
  const texts = listOf(property(spec, 'cidrs')).map(textOf);
  return [metadata.name, texts.filter((text) => parseCidr(text) !== undefined)];
}
