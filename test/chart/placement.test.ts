/** Where the chart puts its pods and its event log, by its values and by what the cluster has. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { asArgs, chart, objectsIn, Rendered, type Values } from '../../dev/controlplane/helm.ts';
import { steps } from '../hooks.ts';
import { type Installed, namespace, openInstalled } from './installed.ts';

interface Placed {
  readonly tolerations: readonly { readonly key: string; readonly tolerationSeconds?: number }[];
  readonly topologySpreadConstraints: readonly Readonly<Record<string, unknown>>[];
  readonly affinity: { readonly nodeAffinity: Readonly<Record<string, readonly unknown[]>> };
}

const controlPlane = 'node-role.kubernetes.io/control-plane';
const storage = 'storage.k8s.io/v1';
const watcherOf = (all: Rendered): Placed =>
  all.one('Deployment', 'sluice-watcher').spec.template.spec;
const natsOf = (all: Rendered): Placed => all.one('StatefulSet', 'sluice-nats').spec.template.spec;
const hasVolumes = (all: Rendered): boolean =>
  'volumeClaimTemplates' in all.one('StatefulSet', 'sluice-nats').spec;
const tolerated = ({ tolerations }: Placed): string[] =>
  tolerations.map(({ key, tolerationSeconds = '' }) =>
    `${key.split('/')[1]} ${tolerationSeconds}`.trim(),
  );

describe('the placement of the chart', function () {
  steps();
  let system: Installed;
  let usual: Rendered;

  before(async () => {
    system = await openInstalled();
    usual = await system.helm.objects();
  });
  after(() => system?.stop());

  async function helm(...args: readonly string[]): Promise<string> {
    const env = { KUBECONFIG: system.plane.kubeconfig };
    const { status, out, err } = await system.helm.run([...args, '-n', namespace], env);
    assert.equal(status, 0, err);
    return out;
  }

  /** Renders with access to the cluster. */
  async function seen(values: Values = {}, ...flags: readonly string[]): Promise<Rendered> {
    const text = await helm(
      'template',
      'sluice',
      chart,
      '--dry-run=server',
      ...flags,
      ...asArgs(values),
    );
    return new Rendered(objectsIn(text));
  }

  it('requires different nodes for the two replicas of each revision', () => {
    for (const name of usual.names('Deployment')) {
      const { replicas, selector, template } = usual.one('Deployment', name).spec;
      assert.equal(replicas, 2);
      assert.deepEqual(template.spec.topologySpreadConstraints[0], {
        topologyKey: 'kubernetes.io/hostname',
        maxSkew: 1,
        whenUnsatisfiable: 'DoNotSchedule',
        nodeTaintsPolicy: 'Ignore',
        labelSelector: selector,
        matchLabelKeys: ['pod-template-hash'],
      });
    }
  });

  it('gives the components an address for each NATS server', () => {
    const [{ env }] = usual.one('Deployment', 'sluice-bgp').spec.template.spec.containers;
    const urls = [0, 1, 2].map(
      (n) => `tls://sluice-nats-${n}.sluice-nats-headless.sluice.svc:4222`,
    );
    assert.deepEqual(env[0], { name: 'NATS_URL', value: urls.join() });
  });

  it('tells watcher and publisher if they have no standby', async () => {
    const told = (all: Rendered) =>
      ['watcher', 'publisher'].map((name) => {
        const [{ env }] = all.one('Deployment', `sluice-${name}`).spec.template.spec.containers;
        return env.find((one: { name: string }) => one.name === 'SLUICE_STANDBY')?.value;
      });
    assert.deepEqual(told(usual), [undefined, undefined]);
    assert.deepEqual(told(await system.helm.objects({ size: 'small' })), ['none', 'none']);
    const one = await system.helm.objects({ 'publisher.replicas': 1 });
    assert.deepEqual(told(one), [undefined, 'none']);
  });

  it('has no pod that `kubectl drain` refuses', () => {
    assert.doesNotMatch(JSON.stringify(usual.all), /emptyDir/);
  });

  it("adds to the user's tolerations and affinity", async () => {
    const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';
    const own = {
      weight: 50,
      preference: { matchExpressions: [{ key: 'a', operator: 'Exists' }] },
    };
    const slow = {
      key: 'node.kubernetes.io/unreachable',
      operator: 'Exists',
      effect: 'NoExecute',
      tolerationSeconds: 90,
    };
    const pod = watcherOf(
      await seen({ tolerations: [slow], affinity: { nodeAffinity: { [preferred]: [own] } } }),
    );
    assert.deepEqual(tolerated(pod), ['unreachable 90', 'control-plane', 'master', 'not-ready 20']);
    const ours = natsOf(usual).affinity.nodeAffinity[preferred] ?? [];
    assert.match(JSON.stringify(ours), /egress-assignable","operator":"DoesNotExist/);
    assert.deepEqual(pod.affinity.nodeAffinity[preferred], [own, ...ours]);
  });

  it('stays off the control plane where that is forbidden', async () => {
    const rosa = await seen({}, '--api-versions=managed.openshift.io/v1alpha1');
    for (const { all } of [rosa, await seen({ 'placement.controlPlane': false })])
      assert.doesNotMatch(JSON.stringify(all), /node-role/);
  });

  it('prefers nodes without egress IPs for the uninstall, but requires none', () => {
    const { affinity }: Placed = usual.one('Job', 'sluice-uninstall').spec.template.spec;
    assert.deepEqual(affinity, watcherOf(usual).affinity);
    assert.match(JSON.stringify(affinity), /egress-assignable","operator":"DoesNotExist/);
    assert.doesNotMatch(JSON.stringify(affinity), /required/);
  });

  it('does not leave the evicted pod of an uninstall Terminating on a dead node', async () => {
    const { api } = system.plane;
    const { spec } = usual.one('Job', 'sluice-uninstall').spec.template;
    const metadata = { name: 'sluice-uninstall', namespace: 'default' };
    await api.apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata });
    await api.apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: { ...spec, nodeName: 'dead' },
    });
    const path = '/api/v1/namespaces/default/pods/sluice-uninstall';
    assert.equal((await api.call('DELETE', path)).status, 200);
    assert.equal((await api.call('GET', path)).status, 404);
  });

  it('leaves finalizers alone that may belong to another operator', async () => {
    for (const values of [{ 'bgp.enabled': false }, { 'config.SLUICE_MODE': 'shadow' }]) {
      const job = (await seen(values)).one('Job', 'sluice-uninstall');
      assert.doesNotMatch(JSON.stringify(job), /--finalizers/);
    }
  });

  it('lets replicas share a node only if lasting taints leave too few', async () => {
    const node = (name: string, key: string): Promise<unknown> =>
      system.plane.api.apply({
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name, labels: { [key]: '' } },
        spec: { taints: [{ key, effect: 'NoSchedule' }] },
      });
    const policies = async (values?: Values): Promise<unknown[]> => {
      const all = await seen(values);
      return [watcherOf(all), natsOf(all)].map(
        (pod) => pod.topologySpreadConstraints[0]?.['nodeTaintsPolicy'],
      );
    };
    await node('control', controlPlane);
    await node('gpu', 'gpu');
    assert.deepEqual(await policies(), ['Honor', 'Honor']);
    await node('dead', 'node.kubernetes.io/unreachable');
    assert.deepEqual(await policies(), ['Ignore', 'Honor']);
    assert.deepEqual(await policies({ tolerations: [{ key: 'gpu' }] }), ['Ignore', 'Ignore']);
    assert.deepEqual(await policies({ nodeSelector: { [controlPlane]: '' } }), [
      'Ignore',
      'Ignore',
    ]);
  });

  it('has volumes unless it sees that the cluster has none', async () => {
    assert.equal(hasVolumes(usual), true);
    assert.equal(hasVolumes(await seen({ 'nats.storage.className': 'later' })), true);
    await system.plane.api.apply({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'by-hand' },
      spec: {
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '10Gi' },
        hostPath: { path: '/data' },
      },
    });
    assert.equal(hasVolumes(await seen()), false);
    assert.equal(hasVolumes(await seen({ 'nats.replicas': 1 })), true);
  });

  it('keeps the volumes of an installation, also with the values of an older chart', async () => {
    const older = join(system.plane.folder, 'older');
    cpSync(chart, older, { recursive: true });
    const values = readFileSync(join(chart, 'values.yaml'), 'utf8');
    writeFileSync(
      join(older, 'values.yaml'),
      values.replace(/^placement:\n( .*\n)+|^ +persistent:.*/gm, ''),
    );
    await helm('install', 'sluice', older, '--create-namespace', ...asArgs({ 'nats.replicas': 1 }));
    await helm('upgrade', 'sluice', chart, '--reuse-values', '--set=nats.replicas=3');
    const upgraded = new Rendered(objectsIn(await helm('get', 'manifest', 'sluice')));
    assert.equal(hasVolumes(upgraded), true);
    assert.deepEqual(watcherOf(upgraded), watcherOf(usual));
    await assert.rejects(
      seen({ 'nats.storage.persistent': false }),
      /delete statefulset sluice-nats/,
    );
  });

  it('says that it runs without volumes, and stays so when a StorageClass comes', async () => {
    const set = `/apis/apps/v1/namespaces/${namespace}/statefulsets/sluice-nats`;
    await system.plane.api.delete(set);
    assert.match(await helm('upgrade', 'sluice', chart, ...asArgs({})), /WITHOUT VOLUMES/);
    const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
    await system.plane.api.call('POST', `/apis/${storage}/storageclasses`, {
      apiVersion: storage,
      kind: 'StorageClass',
      metadata: { name: 'disks', annotations },
      provisioner: 'disks.example',
    });
    assert.equal(hasVolumes(await seen()), false);
    await system.plane.api.delete(set);
    assert.equal(hasVolumes(await seen()), true);
  });

  it('keeps NATS off a control plane that cannot mount its volumes', async () => {
    const driver = (name: string): Promise<unknown> =>
      system.plane.api.apply({
        apiVersion: storage,
        kind: 'CSINode',
        metadata: { name },
        spec: { drivers: [{ name: 'disks.example', nodeID: name }] },
      });
    await driver('gpu');
    assert.deepEqual(tolerated(natsOf(await seen())), []);
    await driver('control');
    assert.deepEqual(tolerated(natsOf(await seen())), ['control-plane', 'master']);
  });
});
