/** OVN-Kubernetes assigns egress IPs on each transport, but supports them only with its tunnels. */
import { PRIMARY_UDN } from '../../core/annotations.ts';
import type { ManagedObject } from '../../core/events/bgp.ts';
import { parseJson } from '../../core/json.ts';
import { count } from '../../core/sentences.ts';
import { LabelIndex } from '../../services/watcher/selection/by-label.ts';
import { transportOf } from '../bgp/routed/transport.ts';
import type { Snapshot } from '../snapshot.ts';
import { selectorAt } from '../bgp/egress-advertisements.ts';
import type { Kind, Problem } from './problem.ts';
import { egressIPsIn, namespacesIn, selectedBy } from '../why/selections.ts';

export const UNSUPPORTED_TRANSPORT: Kind = {
  reason: 'UnsupportedTransport',
  severity: 'warning',
  topic: 'SELECTORS',
  headline: (number) => `${count(number, 'EgressIP')} on an unsupported transport`,
};

/** Undefined stands for the default network. */
export const untunnelledIn = (snapshot: Snapshot): readonly (ManagedObject | undefined)[] =>
  [undefined, ...snapshot.bgp.objectsOf('ClusterUserDefinedNetwork')].filter(
    (network) => transportOf(snapshot, network).transport !== undefined,
  );

export function transportProblems(snapshot: Snapshot): readonly Problem[] {
  const namespaces = namespacesIn(snapshot);
  const egressIPs = egressIPsIn(snapshot);
  return untunnelledIn(snapshot).flatMap((network) => {
    const selector = network && selectorAt(parseJson(network.spec), 'namespaceSelector');
    const members = new LabelIndex(
      namespaces.filter(({ labels }) =>
        PRIMARY_UDN in labels ? selector?.matches(labels) : selector === undefined,
      ),
    );
    const sharedCause =
      `the network ${network?.name ?? 'default'} has the transport ` +
      `${transportOf(snapshot, network).transport}, where OVN-Kubernetes supports no egress IP`;
    return egressIPs
      .filter((egressIP) => selectedBy(egressIP, members)?.length)
      .map(({ name }) => ({
        kind: UNSUPPORTED_TRANSPORT,
        object: `egressip/${name}`,
        egressIPs: [name],
        cause: `${name} may have no effect: ${sharedCause}`,
        sharedCause,
        remedy: 'select only namespaces of networks with the default transport',
      }));
  });
}
