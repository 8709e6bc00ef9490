/** A cluster in which the built-in controller assigns, and what assist does to its nodes. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { EGRESS_ASSIGNABLE } from '../../core/annotations.ts';
import { BUILT_IN_LEASE, BUILT_IN_NAMESPACE } from '../../dev/emulators/built-in/requests.ts';
import { type Cluster, hub, until } from './cluster/cluster.ts';

/** For `helm install`: the four pods that docs/install/sizing.md recommends. */
export const smallInAssist = '--set way=assist --set size=small --set bgp.enabled=false';

/** It runs beside the API server, and so survives the loss of each node. */
export async function startBuiltIn(cluster: Cluster): Promise<void> {
  await cluster.shell(`kubectl create namespace ${BUILT_IN_NAMESPACE}
    kubectl apply --server-side -f helm/sluice/crds/k8s.ovn.org_egressips.yaml
    kubectl wait --for=condition=Established crd/egressips.k8s.ovn.org`);
  cluster.launch('built-in', [
    ...cluster.on(hub),
    'node',
    join(import.meta.dirname, 'cluster/built-in.ts'),
  ]);
  await until('the built-in controller has its lease', () => cluster.get(BUILT_IN_LEASE));
}

export async function hasLabel(cluster: Cluster, node: string): Promise<boolean> {
  const { metadata } = await cluster.get(`/api/v1/nodes/${node}`);
  return EGRESS_ASSIGNABLE in metadata.labels;
}

/** Waits until `sluice status` exits with 0, and has each address on its node. */
export const untilStatusIsFine = (cluster: Cluster): Promise<unknown> =>
  until('`sluice status` is fine', async () => {
    const text = await cluster.shell('sluice status 2>&1 && echo exit 0 || true');
    assert.match(text, /all on their nodes[\s\S]*^exit 0$/m);
    return true;
  });
