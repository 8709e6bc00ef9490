/** The adapter to the Kubernetes API, and the EgressIP CRD, on a real kube-apiserver. */
import assert from 'node:assert/strict';
import { type OpenCluster, openCluster } from '../../../adapters/kubernetes/cluster.ts';
import { property, textOf } from '../../../core/json.ts';
import { kubeconfig } from '../../../adapters/kubernetes/kubeconfig.ts';
import type { KubeAnswer, KubeRequest, WatchEvent } from '../../../core/ports.ts';
import { type ControlPlane, startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { applyCrds, chartCrds } from '../../../dev/controlplane/crd.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { brief, egressIPs } from '../../adapters/kubernetes-setting.ts';
import { steps } from '../../hooks.ts';

const patient = new AbortController().signal;
const merge = 'application/merge-patch+json';
const defaultSelector = {
  matchExpressions: [{ key: 'k8s.ovn.org/egress-assignable', operator: 'Exists' }],
};

describe('the Kubernetes adapter, on a real kube-apiserver', () => {
  steps();
  let plane: ControlPlane;
  let cluster: OpenCluster;
  const stop = new AbortController();
  let events: AsyncIterator<readonly WatchEvent[]>;

  const see = async (): Promise<readonly string[]> => brief((await events.next()).value);
  const write = (request: KubeRequest): Promise<KubeAnswer> => cluster.request(request, patient);
  const patch = (name: string, contentType: string, body: unknown): Promise<KubeAnswer> =>
    write({ method: 'PATCH', path: `${egressIPs}/${name}`, contentType, body });
  const create = (name: string, spec: object): Promise<KubeAnswer> =>
    write({
      method: 'POST',
      path: egressIPs,
      contentType: 'application/json',
      body: { apiVersion: 'k8s.ovn.org/v1', kind: 'EgressIP', metadata: { name }, spec },
    });

  before(async () => {
    plane = await startControlPlane({ nats: false, crd: 'none' });
    cluster = openCluster({ ...(await kubeconfig(plane.kubeconfig)), absentMs: 100 });
    events = cluster.watch(egressIPs, stop.signal)[Symbol.asyncIterator]();
  });
  after(async () => {
    stop.abort();
    await cluster.close();
    await plane.stop();
  });

  it('reports that EgressIP is not served, and lists it as soon as it is', async () => {
    assert.deepEqual(await see(), ['NotServed']);
    const listed = see();
    for (const crd of chartCrds('plain')) {
      if (crd.spec.names.plural !== 'egressips') continue;
      const versions = structuredClone(crd.spec.versions);
      for (const version of versions) delete selectorOf(version)['default'];
      await plane.api.apply({ ...crd, spec: { ...crd.spec, versions } });
    }
    assert.deepEqual(await listed, ['Listed 0']);
    const created = await create('old', { egressIPs: ['10.0.1.9'], namespaceSelector: {} });
    assert.equal(created.status, 201);
    assert.equal(property(created.body, 'spec', 'egressNodeSelector'), undefined);
    const { resourceVersion } = property(created.body, 'metadata') as { resourceVersion: string };
    assert.deepEqual(await see(), [`Put old ${resourceVersion}`]);
  });

  it('reads the default selector even of objects that are older than the field', async () => {
    await applyCrds(plane.api, 'plain');
    const selector = await eventually('the new CRD is in effect', async () => {
      const old = await cluster.get(`${egressIPs}/old`, patient);
      return property(old.body, 'spec', 'egressNodeSelector');
    });
    assert.deepEqual(selector, defaultSelector);
  });

  it('gets the default selector if none is given, and keeps an empty one', async () => {
    const spec = { egressIPs: ['10.0.1.10'], namespaceSelector: {} };
    const web = await create('web', spec);
    assert.deepEqual(property(web.body, 'spec', 'egressNodeSelector'), defaultSelector);
    const all = await create('all', { ...spec, egressNodeSelector: {} });
    assert.deepEqual(property(all.body, 'spec', 'egressNodeSelector'), {});
    assert.equal((await create('bad', { egressIPs: ['10.0.1.11'] })).status, 422);
    assert.equal((await create('none', { ...spec, egressIPs: [] })).status, 201);
  });

  it('keeps an edited selector, and gets the default again when that is removed', async () => {
    const custom = { matchLabels: { pool: 'dmz' } };
    const type = 'application/json-patch+json';
    for (const value of [custom, {}, null]) {
      const edit = [{ op: 'replace', path: '/spec/egressNodeSelector', value }];
      const { body } = await plane.api.call('PATCH', `${egressIPs}/all`, edit, type);
      assert.deepEqual(body.spec.egressNodeSelector, value ?? defaultSelector);
    }
  });

  it('can remove the items of a status, but not write incomplete ones', async () => {
    const status = (items: unknown): Promise<KubeAnswer> =>
      patch('web', merge, { status: { items } });
    // In a merge patch null means to remove; a status may have other fields alone.
    assert.equal((await status(null)).status, 200);
    const jsonPatch = [{ op: 'add', path: '/status', value: { items: null } }];
    const nothing = await patch('web', 'application/json-patch+json', jsonPatch);
    assert.deepEqual([nothing.status, property(nothing.body, 'status')], [200, {}]);
    assert.equal((await status([{ egressIP: '10.0.1.10' }])).status, 422);
    assert.equal((await status([])).status, 200);
    const written = await status([{ egressIP: '10.0.1.10', node: 'worker-1' }]);
    const items = [{ egressIP: '10.0.1.10', node: 'worker-1' }];
    assert.deepEqual(property(written.body, 'status', 'items'), items);
  });

  it('cannot patch a new object with the same name', async () => {
    const merged = { metadata: { uid: 'another' }, status: { items: [] } };
    const byMerge = await patch('web', merge, merged);
    assert.equal(byMerge.status, 422);
    assert.match(byMerge.message, /uid/);
    const tested = [
      { op: 'test', path: '/metadata/uid', value: 'another' },
      { op: 'add', path: '/status', value: { items: [] } },
    ];
    assert.equal((await patch('web', 'application/json-patch+json', tested)).status, 422);
    assert.equal((await patch('missing', merge, merged)).status, 404);
    const web = await cluster.get(`${egressIPs}/web`, patient);
    const uid = textOf(property(web.body, 'metadata', 'uid'));
    assert.equal(
      (await patch('web', merge, { metadata: { uid }, status: { items: [] } })).status,
      200,
    );
  });

  it('detects whether EgressIP has a status subresource', async () => {
    assert.equal(await cluster.hasStatusSubresource(egressIPs, patient), false);
    await applyCrds(plane.api, 'status');
    // Discovery is updated apart from the paths that it lists.
    await eventually('discovery lists it', async () =>
      JSON.stringify(await plane.api.get('/apis/k8s.ovn.org/v1')).includes('egressips/status'),
    );
    assert.equal(await cluster.hasStatusSubresource(egressIPs, patient), true);
    assert.equal(await cluster.hasStatusSubresource('/api/v1/nodes', patient), true);
  });

  it('trusts only the configured certificate', async () => {
    const { server, token } = plane;
    const authorization = async (): Promise<string> => `Bearer ${token}`;
    const other = openCluster({ server, authorization });
    const answer = await other.get('/version', patient);
    assert.equal(answer.status, 0);
    assert.match(answer.message, /certificate/);
    await other.close();
    const careless = openCluster({ server, authorization, insecure: true });
    assert.equal((await careless.get('/version', patient)).status, 200);
    await careless.close();
  });
});

function selectorOf(version: unknown): Record<string, unknown> {
  const path = ['schema', 'openAPIV3Schema', 'properties', 'spec', 'properties'];
  return property(version, ...path, 'egressNodeSelector') as Record<string, unknown>;
}
