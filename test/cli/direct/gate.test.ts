/** `plan --fail-on` passes only what it has judged. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LAST_APPLIED } from '../../../core/annotations.ts';
import { chart } from '../../../dev/controlplane/helm.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { egressIP } from './aws-dump.ts';
import { advertisements, fabricNode, peering, router, tenant } from './fabric.ts';
import { objectOf, said } from './hand-written.ts';

const manifest = (apiVersion: string, kind: string, rest: object) => ({
  apiVersion,
  kind,
  metadata: { name: 'mail' },
  ...rest,
});
const namespaceWith = (labels: object) =>
  manifest('v1', 'Namespace', { metadata: { name: 'web', labels } });
const mail = manifest('k8s.ovn.org/v1', 'EgressIP', {
  spec: { egressIPs: ['192.0.2.60'], namespaceSelector: { matchLabels: { team: 'gold' } } },
});
const kustomization = (more = {}) =>
  manifest('kustomize.config.k8s.io/v1beta1', 'Kustomization', { resources: ['0.yaml'], ...more });

const application = (helm: object) =>
  manifest('argoproj.io/v1alpha1', 'Application', { spec: { source: { chart: 'tenant', helm } } });
const managing = (managedNamespaceMetadata: unknown, options = ['CreateNamespace=true']) => {
  const syncPolicy = { syncOptions: options, managedNamespaceMetadata };
  const spec = { destination: { namespace: 'web' }, syncPolicy };
  return manifest('argoproj.io/v1alpha1', 'Application', { spec });
};
const ovnSettings = { enableEgressIp: true, egressIpHealthCheckPort: 9107 };
const ownValues = readFileSync(join(chart, 'values.yaml'), 'utf8');

/** n1 is the only router. `applied` are the labels that the last manifest gave the namespace. */
function cluster(applied: object = { cost: 'a' }) {
  const annotations = { [LAST_APPLIED]: JSON.stringify(namespaceWith(applied)) };
  return [
    ...[1, 2, 3].map((index) => fabricNode(index)),
    objectOf('v1', 'Namespace', 'web', {}, { labels: { team: 'web', cost: 'a' }, annotations }),
    egressIP('web', { '192.0.2.50': 'n2' }),
    ...tenant('gold'),
    advertisements(),
    peering([''], { matchLabels: { 'kubernetes.io/hostname': 'n1' } }),
    ...router(1, { '': 'Established' }),
  ];
}

async function gate(files: readonly object[], objects = cluster()) {
  const folder = temporaryFolder();
  try {
    for (const [index, file] of files.entries())
      writeFileSync(join(folder, `${index}.yaml`), JSON.stringify(file));
    const { code, out, err } = await said(objects, `plan --fail-on problem -f ${folder}`);
    return { code, text: out + err };
  } finally {
    removeFolder(folder);
  }
}

describe('plan --fail-on', () => {
  const passing = {
    'a good EgressIP beside existing BGP': [mail],
    'unrelated kinds': [mail, manifest('v1', 'ConfigMap', { data: { kind: 'EgressIP' } })],
    'an Application with other values': [application({ values: 'egress: {ipBlock: 10.0.0.0/8}' })],
    'the Application of Sluice, with all its values': [application({ values: ownValues })],
    'the values of OVN-Kubernetes': [
      application({ valuesObject: { global: ovnSettings } }),
      application({ values: 'global:\n  enableEgressIp: true\n  egressIpHealthCheckPort: 9107' }),
      application({ parameters: [{ name: 'global.enableEgressIp', value: 'true' }] }),
    ],
    'an Application that keeps the label of its namespace': [managing({ labels: { team: 'web' } })],
    'an Application without labels, beside a label set by hand': [managing({ labels: null })],
    'an Application that does not create its namespace': [managing({ labels: { team: 'a' } }, [])],
    'an Application whose namespace has a manifest': [
      namespaceWith({ team: 'web' }),
      managing({ labels: { team: 'other' } }),
    ],
    'unchanged BGP': [advertisements()],
    'a kustomization that only lists the files': [mail, kustomization()],
    'an unchanged manifest of a namespace that was labelled by hand': [
      namespaceWith({ cost: 'a' }),
    ],
  };
  for (const [title, files] of Object.entries(passing))
    it(`passes ${title}`, async () => {
      const { code, text } = await gate(files);
      assert.equal(code, 0, text);
    });

  const policy = { spec: { 'object-templates': [{ objectDefinition: mail }] } };
  const leftOut: readonly [RegExp, ...object[]][] = [
    [/cannot judge hand-written BGP/, advertisements({ targetVRF: 'other' })],
    [/oc process --local/, manifest('template.openshift.io/v1', 'Template', { objects: [mail] })],
    [
      /policytools/,
      manifest('policy.open-cluster-management.io/v1', 'ConfigurationPolicy', policy),
    ],
    [/namespace is invalid: metadata.labels.team/, managing({ labels: { team: '$TEAM' } })],
    [/kubectl kustomize/, mail, kustomization({ patches: [{ patch: '[]' }] })],
  ];
  for (const [advice, ...files] of leftOut)
    it(`does not pass what it leaves out: ${advice.source}`, async () => {
      const { code, text } = await gate(files);
      assert.match(text, advice);
      assert.equal(code, 3, text);
    });

  const charts = {
    text: application({ values: 'name: mail\negressip: 192.0.2.50' }),
    'nested text': application({ values: 'egress:\n  ips: [192.0.2.50]' }),
    'beside a setting of OVN-Kubernetes': application({
      valuesObject: { ...ovnSettings, egressIp: '192.0.2.50' },
    }),
    parameters: application({ parameters: [{ name: 'egress.ip', value: '192.0.2.50' }] }),
    'an ApplicationSet': manifest('argoproj.io/v1alpha1', 'ApplicationSet', {
      spec: { template: { spec: { sources: [{ helm: { valuesObject: { egressIPs: [] } } }] } } },
    }),
    'a HelmRelease': manifest('helm.toolkit.fluxcd.io/v2', 'HelmRelease', {
      spec: { values: { tenants: [{ egress: { ip: '192.0.2.50' } }] } },
    }),
  };
  for (const [form, file] of Object.entries(charts))
    it(`does not pass a chart whose values name an egress IP: ${form}`, async () => {
      const { code, text } = await gate([file]);
      assert.match(text, /render it: helm template/);
      assert.equal(code, 3, text);
    });

  it('fails a manifest that drops the selected label', async () => {
    const { code, text } = await gate([namespaceWith({ cost: 'a' })], cluster({ team: 'web' }));
    assert.equal(code, 2, text);
  });

  it('fails an Application that takes the selected label from its namespace', async () => {
    const replacing = ['CreateNamespace=true', 'Replace=true'];
    for (const file of [managing({ labels: { team: 'other' } }), managing({}, replacing)]) {
      const { code, text } = await gate([file]);
      assert.match(text, /^web +lose/m);
      assert.equal(code, 2, text);
    }
  });

  it('fails the loss of the only router of hand-written BGP, and of no other node', async () => {
    assert.equal((await said(cluster(), 'plan --fail-on problem --lose n1')).code, 2);
    assert.equal((await said(cluster(), 'plan --fail-on problem --lose n3')).code, 0);
  });
});
