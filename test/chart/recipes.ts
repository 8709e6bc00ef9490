/** A new cluster on which the manual's commands with `helm template` run, with either Helm. */
import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { Context } from 'mocha';
import type { Api } from '../../dev/controlplane/api.ts';
import { type ControlPlane, startControlPlane } from '../../dev/controlplane/controlplane.ts';
import { RARE_GC, repository } from '../../dev/controlplane/go-module.ts';
import { helms, run } from '../../dev/controlplane/helm.ts';
import { temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { findTools } from '../../dev/controlplane/tools.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { lacks } from '../lacks.ts';

export const HELMS = ['Helm 3', 'Helm 4'] as const;

/** The options of bash. */
export const IN_A_SCRIPT: readonly string[] = ['-euo', 'pipefail'];
export const IN_A_TERMINAL: readonly string[] = [];

export interface NewCluster {
  readonly plane: ControlPlane;
  /** Runs commands in a folder that has the chart and the bundle. The last one must succeed. */
  shell(commands: string, options: readonly string[]): Promise<string>;
}

/** It has none of Sluice's CRDs. Skips the test if that Helm is missing. */
export async function newCluster(test: Context, helmName: string): Promise<NewCluster> {
  const helm = (await helms()).find(({ name }) => name === helmName);
  if (helm === undefined) lacks(test, `${helmName} is not built: run \`make tools\``);
  assert.ok(helm);
  const [bin, cwd] = [temporaryFolder(), temporaryFolder()];
  symlinkSync(helm.path, join(bin, 'helm'));
  for (const folder of ['helm', 'olm']) symlinkSync(join(repository, folder), join(cwd, folder));
  const kubectl = (await findTools(['kubectl'])).get('kubectl') ?? '';
  const plane = await startControlPlane({ nats: false, crd: 'none' });
  const PATH = [bin, dirname(kubectl), process.env['PATH']].join(delimiter);
  const env = { ...RARE_GC, PATH, KUBECONFIG: plane.kubeconfig, HOME: plane.folder };
  return {
    plane,
    async shell(commands, options) {
      const { status, out, err } = await run('bash', [...options, '-c', commands], { cwd, env });
      assert.equal(status, 0, `${commands}\n${out}${err}`);
      return out;
    },
  };
}

/** The APIs by which the chart recognises OpenShift, and ROSA or OpenShift Dedicated. */
export async function serveManagedOpenShift(api: Api): Promise<void> {
  for (const [group, name, kind, plural] of [
    ['security.openshift.io', 'v1', 'SecurityContextConstraints', 'securitycontextconstraints'],
    ['managed.openshift.io', 'v1alpha1', 'SubjectPermission', 'subjectpermissions'],
  ] as const) {
    const schema = { openAPIV3Schema: { type: 'object' } };
    const versions = [{ name, served: true, storage: true, schema }];
    await api.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: 'Cluster', names: { kind, plural }, versions },
    });
    await eventually(`${group} is served`, async () => {
      return (await api.call('GET', `/apis/${group}/${name}`)).status === 200;
    });
  }
}

/** What OpenShift and ROSA would refuse in the pods of NATS. */
export async function natsPods(api: Api) {
  const { spec } = await api.get('/apis/apps/v1/namespaces/sluice/statefulsets/sluice-nats');
  const { securityContext, tolerations = [] } = spec.template.spec;
  const keys = (tolerations as { key: string }[]).map(({ key }) => key);
  return {
    user: securityContext.runAsUser as number | undefined,
    toleratesControlPlane: keys.includes('node-role.kubernetes.io/control-plane'),
  };
}
