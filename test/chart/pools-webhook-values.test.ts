/** The webhook of pools as `helm template` and Argo CD render it, without seeing the cluster. */
import assert from 'node:assert/strict';
import {
  asArgs,
  chart,
  helm3,
  objectsIn,
  type Ran,
  Rendered,
  type Values,
} from '../../dev/controlplane/helm.ts';
import { WEBHOOK_NAME } from '../../dev/controlplane/pools-webhook.ts';
import { loopbackCertificate } from '../../dev/emulators/frrk8s/webhook.ts';
import { inPools } from './pools-cases.ts';

const OPENSHIFT: string = '--api-versions=security.openshift.io/v1';
const CONFIGURATION: readonly [string, string] = [
  'MutatingWebhookConfiguration',
  'sluice-keeps-status',
];

async function template(values: Values, ...flags: readonly string[]): Promise<Ran> {
  const all = asArgs({ ...inPools, 'nats.tls.existingSecret': 'nats', ...values });
  return (await helm3()).run([
    'template',
    'sluice',
    chart,
    '--kube-version=1.30.0',
    ...flags,
    ...all,
  ]);
}

async function render(values: Values, ...flags: readonly string[]): Promise<Rendered> {
  const { status, out, err } = await template(values, ...flags);
  assert.equal(status, 0, err);
  return new Rendered(objectsIn(out));
}

describe('the values of the webhook of pools', () => {
  const { ca, key } = loopbackCertificate();
  const own: Values = { 'poolsWebhook.tls.existingSecret': 'mine' };
  const managed: Values = { 'poolsWebhook.tls.certManagerCertificate': 'hook' };
  const bundle = (pem: string): Values => ({ ...own, 'poolsWebhook.tls.caBundle': pem });
  const refusals: Readonly<Record<string, readonly [Values, RegExp, ...string[]]>> = {
    'pools without it': [{ poolsWebhook: null }, /poolsWebhook.enabled=true.*no EgressIP can be/],
    'a named cloud': [{ 'config.SLUICE_PLATFORM_TYPE': 'GCP' }, /does not work on GCP/],
    'the API of a cloud': [{}, /on a cloud/, '--api-versions=cloud.network.openshift.io/v1'],
    'the small size': [{ size: 'small' }, /size=small does not work with pools/],
    'a new certificate at each sync': [{}, /each run would give the webhook a new certificate/],
    'a Secret without an authority': [own, /no ca.crt in the Secret mine/],
    'an authority without a Secret': [{ 'poolsWebhook.tls.caBundle': ca }, /needs.*existingSecret/],
    'a folded bundle': [bundle(ca.replaceAll('\n', ' ')), /caBundle is not readable/],
    'two authorities without a line break': [bundle(ca.trim() + ca), /caBundle is not readable/],
    'an authority that has lost a line': [bundle(ca.replace(/\n.+/, '')), /caBundle.* is damaged/],
    'a Certificate without its Secret': [managed, /needs poolsWebhook.tls.existingSecret/],
    'a Certificate beside a bundle': [{ ...managed, ...bundle(ca) }, /Remove \S+caBundle/],
    'a key in the bundle': [
      { ...own, 'poolsWebhook.tls.caBundle': ca + key },
      /schema[^]*caBundle/,
    ],
  };
  for (const [what, [values, message, ...flags]] of Object.entries(refusals))
    it(`refuse ${what}`, async () => assert.match((await template(values, ...flags)).err, message));

  it('leave the certificate to OpenShift, also with the values of an earlier release', async () => {
    const all = await render(
      { 'poolsWebhook.tls': null, 'poolsWebhook.resources': null },
      OPENSHIFT,
    );
    const { metadata, webhooks } = all.one(...CONFIGURATION);
    assert.equal(metadata.annotations['service.beta.openshift.io/inject-cabundle'], 'true');
    assert.doesNotMatch(JSON.stringify(webhooks), /caBundle/);
    const { annotations } = all.one('Service', WEBHOOK_NAME).metadata;
    const secretName = annotations['service.beta.openshift.io/serving-cert-secret-name'];
    const pod = all.one('Deployment', WEBHOOK_NAME).spec.template.spec;
    assert.deepEqual(pod.volumes, [{ name: 'tls', secret: { secretName } }]);
    assert.ok(!all.names('Secret').includes(secretName));
    assert.equal(pod.automountServiceAccountToken, false);
    assert.equal(pod.containers[0].resources.limits.memory, '256Mi');
  });

  it('leave the authority to cert-manager, also on OpenShift', async () => {
    const all = await render({ ...own, ...managed }, OPENSHIFT, '--namespace=egress');
    const { metadata, webhooks } = all.one(...CONFIGURATION);
    assert.deepEqual(metadata.annotations, { 'cert-manager.io/inject-ca-from': 'egress/hook' });
    assert.doesNotMatch(JSON.stringify(webhooks), /caBundle/);
    assert.equal(all.one('Service', WEBHOOK_NAME).metadata.annotations, undefined);
    const { volumes } = all.one('Deployment', WEBHOOK_NAME).spec.template.spec;
    assert.deepEqual(volumes, [{ name: 'tls', secret: { secretName: 'mine' } }]);
  });

  it('take two authorities, also with the line ends of Windows', async () => {
    const pem = `${ca.replaceAll('\n', '\r\n')}\n${ca.trim()}`;
    const { webhooks } = (await render(bundle(pem))).one(...CONFIGURATION);
    assert.equal(atob(webhooks[0].clientConfig.caBundle), pem);
  });

  it('take the Secret, the users and the clients that are given', async () => {
    const from = [{ ipBlock: { cidr: '10.128.0.2/32' } }];
    const given = { 'builtIn.users': ['manager'], 'networkPolicies.webhookClients': from };
    const all = await render({ ...own, ...given, 'poolsWebhook.tls.caBundle': ca }, OPENSHIFT);
    const { metadata, webhooks } = all.one(...CONFIGURATION);
    assert.equal(metadata.annotations, undefined);
    for (const { clientConfig } of webhooks) assert.equal(atob(clientConfig.caBundle), ca);
    assert.match(webhooks[0].matchConditions[0].expression, /in \['manager'\]$/);
    assert.deepEqual(all.one('NetworkPolicy', WEBHOOK_NAME).spec.ingress[0].from, from);
  });

  it('keep it beside the policy until it is switched off, and in no other way', async () => {
    const kindsWith = async (values: Values): Promise<readonly string[]> => {
      const { all } = await render(values, OPENSHIFT, '--kube-version=1.36.0');
      return all
        .map(({ kind }) => kind)
        .filter((kind) => kind.startsWith('Mutating'))
        .sort();
    };
    const policy = ['MutatingAdmissionPolicy', 'MutatingAdmissionPolicyBinding'];
    assert.deepEqual(await kindsWith({}), [...policy, 'MutatingWebhookConfiguration']);
    assert.deepEqual(await kindsWith({ 'poolsWebhook.enabled': false }), policy);
    assert.deepEqual(await kindsWith({ way: 'assist' }), []);
  });
});
