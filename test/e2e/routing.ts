/** A routed network on the cluster. Nothing speaks BGP: a sleeping pod stands for frr-k8s. */
import { ADVERTISEMENTS, CUDNS, NAMESPACES, NODES } from '../../core/kinds.ts';
import {
  config,
  namespace,
  networkOperator,
  node,
  routing,
} from '../../dev/cluster/bgp-objects.ts';
import type { ApiObject } from '../../dev/controlplane/api.ts';
import { platformCrds } from '../../dev/controlplane/crd.ts';
import { allFrrConfigurations, FRR_NAMESPACE } from '../../dev/emulators/frrk8s/objects.ts';
import { reconcile } from '../../dev/emulators/ovnk/reconcile.ts';
import { type Cluster, until } from './cluster/cluster.ts';
import { pauseImage } from './cluster/node-files.ts';

/** Without BGPSessionState, Sluice does not wait for sessions. */
const kinds = ['clusteruserdefinednetworks', 'frrconfigurations', 'routeadvertisements'];

const securityContext = {
  runAsUser: 65_532,
  runAsNonRoot: true,
  allowPrivilegeEscalation: false,
  capabilities: { drop: ['ALL'] },
  seccompProfile: { type: 'RuntimeDefault' },
};

const frrPod: ApiObject = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'frr-k8s', namespace: FRR_NAMESPACE, labels: { app: 'frr-k8s' } },
  spec: { nodeName: 'worker-1', containers: [{ name: 'frr', image: pauseImage, securityContext }] },
};

export const applyRoutingCrds = (cluster: Cluster): Promise<void> =>
  cluster.apply(platformCrds([...kinds, 'networks']));

/** Waits until Sluice has created an object of each kind. */
export async function createRouting(cluster: Cluster, subnet = '10.100.0.0/16'): Promise<void> {
  const labels = { ...node('a').metadata.labels, 'kubernetes.io/hostname': 'worker-1' };
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  await cluster.run(['kubectl', 'label', 'node', 'worker-1', ...pairs]);
  const network = [namespace('shop', 'prod'), routing('prod', 'prod', subnet)];
  await cluster.apply([networkOperator, frrPod, config(['a']), ...network]);
  await until('the network is advertised', async () => {
    return (await routedObjects(cluster)).length === kinds.length;
  });
}

/** One pass of the stand-in for OVN-Kubernetes, which accepts and advertises the network. */
export async function advertise(cluster: Cluster): Promise<void> {
  const all = async (collection: string) => (await cluster.get(collection)).items;
  const seen = {
    namespaces: await all(NAMESPACES),
    nodes: await all(NODES),
    networks: await all(CUDNS),
    advertisements: await all(ADVERTISEMENTS),
    configs: await all(allFrrConfigurations),
    // On 1.5, Sluice would add objects that need further passes.
    release: '1.4' as const,
  };
  const requests = reconcile(seen, Date.now());
  for (let next = requests.next(); !next.done; next = requests.next({ status: 200, message: '' })) {
    const { method, path, body, contentType } = next.value;
    const write = ['-X', method, '-H', `Content-Type: ${contentType}`, '--data-binary', '@-'];
    await cluster.run([...cluster.request(path), ...write], JSON.stringify(body ?? {}));
  }
}

/** A line for each, which changes when it is edited, replaced or deleted. */
export async function routedObjects(cluster: Cluster): Promise<string[]> {
  const { items } = JSON.parse(await cluster.shell(`kubectl get -A ${kinds.join()} -o json`));
  return (items as { kind: string; metadata: Record<string, string> }[]).map(
    ({ kind, metadata }) => `${kind} ${metadata['name']} ${metadata['resourceVersion']}`,
  );
}
