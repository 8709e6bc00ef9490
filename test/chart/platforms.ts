/** The objects by which `sluice check` recognises a platform, and the command that it prints. */
import assert from 'node:assert/strict';
import { type Api, type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { asArgs } from '../../dev/controlplane/helm.ts';
import { trial } from './installed.ts';
import { shell } from './runbook.ts';
import type { Site } from './site.ts';

const containers = [{ name: 'main', image: 'main' }];

/** The cluster manager of OVN-Kubernetes, with its EgressIP controller. */
export function clusterManager(namespace: string): ApiObject {
  const labels = { name: 'ovnkube-control-plane' };
  const env = [{ name: 'OVN_EGRESSIP_ENABLE', value: 'true' }];
  const spec = { containers: [{ name: 'ovnkube-cluster-manager', image: 'ovnkube', env }] };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: labels.name, namespace },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    status: { replicas: 1, readyReplicas: 1 },
  };
}

export const frrPod = (namespace: string, hostNetwork: boolean = true): ApiObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'frr-k8s', namespace, labels: { app: 'frr-k8s' } },
  spec: { containers, hostNetwork },
});

export const ovnConfig: ApiObject = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'ovn-config', namespace: 'ovn-kubernetes' },
  data: { net_cidr: '10.244.0.0/16/24', svc_cidr: '10.96.0.0/16' },
};

export const infrastructure = (type: string, topology: string = 'HighlyAvailable'): ApiObject => ({
  apiVersion: 'config.openshift.io/v1',
  kind: 'Infrastructure',
  metadata: { name: 'cluster' },
  status: { platformStatus: { type }, controlPlaneTopology: topology },
});

/** Creates the objects with their namespaces and statuses. */
export async function createAll(api: Api, objects: readonly ApiObject[]): Promise<void> {
  for (const { status, ...object } of objects) {
    const { namespace } = object.metadata;
    if (namespace !== undefined) {
      await api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
      const metadata = { name: 'default', namespace };
      await api.apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata });
    }
    await api.apply(object);
    if (status !== undefined) await api.patch(`${pathOf(object)}/status`, { status });
  }
}

/**
 * Runs the command that `sluice check` prints, with the values of a trial, and starts the
 * pods. Returns the flags of that command after the image.
 */
export async function installAsAdvised(site: Site): Promise<string> {
  const { out, err } = await site.sluice('check');
  const [, command, flags = ''] = /^ {2}(helm install .*=IMAGE ?(.*))$/m.exec(out) ?? [];
  assert.ok(command, out + err);
  const more = asArgs(trial).map((argument) => `'${argument}'`);
  const line = [command.replace('IMAGE', 'sluice'), ...more].join(' ');
  const installation = await shell(site.installed, `cd '${repository}'\n${line}`);
  assert.equal(installation.status, 0, installation.err);
  await site.start();
  return flags;
}
