/** Gives the processes of components the accounts, roles and admission policies of the chart. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Api, type ApiObject, pathOf } from './api.ts';
import type { ControlPlane } from './controlplane.ts';
import { asArgs, chart, helm3, objectsIn, Rendered, type Values } from './helm.ts';
import { mutatingPolicyVersion, untilPoliciesApply } from './policies.ts';
import { RELEASE_NAMESPACE } from './refusals.ts';
import { kubeconfigText } from './server.ts';

/** For `SLUICE_LOG_RECORD`: the one ConfigMap that the publisher may write. */
export const LOG_RECORD = `${RELEASE_NAMESPACE}/sluice-log`;

/** The settings by which the chart chooses roles and policies. */
const deciding: readonly string[] = [
  'SLUICE_MODE',
  'SLUICE_TAKE_OVER',
  'SLUICE_FRR_NAMESPACE',
  'SLUICE_MACHINE_API',
];

const rightsKinds = /^(ServiceAccount|(Cluster)?Role(Binding)?|\w+AdmissionPolicy(Binding)?)$/;

/** `PoolsWebhook` reads these objects, and plays their pods. */
const isOfWebhook = ({ metadata }: ApiObject): boolean =>
  metadata.labels?.['app.kubernetes.io/component'] === 'pools-webhook';

interface Release {
  readonly args: string;
  readonly objects: readonly ApiObject[];
}

const releases = new WeakMap<ControlPlane, Release>();

/**
 * Applies the rights that the chart has for these settings and values, and removes those of an
 * earlier call that it no longer has. Resolves when the API server enforces them.
 */
export async function installRights(
  plane: ControlPlane,
  env: NodeJS.ProcessEnv = {},
  values: Values = {},
): Promise<void> {
  const given = deciding.filter((name) => env[name]);
  const config = Object.fromEntries(given.map((name) => [`config.${name}`, env[name]]));
  const claims = env['SLUICE_CLAIMS'] === 'on' ? { 'claims.enabled': true } : {};
  const args = asArgs({ ...config, ...claims, ...values });
  const before = releases.get(plane);
  if (before?.args === args.join(' ')) return;
  const rendered = await render(plane, args);
  const objects = rendered.all.filter((one) => rightsKinds.test(one.kind) || isOfWebhook(one));
  const record = rendered.one('ConfigMap', 'sluice-log') as ApiObject;
  const { api } = plane;
  await createNamespaces(api, objects);
  await Promise.all([...objects, record].map((object) => api.apply(object)));
  const wanted = new Set(objects.map(pathOf));
  const outdated = (before?.objects ?? []).map(pathOf).filter((path) => !wanted.has(path));
  await Promise.all(outdated.map((path) => api.call('DELETE', path)));
  await untilPoliciesApply(api);
  releases.set(plane, { args: args.join(' '), objects });
}

/** As at an installation, the chart looks at the cluster: beside another controller it differs. */
async function render(
  { api, kubeconfig }: ControlPlane,
  args: readonly string[],
): Promise<Rendered> {
  const helm = await helm3();
  const command = ['template', 'sluice', chart, '-n', RELEASE_NAMESPACE, '--dry-run=server'];
  const served = await servedArgs(api);
  const { status, out, err } = await helm.run([...command, ...served, ...args], {
    KUBECONFIG: kubeconfig,
  });
  if (status !== 0) throw new Error(`the chart cannot be rendered: ${err}`);
  return new Rendered(objectsIn(out)).withoutHooks;
}

/** `helm template` does not ask the server for its kinds. */
async function servedArgs(api: Api): Promise<readonly string[]> {
  const version = await mutatingPolicyVersion(api);
  const { status } = await api.call('GET', `/apis/${version}/mutatingadmissionpolicies?limit=1`);
  if (status === 200) return [`--api-versions=${version}/MutatingAdmissionPolicy`];
  const { major, minor } = await api.get('/version');
  // A chart that is given any kind does not infer the policy from the version.
  return ['--api-versions=v1/Node', `--kube-version=${major}.${Number.parseInt(minor, 10)}.0`];
}

async function createNamespaces(api: Api, objects: readonly ApiObject[]): Promise<void> {
  for (const name of new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))) {
    const { status, body } = await api.call('POST', '/api/v1/namespaces', { metadata: { name } });
    if (status !== 201 && status !== 409) throw new Error(`namespace ${name}: ${body?.message}`);
  }
}

/** Writes a kubeconfig with the token of a component's ServiceAccount, and returns its path. */
export async function kubeconfigOf(
  plane: ControlPlane,
  component: string,
  folder: string = plane.folder,
): Promise<string> {
  const token = await tokenOf(plane.api, RELEASE_NAMESPACE, `sluice-${component}`);
  const file = join(folder, `kubeconfig-${component}`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, kubeconfigText({ server: plane.server, token, ca: plane.ca }), {
    mode: 0o600,
  });
  return file;
}

/** No kubelet renews the token, and `make up` may run for days. */
const tokenSeconds = 365 * 24 * 3_600;

/** Requests a token of a ServiceAccount. */
export async function tokenOf(api: Api, namespace: string, account: string): Promise<string> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`;
  const spec = { expirationSeconds: tokenSeconds };
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec };
  const { status, body } = await api.call('POST', path, request);
  if (status !== 201) throw new Error(`no token for ${account}: ${status} ${body?.message}`);
  return body.status.token as string;
}
