/** In a company's cluster, the commands name what keeps them from their answer. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { egressIPObject, nodeObject } from '../../../dev/cluster/objects.ts';
import { type ControlPlane, startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { freePort } from '../../../dev/controlplane/port.ts';
import { finish, start } from '../../cli/process.ts';
import { steps } from '../../hooks.ts';

const labelsOf = (component: string) => ({
  'app.kubernetes.io/part-of': 'sluice',
  'app.kubernetes.io/instance': 'edge',
  'app.kubernetes.io/component': component,
});
const namespace = 'network';
const DEPLOYMENT = `/apis/apps/v1/namespaces/${namespace}/deployments/watcher`;
const QUOTA = 'pods "watcher-1" is forbidden: failed quota: must specify limits.cpu';

describe('what keeps a command from its answer', function () {
  steps();
  let plane: ControlPlane;

  async function sluice(line: string, kubeconfig = plane.kubeconfig) {
    const words = [...line.split(' '), '--kubeconfig', kubeconfig];
    const { code, out, err } = await finish(start(words, {}));
    return { code, text: (out + err).replaceAll(/\s+/g, ' ') };
  }

  const podOf = (name: string, component: string, spec: object = {}) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels: labelsOf(component) },
    spec: { containers: [{ name: component, image: component }], ...spec },
  });

  before(async () => {
    plane = await startControlPlane({ nats: false });
    await plane.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
    await plane.api.apply(nodeObject('worker-1', 1));
    await plane.api.apply(egressIPObject('web', ['10.0.1.1']));
  });
  after(() => plane?.stop());

  it('is the login after a logout, and no right is advised for the anonymous user', async () => {
    const loggedOut = join(plane.folder, 'logged-out');
    const text = readFileSync(plane.kubeconfig, 'utf8');
    writeFileSync(loggedOut, text.replace(/^( +)token: .*/m, '$1token: ""'));
    const lines = [
      'status',
      'check',
      'status --direct',
      'nodes',
      'reach web --echo http://a.example',
    ];
    for (const line of [...lines, 'drain worker-1']) {
      const said = await sluice(line, loggedOut);
      assert.match(said.text, /nobody is logged in\. Log in/, line);
      assert.doesNotMatch(said.text, /rolebinding|--direct|your rights/, line);
      assert.equal(said.code, lines.includes(line) ? 69 : 1, line);
    }
  });

  it('is the Role for a user without rights', async () => {
    assert.match((await sluice('status --as eve')).text, /--role=sluice-reader --user=eve/);
    assert.equal((await sluice('check --as eve')).code, 0);
  });

  it('is the refusal of the pods, if a release has none', async () => {
    const labels = labelsOf('watcher');
    const template = { metadata: { labels }, spec: podOf('', 'watcher').spec };
    const spec = { replicas: 2, selector: { matchLabels: labels }, template };
    const metadata = { name: 'watcher', namespace, labels };
    await plane.api.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec });
    const conditions = [{ type: 'ReplicaFailure', status: 'True', message: QUOTA }];
    await plane.api.patch(`${DEPLOYMENT}/status`, { status: { conditions } });
    const [check, status] = [await sluice('check'), await sluice('status')];
    for (const { text } of [check, status]) {
      assert.ok(text.includes(`release edge in namespace network has no pods (${QUOTA})`), text);
      assert.doesNotMatch(text, /helm install|another --context/);
    }
    assert.deepEqual([check.code, status.code], [1, 69]);
  });

  it('is the number of replicas, if that is zero', async () => {
    await plane.api.patch(`${DEPLOYMENT}/status`, { status: { conditions: [] } });
    await plane.api.patch(DEPLOYMENT, { spec: { replicas: 0 } });
    assert.match(
      (await sluice('status')).text,
      /no pods, because its Deployments are scaled to zero/,
    );
  });

  it('is nothing for the support bundle, if a pod has no node', async () => {
    await plane.api.apply(podOf('watcher-1', 'watcher'));
    const { text } = await sluice(`support-bundle --file ${join(plane.folder, 'bundle.tar.gz')}`);
    for (const file of ['log', 'metrics.txt', 'readyz.txt'])
      assert.match(text, new RegExp(`watcher-1\\.${file} … \\d+ kB`));
  });

  it('is the kubelet or the WebSocket, if the port of NATS is not forwarded', async () => {
    const { api } = plane;
    const addresses = [{ type: 'InternalIP', address: '127.0.0.1' }];
    const daemonEndpoints = { kubeletEndpoint: { Port: await freePort() } };
    await api.patch('/api/v1/nodes/worker-1/status', { status: { addresses, daemonEndpoints } });
    const stringData = { username: 'sre', password: 'secret', 'ca.crt': 'unused' };
    const metadata = { name: 'edge-nats-sre', namespace };
    await api.apply({ apiVersion: 'v1', kind: 'Secret', metadata, stringData });
    await api.apply(
      podOf('nats-0', 'nats', { nodeName: 'worker-1', serviceAccountName: 'edge-nats' }),
    );
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    await api.patch(`/api/v1/namespaces/${namespace}/pods/nats-0/status`, { status });
    for (const line of ['status', 'check']) {
      const { text } = await sluice(line);
      assert.match(text, /cannot reach the kubelet, or a proxy on the way blocks WebSockets/);
      assert.equal(text.includes('add --direct'), line === 'status', text);
    }
    assert.match((await sluice('status --direct')).text, /objects only/);
  });
});
