/** The kinds of OpenShift that only the tests of clouds need. */
import { kinds } from '../../../core/kinds.ts';
import type { Api, ApiObject } from '../../../dev/controlplane/api.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';

export const CREDENTIALS = 'openshift-cloud-credential-operator';
const REQUEST_API = 'cloudcredential.openshift.io/v1';

export const MACHINES = kinds.Machine.collection;
export const REQUESTS = `/apis/${REQUEST_API}/credentialsrequests`;

/** As far as hooks need it: they are a list with names as keys. */
const hooks = {
  type: 'array',
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': ['name'],
  items: {
    type: 'object',
    required: ['name'],
    properties: { name: { type: 'string' }, owner: { type: 'string' } },
  },
};
const free = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
const lifecycleHooks = { type: 'object', properties: { preDrain: hooks, preTerminate: hooks } };

export function crdOf(apiVersion: string, kind: string, spec: object): ApiObject {
  const [group, name] = apiVersion.split('/');
  const plural = `${kind.toLowerCase()}s`;
  const openAPIV3Schema = { type: 'object', properties: { spec, status: free } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: { kind, plural },
      scope: 'Namespaced',
      versions: [{ name, served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  };
}

export async function serveKinds(api: Api): Promise<void> {
  const { apiVersion, namespace } = kinds.Machine;
  await api.apply(crdOf(apiVersion, 'Machine', { ...free, properties: { lifecycleHooks } }));
  await api.apply(crdOf(REQUEST_API, 'CredentialsRequest', free));
  for (const name of [namespace, CREDENTIALS])
    await api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  for (const path of [MACHINES, REQUESTS])
    await eventually(
      `${path} is served`,
      { everyMs: 100 },
      async () => (await api.call('GET', path)).status === 200,
    );
}
