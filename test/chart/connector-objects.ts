/** The objects that bgp-cloud-connector reads and writes. */
import { CLUSTER_UDN } from '../../core/annotations.ts';
import { FRR_NAMESPACE } from '../../core/kinds.ts';
import type { ApiObject } from '../../dev/controlplane/api.ts';
import { advertisementsSpec, theirs } from '../services/bgp/networks.ts';

type Labels = Readonly<Record<string, string>>;

const beta = 'networking.openshift.io/v1beta1';
const CUDN = 'ClusterUserDefinedNetwork';
const ROUTER = { bgp_router: 'true' };
const address = '10.0.1.47';

export const config: ApiObject = {
  apiVersion: beta,
  kind: 'BGPCloudConfiguration',
  metadata: { name: 'cluster' },
  spec: {
    platform: 'Manual',
    routerNodeSelector: ROUTER,
    bgp: {
      localASN: 65_001,
      peerGroups: [{ nodeSelector: ROUTER, neighbors: [{ address, remoteASN: 64_512 }] }],
    },
  },
};

export const routing = (name: string, spec: object): ApiObject => ({
  apiVersion: beta,
  kind: 'BGPRouting',
  metadata: { name },
  spec,
});

export const reference = (name: string): ApiObject =>
  routing(name, { networkRef: { kind: CUDN, name } });

export const advertisements = (
  name: string,
  labels: Labels,
  networks: Labels,
  frr: object = {},
): ApiObject => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: 'RouteAdvertisements',
  metadata: { name, labels },
  spec: JSON.parse(advertisementsSpec(networks, frr)),
});

export const network = (name: string, labels: Labels, topology: object): ApiObject => ({
  apiVersion: 'k8s.ovn.org/v1',
  kind: CUDN,
  metadata: { name, labels },
  spec: {
    namespaceSelector: { matchLabels: { [CLUSTER_UDN]: name.replace('cluster-udn-', '') } },
    network: topology,
  },
});

export const connectorFrr: ApiObject = {
  apiVersion: 'frrk8s.metallb.io/v1beta1',
  kind: 'FRRConfiguration',
  metadata: { name: 'bgp-cc-1', namespace: FRR_NAMESPACE, labels: theirs },
  spec: {
    nodeSelector: { matchLabels: ROUTER },
    bgp: {
      routers: [
        {
          asn: 65_001,
          neighbors: [
            { address, asn: 64_512, disableMP: true, toReceive: { allowed: { mode: 'all' } } },
          ],
        },
      ],
    },
  },
};
