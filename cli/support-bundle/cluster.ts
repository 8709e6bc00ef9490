/** The files of a support bundle from the cluster: objects, logs and metrics. */
import type { Options } from '../../adapters/command-line.ts';
import { type OpenCluster, openCluster } from '../../adapters/kubernetes/cluster.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { kinds, withFrrIn } from '../../core/kinds.ts';
import { clusterOf } from '../shared/cluster.ts';
import { frrNamespaceOf } from '../shared/frr-namespace.ts';
import { findRelease } from '../shared/release.ts';
import { redact, redactText } from './redact.ts';
import type { Piece } from './support-bundle.ts';

/** What Sluice reads and writes, without the namespaces of tenants. Never add Secrets. */
const objectsOf = (frrNamespace: string): readonly (readonly [file: string, path: string])[] => [
  ...Object.values(kinds)
    .filter((kind) => kind !== kinds.Namespace && kind !== kinds.Pod)
    .map((kind) => [kind.plural, withFrrIn(frrNamespace, kind).collection] as const),
  ['frrnodestates', '/apis/frrk8s.metallb.io/v1beta1/frrnodestates'],
];

const own: readonly (readonly [file: string, rest: string])[] = [
  ['deployments', 'apis/apps/v1'],
  ['statefulsets', 'apis/apps/v1'],
  ['pods', 'api/v1'],
  ['configmaps', 'api/v1'],
];

/** How many lines of the log of each pod. */
const LINES = 5_000;

/** Throws Failure 64 without a kubeconfig. */
export async function openFor(options: Options): Promise<OpenCluster> {
  return openCluster({ ...(await clusterOf(options)), deadlineMs: 15_000 });
}

/** The namespace of the release, also while none of its pods exists. */
export async function namespaceOf(
  cluster: OpenCluster,
  options: Options,
  signal: AbortSignal,
): Promise<string> {
  const namespace = textOf(options['namespace']);
  const found = findRelease(cluster, { namespace, release: '' }, '', signal);
  return found.then((release) => release.namespace).catch(() => namespace || 'sluice');
}

export async function clusterPieces(
  cluster: OpenCluster,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly Piece[]> {
  const objects = (file: string, path: string): Piece => ({
    name: `objects/${file}.json`,
    about: path,
    read: async () => {
      const { status, body, message } = await cluster.get(path, signal);
      // Not every cluster has every kind, for example CloudPrivateIPConfig only on clouds.
      if (status !== 200 && status !== 404) throw new Error(message);
      const found = status === 404 ? { notServed: path } : redact(body);
      return `${JSON.stringify(found, null, 1)}\n`;
    },
  });
  const within = (kind: string, group: string): Piece =>
    objects(`${namespace}-${kind}`, `/${group}/namespaces/${namespace}/${kind}`);
  const frrNamespace = await frrNamespaceOf(cluster, namespace, signal);
  return [
    objects('version', '/version'),
    ...objectsOf(frrNamespace).map(([file, path]) => objects(file, path)),
    ...own.map(([kind, group]) => within(kind, group)),
    ...(await podPieces(cluster, namespace, signal)),
  ];
}

async function podPieces(
  cluster: OpenCluster,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly Piece[]> {
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  const selector = encodeURIComponent('app.kubernetes.io/part-of=sluice');
  const { body } = await cluster.get(`${pods}?labelSelector=${selector}`, signal);
  const names = listOf(property(body, 'items')).map((pod) =>
    textOf(property(pod, 'metadata', 'name')),
  );
  const piece = (name: string, path: string): Piece => ({
    name: `pods/${name}`,
    about: path,
    read: async () => {
      const answer = await answerOf(cluster, path, signal);
      return redactText(typeof answer === 'string' ? answer : JSON.stringify(answer));
    },
  });
  // The pods of NATS have neither metrics nor readiness in this form.
  const pagesOf = (name: string): readonly Piece[] =>
    /-nats-\d+$/.test(name)
      ? []
      : ['metrics', 'readyz'].map((page) =>
          piece(`${name}.${page}.txt`, `${pods}/${name}:8080/proxy/${page}`),
        );
  return names.flatMap((name) => [
    ...pagesOf(name),
    piece(`${name}.log`, `${pods}/${name}/log?tailLines=${LINES}`),
  ]);
}

/**
 * The body, also if a component is not ready: then it contains the reason. @throws Error
 */
async function answerOf(cluster: OpenCluster, path: string, signal: AbortSignal): Promise<unknown> {
  const { status, body, message } = await cluster.get(path, signal);
  const isReason = status === 503 && path.endsWith('/readyz') && typeof body === 'string';
  if (status === 200 || isReason) return body;
  throw new Error(status === 404 ? 'it was deleted' : message);
}
