/** How a pod network carries its packets between nodes. */
import type { ManagedObject } from '../../../core/events/bgp.ts';
import { parseJson, property, textOf } from '../../../core/json.ts';
import type { Snapshot } from '../../snapshot.ts';

export interface Transport {
  /** `NoOverlay` or `EVPN`; absent = the usual tunnels. */
  readonly transport?: string;
  /** A pod leaves the cluster with the address of its node, although the network is advertised. */
  readonly outboundSNAT?: true;
}

/** `network` is a ClusterUserDefinedNetwork; undefined = the default network. */
export function transportOf({ bgp }: Snapshot, network: ManagedObject | undefined): Transport {
  const spec = parseJson((network ?? bgp.object('Network', 'cluster'))?.spec ?? '');
  const settings = property(spec, 'network');
  const transport = textOf(property(settings, 'transport'));
  const nat = property(settings, 'noOverlay', 'outboundSNAT');
  return {
    ...(transport !== '' && transport !== 'Geneve' && { transport }),
    ...(nat === 'Enabled' && { outboundSNAT: true }),
  };
}
