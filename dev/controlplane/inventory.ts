/** Lists all objects of an API server, and brings it back to such a list. */
import type { Api } from './api.ts';
import { LOADING_POLICY } from './policies.ts';

/** The path of each object, with its resource version. */
export type Inventory = ReadonlyMap<string, string>;

interface Resource {
  readonly name: string;
  readonly verbs: readonly string[];
}

interface Listed {
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly resourceVersion: string;
  };
}

/** What no test has made. The API server creates some of it only after it is ready. */
const itsOwn = new RegExp(
  [
    '/namespaces/(kube-system|kube-public|kube-node-lease)(/|$)',
    '/namespaces/default/services/kubernetes$',
    '^/apis/apiregistration.k8s.io/',
    `/${LOADING_POLICY}$`,
    '/(ipaddresses/10.0.0.1|servicecidrs/kubernetes)$',
  ].join('|'),
);

/** With more objects, a new server is ready sooner. */
const mostToRemove = 500;

export async function inventoryOf(api: Api): Promise<Inventory> {
  const { groups } = await api.get('/apis');
  // A group may have kinds that its preferred version lacks.
  const versions = (groups as { versions: { groupVersion: string }[] }[])
    .flatMap((group) => group.versions.map(({ groupVersion }) => `/apis/${groupVersion}`))
    // The same objects as the Events of the core group.
    .filter((root) => !root.startsWith('/apis/events.k8s.io/'));
  const all = await Promise.all(['/api/v1', ...versions].map((root) => objectsBelow(api, root)));
  return new Map(all.flat().filter(([path]) => !itsOwn.test(path)));
}

async function objectsBelow(api: Api, root: string): Promise<[string, string][]> {
  const resources = (await api.get(root)).resources as Resource[];
  const stored = resources.filter(({ verbs }) => verbs.includes('watch'));
  const lists = stored.map(async ({ name: plural }) => {
    const items = (await api.get(`${root}/${plural}`)).items as Listed[];
    return items.map(({ metadata: { name, namespace, resourceVersion } }): [string, string] => {
      const scope = namespace === undefined ? '' : `/namespaces/${namespace}`;
      return [`${root}${scope}/${plural}/${name}`, resourceVersion];
    });
  });
  return (await Promise.all(lists)).flat();
}

/** Whether the server has exactly the objects of `inventory` afterwards, all of them unchanged. */
export async function removeAllBut(api: Api, inventory: Inventory): Promise<boolean> {
  const added = [...(await inventoryOf(api)).keys()].filter((path) => !inventory.has(path));
  const isKind = (path: string): boolean => path.includes('/customresourcedefinitions/');
  if (added.length > mostToRemove || added.some(isKind)) return false;
  // Policies and webhooks go first, because they may refuse a deletion; namespaces go last.
  const turnOf = (path: string): number =>
    path.startsWith('/apis/admissionregistration.') ? 0 : isNamespace(path) ? 2 : 1;
  for (const turn of [0, 1, 2])
    await Promise.all(added.filter((one) => turnOf(one) === turn).map((one) => remove(api, one)));
  const left = await inventoryOf(api);
  return left.size === inventory.size && [...left].every(([one, at]) => inventory.get(one) === at);
}

const isNamespace = (path: string): boolean => /^\/api\/v1\/namespaces\/[^/]+$/.test(path);

/** No controller runs that would remove finalizers. */
async function remove(api: Api, path: string): Promise<void> {
  const { body } = await api.call('DELETE', `${path}?gracePeriodSeconds=0`);
  if (body?.metadata?.finalizers !== undefined) {
    const patch = { metadata: { finalizers: null } };
    await api.call('PATCH', path, patch, 'application/merge-patch+json');
  }
  if (!isNamespace(path)) return;
  const now = await api.call('GET', path);
  if (now.status === 200)
    await api.call('PUT', `${path}/finalize`, { ...now.body, spec: { finalizers: [] } });
}
