/** What the controllers of Kubernetes report about Deployments and StatefulSets; no pod runs. */
import type { Api } from '../../dev/controlplane/api.ts';
import { namespace } from './installed.ts';

const apps = `/apis/apps/v1/namespaces/${namespace}`;

interface Workload {
  readonly metadata: { readonly name: string; readonly uid: string; readonly generation: number };
  readonly spec: {
    readonly replicas: number;
    readonly selector: { readonly matchLabels: Readonly<Record<string, string>> };
    readonly template: object;
  };
  readonly status: { readonly observedGeneration?: number };
}

/** Reports on each changed workload: all its pods exist, and either all or none are ready. */
export async function reportWorkloads(api: Api, podsStart: boolean): Promise<void> {
  for (const kind of ['deployments', 'statefulsets']) {
    const workloads: readonly Workload[] = (await api.get(`${apps}/${kind}`)).items;
    for (const workload of workloads) {
      const { name, generation } = workload.metadata;
      if (workload.status.observedGeneration === generation) continue;
      const { replicas } = workload.spec;
      const ready = podsStart ? replicas : 0;
      const counts = { replicas, readyReplicas: ready, availableReplicas: ready };
      if (kind === 'deployments') await reportReplicaSet(api, workload, counts);
      const progress = podsStart ? 'NewReplicaSetAvailable' : 'ReplicaSetUpdated';
      const conditions = [
        { type: 'Available', status: podsStart ? 'True' : 'False' },
        { type: 'Progressing', status: 'True', reason: progress },
      ];
      const ofKind = kind === 'deployments' ? { conditions } : { currentReplicas: replicas };
      await api.patch(`${apps}/${kind}/${name}/status`, {
        status: { ...counts, ...ofKind, updatedReplicas: replicas, observedGeneration: generation },
      });
    }
  }
}

/** Helm 3 judges a Deployment by the ReplicaSet that has its template. */
async function reportReplicaSet(api: Api, deployment: Workload, counts: object): Promise<void> {
  const { name, uid } = deployment.metadata;
  const { replicas, selector, template } = deployment.spec;
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name, uid, controller: true };
  const metadata = { name, namespace, labels: selector.matchLabels, ownerReferences: [owner] };
  const spec = { replicas, selector, template };
  const applied = await api.apply({ apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata, spec });
  await api.patch(`${apps}/replicasets/${name}/status`, {
    status: { ...counts, observedGeneration: applied.metadata.generation },
  });
}
