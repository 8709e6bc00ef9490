/** Objects of others: networks of an administrator, and what bgp-cloud-connector leaves. */
import { type Labels, MANAGED_BY, NETWORK_REF } from '../../../core/annotations.ts';
import type { BgpRouting, ManagedObject } from '../../../core/events/bgp.ts';
import { canonicalJson } from '../../../core/json.ts';
import type { BgpBench } from './bench.ts';
import { givenRouting } from './givens.ts';

export const CUDN = 'ClusterUserDefinedNetwork';
export const theirs: Labels = { [MANAGED_BY]: 'bgp-cloud-connector' };

export function withBeta(cluster: BgpBench): BgpBench {
  for (const plural of ['bgpcloudconfigurations', 'bgproutings'])
    cluster.observe({ kind: 'KindObserved', plural, served: true });
  return cluster;
}

export const reference = (
  name: string,
  networkRef: string,
  more: Partial<BgpRouting> = {},
): BgpRouting =>
  givenRouting(name, { api: 'v1beta1', network: '', subnets: [], networkRef, ...more });

export const layer3 = (cidr: string, role = 'Primary'): object => ({
  topology: 'Layer3',
  layer3: { role, subnets: [{ cidr }] },
});

/** With a namespace; by default its administrator has opted in. */
export function putNetwork(
  cluster: BgpBench,
  name: string,
  network: object = layer3('10.150.0.0/16'),
  labels: Labels = { [NETWORK_REF]: `uid-${name}` },
): ManagedObject {
  const label = name.replace('cluster-udn-', '');
  const spec = canonicalJson({
    namespaceSelector: { matchLabels: { 'cluster-udn': label } },
    network,
  });
  return cluster
    .namespace(`app-${label}`, label)
    .put(CUDN, name, { uid: `uid-${name}`, labels, spec });
}

export const advertisementsSpec = (networks: Labels, frrConfigurationSelector: object): string =>
  canonicalJson({
    nodeSelector: {},
    frrConfigurationSelector,
    networkSelectors: [
      {
        networkSelectionType: 'ClusterUserDefinedNetworks',
        clusterUserDefinedNetworkSelector: { networkSelector: { matchLabels: networks } },
      },
    ],
    advertisements: ['PodNetwork'],
  });
