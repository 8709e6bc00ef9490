/** A stand-in for OpenShift's network operator: it keeps applying its objects by force. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { property } from '../../core/json.ts';
import { NEWEST, type ReleaseName, releaseOf } from './built-in/releases.ts';
import { BUILT_IN_ACCOUNT, BUILT_IN_NAMESPACE } from './built-in/requests.ts';
import { type Api, type ApiObject, pathOf } from '../controlplane/api.ts';
import { chartCrds } from '../controlplane/crd.ts';
import { chart, objectsIn } from '../controlplane/helm.ts';

const namespace = BUILT_IN_NAMESPACE;
const rbac = 'rbac.authorization.k8s.io';

/** The CRD of EgressIP as the chart has it. */
export function sluiceCrd(): ApiObject {
  const crd = chartCrds('plain').find(({ spec }) => spec.names.plural === 'egressips');
  if (crd === undefined) throw new Error('the chart has no CRD of EgressIP');
  return crd;
}

/** As that release has it: it prunes conditions, unknown fields, and a selector that it ignores. */
export function platformCrd(release: ReleaseName = NEWEST): ApiObject {
  const crd = sluiceCrd();
  const [version] = property(crd, 'spec', 'versions') as readonly unknown[];
  const lacking = {
    spec: releaseOf(release).obeysSelectors ? [] : ['egressNodeSelector'],
    status: ['conditions'],
  };
  for (const [name, fields] of Object.entries(lacking)) {
    const part = property(version, 'schema', 'openAPIV3Schema', 'properties', name) as object;
    for (const field of fields)
      Reflect.deleteProperty(property(part, 'properties') as object, field);
    Reflect.deleteProperty(part, 'x-kubernetes-preserve-unknown-fields');
  }
  return { ...crd, metadata: { name: crd.metadata.name } };
}

/** Only the cluster manager may add a mark. */
const markPolicy = (): readonly ApiObject[] =>
  objectsIn(
    readFileSync(join(chart, 'policies/egressip-mark.yaml'), 'utf8').replace(/.*:sluice:.*\n/, ''),
  );

const identity: readonly ApiObject[] = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
  { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: BUILT_IN_ACCOUNT, namespace } },
  {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRole',
    metadata: { name: BUILT_IN_ACCOUNT },
    rules: [
      { apiGroups: [''], resources: ['nodes'], verbs: ['list', 'watch'] },
      {
        apiGroups: ['k8s.ovn.org'],
        resources: ['egressips'],
        verbs: ['get', 'list', 'watch', 'patch'],
      },
      { apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['create'] },
      { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['create', 'patch'] },
    ],
  },
  {
    apiVersion: `${rbac}/v1`,
    kind: 'ClusterRoleBinding',
    metadata: { name: BUILT_IN_ACCOUNT },
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: BUILT_IN_ACCOUNT },
    subjects: [{ kind: 'ServiceAccount', name: BUILT_IN_ACCOUNT, namespace }],
  },
];

const config: ApiObject = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'ovnkube-config', namespace },
  data: { 'ovnkube.conf': '[ovnkubernetesfeature]\nenable-egress-ip=true\n' },
};

/** No kubelet runs it. */
function deployment(release: number): ApiObject {
  const labels = { app: 'ovnkube-control-plane' };
  const container = {
    name: 'ovnkube-cluster-manager',
    image: `ovn-kubernetes:${release}`,
    command: ['ovnkube', '--config-file=/run/ovnkube-config/ovnkube.conf'],
    volumeMounts: [{ name: 'config', mountPath: '/run/ovnkube-config/' }],
  };
  const volumes = [{ name: 'config', configMap: { name: config.metadata.name } }];
  const pod = { serviceAccountName: BUILT_IN_ACCOUNT, containers: [container], volumes };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: labels.app, namespace },
    spec: {
      replicas: 2,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: pod },
    },
  };
}

export class NetworkOperator {
  readonly #api: Api;
  readonly #stop = new AbortController();
  /** The release of OVN-Kubernetes whose CRD it applies. */
  crd: ReleaseName;
  #release = 1;
  #running: Promise<void> | undefined;

  constructor(api: Api, crd: ReleaseName = NEWEST) {
    this.#api = api;
    this.crd = crd;
  }

  get objects(): readonly ApiObject[] {
    return [...identity, platformCrd(this.crd), ...markPolicy(), config, deployment(this.#release)];
  }

  /** Undoes each edit of its objects, and creates those that are missing. */
  async reconcile(): Promise<void> {
    for (const object of this.objects) {
      const path = `${pathOf(object)}?fieldManager=cluster-network-operator&force=true`;
      const type = 'application/apply-patch+yaml';
      const { status, body } = await this.#api.call('PATCH', path, object, type);
      if (status >= 300) throw new Error(`${path}: ${status} ${body?.message}`);
    }
    // As the kubelets would report it. Whether the cluster manager runs shows in its lease.
    const status = { replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2 };
    await this.#api.patch(`${pathOf(deployment(this.#release))}/status`, { status });
  }

  /** A new release of the platform. The caller restarts the cluster manager. */
  upgrade(): Promise<void> {
    this.#release++;
    return this.reconcile();
  }

  /** The real one does so every three minutes. `stop` throws what has failed. */
  keepReconciling(everyMs: number): void {
    const { signal } = this.#stop;
    this.#running = (async () => {
      while (await sleep(everyMs, true, { signal }).catch(() => false)) await this.reconcile();
    })();
    this.#running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }
}
