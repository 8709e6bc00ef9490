/** The release `sluice` on the cluster: its pods, and which of them lead. */
import assert from 'node:assert/strict';
import { type Cluster, until } from './cluster/cluster.ts';
import { type Build, workTree } from './cluster/images.ts';
import { nodesAreReady } from './cluster/lifecycle.ts';
import { documented } from './documented.ts';

export interface Pod {
  readonly name: string;
  readonly component: string;
  readonly node: string;
  readonly address: string;
  readonly isReady: boolean;
  readonly isDeleted: boolean;
  readonly restarts: number;
}

interface PodObject {
  readonly metadata: {
    readonly name: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly nodeName?: string; readonly restartPolicy: string };
  readonly status: {
    readonly podIP?: string;
    readonly conditions?: readonly { type: string; status: string }[];
    readonly containerStatuses?: readonly { restartCount: number }[];
  };
}

/** Runs the `helm install` of the manual, with `options` for its way; returns what it prints. */
export async function install(
  cluster: Cluster,
  build: Build = workTree,
  options = '',
): Promise<string> {
  const printed = documented('docs/install/install.md', 'helm install sluice');
  const command = printed.replace(workTree.chart, build.chart).replace(' --set way=assist', '');
  const notes = await cluster.shell(`${command.replace('IMAGE', build.image)} ${options} 2>&1`);
  await untilHealthy(cluster);
  return notes;
}

/** Without the pods of tests and hooks. */
export async function podsOf(cluster: Cluster): Promise<Pod[]> {
  const { items } = (await cluster.get('/api/v1/namespaces/sluice/pods')) as { items: PodObject[] };
  return items
    .filter(({ spec }) => spec.restartPolicy === 'Always')
    .map(({ metadata, spec, status }) => ({
      name: metadata.name,
      component: metadata.labels['app.kubernetes.io/component'] ?? '',
      node: spec.nodeName ?? '',
      address: status.podIP ?? '',
      isReady: status.conditions?.find(({ type }) => type === 'Ready')?.status === 'True',
      isDeleted: metadata.deletionTimestamp !== undefined,
      restarts: status.containerStatuses?.[0]?.restartCount ?? 0,
    }));
}

const ask = (cluster: Cluster, pod: Pod, portAndPath: string): Promise<string> =>
  cluster.run(['curl', '-sS', '--fail-with-body', '-m3', `http://${pod.address}:${portAndPath}`]);

interface RaftGroup {
  readonly leader?: string;
  readonly replicas?: readonly { current: boolean }[];
}

interface JetStream {
  readonly meta_cluster?: RaftGroup;
  readonly account_details?: readonly {
    stream_detail?: readonly { name: string; cluster?: RaftGroup }[];
  }[];
}

async function groupsOf(cluster: Cluster, pod: Pod): Promise<(RaftGroup & { name: string })[]> {
  const report = JSON.parse(await ask(cluster, pod, '8222/jsz?streams=1')) as JetStream;
  const streams = report.account_details?.flatMap((one) => one.stream_detail ?? []) ?? [];
  return [
    ...(report.meta_cluster ? [{ ...report.meta_cluster, name: 'meta' }] : []),
    ...streams.map(({ name, cluster: group }) => ({ ...group, name: name.replace('SLUICE_', '') })),
  ];
}

export interface Role {
  readonly pod: Pod;
  readonly role: 'active' | 'standby' | 'server' | 'leads' | 'silent';
  /** A component, a pod or a stream. */
  readonly of: string;
}

export async function rolesOf(cluster: Cluster): Promise<Role[]> {
  const ofPod = async (pod: Pod): Promise<Role[]> => {
    if (pod.component !== 'nats') {
      const isActive = /^sluice_leader(\{.*\})? 1$/m.test(await ask(cluster, pod, '8080/metrics'));
      return [{ pod, role: isActive ? 'active' : 'standby', of: pod.component }];
    }
    const led = (await groupsOf(cluster, pod)).filter(({ leader }) => leader === pod.name);
    const leads = led.map(({ name }): Role => ({ pod, role: 'leads', of: name }));
    return [{ pod, role: 'server', of: pod.name }, ...leads];
  };
  const pods = (await podsOf(cluster)).filter(({ address }) => address !== '');
  const roles = pods.map((pod) =>
    ofPod(pod).catch((): Role[] => [{ pod, role: 'silent', of: pod.name }]),
  );
  return (await Promise.all(roles)).flat();
}

/** Such as `active bgp, watcher; server sluice-nats-1`. */
export function describeRoles(roles: readonly Role[], node: string): string {
  const here = roles.filter(({ pod }) => pod.node === node);
  const parts = [...Map.groupBy(here, ({ role }) => role)].map(([role, all]) => {
    const names = all.map(({ of }) => of).sort();
    return `${role} ${names.join(', ')}`;
  });
  return parts.sort().join('; ') || 'nothing of Sluice';
}

interface Workload {
  readonly metadata: { readonly name: string; readonly generation: number };
  readonly spec: { readonly replicas: number };
  readonly status: Readonly<Record<string, number>>;
}

/** Waits until all rollouts are complete, all pods are ready, and all streams are current. */
export async function untilHealthy(cluster: Cluster): Promise<void> {
  await until('Sluice is healthy', async () => {
    const pods = await podsOf(cluster);
    const waiting = pods.filter((pod) => !pod.isReady || pod.isDeleted).map(({ name }) => name);
    assert.deepEqual(waiting, []);
    for (const kind of ['deployments', 'statefulsets']) {
      const { items } = await cluster.get(`/apis/apps/v1/namespaces/sluice/${kind}`);
      for (const { metadata, spec, status } of items as Workload[]) {
        const { observedGeneration, updatedReplicas = 0, readyReplicas = 0 } = status;
        const wanted = [metadata.generation, spec.replicas, spec.replicas];
        const seen = [observedGeneration, updatedReplicas, readyReplicas];
        assert.deepEqual(seen, wanted, `${metadata.name} is rolling out`);
      }
    }
    // After a short loss of power, Kubernetes still reports the dead pods as Ready.
    await Promise.all(pods.map((pod) => assertWorks(cluster, pod)));
    return pods.length > 0 && (await nodesAreReady(cluster));
  });
}

async function assertWorks(cluster: Cluster, pod: Pod): Promise<void> {
  if (pod.component === 'ui') return;
  await ask(cluster, pod, pod.component === 'nats' ? '8222/healthz' : '8080/readyz');
  if (pod.component !== 'nats') return;
  for (const { name, leader, replicas = [] } of await groupsOf(cluster, pod)) {
    assert.ok(leader, `${pod.name} knows no leader of ${name}`);
    const isCurrent = leader !== pod.name || replicas.every(({ current }) => current);
    assert.ok(isCurrent, `a replica of ${name} is behind`);
  }
}
