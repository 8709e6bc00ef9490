/** `sluice post-render` as the post-renderer of a chart like that of OVN-Kubernetes. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { withoutBuiltIn } from '../../cli/post-render/manifests.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { helms, objectsIn, Rendered } from '../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';

const workload = (kind: string, name: string): string => `kind: ${kind}
apiVersion: apps/v1
metadata:
  name: ${name}
spec:
  template:
    spec:
      containers:
      - name: ovnkube
        env:
        - name: OVN_EGRESSIP_ENABLE
          value: "true"
        - name: OTHER
          value: "off"
      volumes:
      - secret: {defaultMode: 0644}
`;
const manager = workload('Deployment', 'ovnkube-control-plane');
const nodes = workload('DaemonSet', 'ovnkube-node');
const policy = `kind: ValidatingAdmissionPolicy
apiVersion: admissionregistration.k8s.io/v1
metadata:
  name: egressip-mark-annotation-validation
spec:
  matchConditions: [{name: marks, expression: "true"}]
`;
const manifests = [nodes, manager, policy].join('---\n');

describe('the post-renderer', () => {
  let folder = '';
  before(() => void (folder = temporaryFolder()));
  after(() => removeFolder(folder));

  it('switches off only the control plane, with Helm 3 and Helm 4', async () => {
    mkdirSync(join(folder, 'ovn/templates'), { recursive: true });
    writeFileSync(join(folder, 'ovn/Chart.yaml'), 'apiVersion: v2\nname: ovn\nversion: 1.0.0\n');
    writeFileSync(join(folder, 'ovn/templates/all.yaml'), manifests);
    const sluice = `exec '${process.execPath}' '${join(repository, 'cli/sluice.ts')}' "$@"`;
    writeFileSync(join(folder, 'sluice'), `#!/bin/sh\n${sluice}\n`, { mode: 0o755 });
    const env = {
      PATH: [folder, process.env['PATH']].join(delimiter),
      HELM_DATA_HOME: folder,
      HELM_PLUGINS: join(folder, 'plugins'),
    };
    const flags = ['--post-renderer', 'sluice', '--post-renderer-args', 'post-render'];
    for (const helm of await helms()) {
      if (helm.name === 'Helm 4') {
        const plugin = join(repository, 'helm/post-renderer');
        const { status, err } = await helm.run(['plugin', 'install', plugin], env);
        assert.equal(status, 0, err);
      }
      const { status, out, err } = await helm.run(['template', join(folder, 'ovn'), ...flags], env);
      assert.equal(status, 0, `${helm.name}: ${err}`);
      const rendered = new Rendered(objectsIn(out));
      const valueIn = (kind: string, name: string): string =>
        rendered.one(kind, name).spec.template.spec.containers[0].env[0].value;
      assert.equal(valueIn('Deployment', 'ovnkube-control-plane'), 'false', helm.name);
      assert.equal(valueIn('DaemonSet', 'ovnkube-node'), 'true', helm.name);
      assert.match(out, /username != "system:serviceaccount:sluice:sluice-publisher"/);
    }
  });

  it('keeps the meaning of everything else, and can run twice', () => {
    const once = withoutBuiltIn(manifests, 'me');
    assert.ok(once.startsWith(nodes));
    assert.match(once, /value: "off"[^]*value: "off"[^]*defaultMode: 420[^]*name: marks/);
    assert.equal(withoutBuiltIn(once, 'me'), once);
  });

  it('finds the objects wherever kubectl does', () => {
    const objects = objectsIn(manifests);
    const json = objects.map((object) => JSON.stringify(object));
    const forms = [
      manifests.replaceAll('---\n', '--- # the next one\n'),
      manifests.replaceAll('---\n', '...\n---\n---\n'),
      manifests.replaceAll('\n', '\r\n'),
      manifests.replaceAll('\n', '\r'),
      json.join('\n'),
      `{"apiVersion":"v1","kind":"List","items":[${json.join()}]}`,
    ];
    for (const text of forms)
      assert.match(
        withoutBuiltIn(text, 'me'),
        /value: "true"[^]*value: "false"[^]*not-sluice/,
        text,
      );
  });

  it('fails if it cannot switch the controller off', () => {
    for (const text of [nodes, manager.replace('OVN_EGRESSIP', 'OVN_RENAMED')])
      assert.throws(() => withoutBuiltIn(text, 'me'), /no Deployment ovnkube-control-plane with/);
    assert.throws(() => withoutBuiltIn(`${nodes}---\n${manager}[`, 'me'), /valid YAML \(line 34: /);
  });
});
