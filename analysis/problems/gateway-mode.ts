/** OVN-Kubernetes accepts VRF-lite with the shared gateway, but supports that only with uplinks. */
import { GATEWAY_CONFIG } from '../../core/annotations.ts';
import { listOf, parseJson, property } from '../../core/json.ts';
import { count } from '../../core/sentences.ts';
import { isVrfLite } from '../bgp/advertisements/vrf.ts';
import { advertisedNetworks, type Network } from '../bgp/routed/networks.ts';
import { transportOf } from '../bgp/routed/transport.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

const UNSUPPORTED_GATEWAY_MODE: Kind = {
  reason: 'UnsupportedGatewayMode',
  severity: 'warning',
  topic: 'BGP',
  headline: (number) => `${count(number, 'warning')} about BGP routing`,
};

/** Only a dump of OpenShift has the setting. Elsewhere the nodes report their mode. */
function showsSharedGateway(snapshot: Snapshot): boolean {
  const operator = snapshot
    .rawObjects('networks')
    ?.find(({ metadata }) => metadata.name === 'cluster');
  const gateway = property(
    operator,
    'spec',
    'defaultNetwork',
    'ovnKubernetesConfig',
    'gatewayConfig',
  );
  if (gateway !== undefined) return property(gateway, 'routingViaHost') !== true;
  return snapshot.assigner.nodes.values().some(({ observed }) => {
    const config = parseJson(observed?.annotations[GATEWAY_CONFIG] ?? '');
    return property(config, 'default', 'mode') === 'shared';
  });
}

export function gatewayModeProblemsOf(
  snapshot: Snapshot,
  { object, advertisements }: Network,
): readonly Problem[] {
  if (object === undefined) return [];
  const asking = advertisements.find(({ spec }) => isVrfLite(object.name, parseJson(spec)));
  if (asking === undefined) return [];
  const hasUplinks = listOf(property(parseJson(object.spec), 'uplinks')).length > 0;
  const isEvpn = transportOf(snapshot, object).transport === 'EVPN';
  if (hasUplinks || isEvpn || !showsSharedGateway(snapshot)) return [];
  return [
    {
      kind: UNSUPPORTED_GATEWAY_MODE,
      object: `routeadvertisements/${asking.name}`,
      cause:
        `the routes of network ${object.name} may carry no traffic: ` +
        'OVN-Kubernetes does not support VRF-lite with the shared gateway',
      remedy: 'use the local gateway (routingViaHost: true), or give the network uplinks',
    },
  ];
}

export const gatewayModeProblems = (snapshot: Snapshot): readonly Problem[] =>
  advertisedNetworks(snapshot).flatMap((network) => gatewayModeProblemsOf(snapshot, network));
