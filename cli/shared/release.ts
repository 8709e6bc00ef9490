/** Finds a release of Sluice in a cluster by the labels of its pods, or else of its Deployments. */
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { cut } from '../../core/limits.ts';
import type { KubeAnswer } from '../../core/ports.ts';
import { shellWord } from '../../core/shell.ts';
import { NOT_LOGGED_IN, refusedUserIn } from './anonymous.ts';
import { exit, Failure } from './failure.ts';

/** From the options; '' = any. */
export interface Wanted {
  readonly namespace: string;
  readonly release: string;
}

export interface Release {
  readonly namespace: string;
  readonly name: string;
  readonly pods: readonly unknown[];
}

/** The query for the objects of any release. */
export const OF_SLUICE: string = 'labelSelector=app.kubernetes.io%2Fpart-of%3Dsluice';

/** The namespace in all examples. */
const usual = 'sluice';

export const labelOf = (pod: unknown, key: string): string =>
  textOf(property(pod, 'metadata', 'labels', `app.kubernetes.io/${key}`));

/** The user name of a component's ServiceAccount; '' = the component has no pod. */
export function userOf({ namespace, pods }: Release, component: string): string {
  const pod = pods.find((one) => labelOf(one, 'component') === component);
  if (pod === undefined) return '';
  const account = textOf(property(pod, 'spec', 'serviceAccountName')) || 'default';
  return `system:serviceaccount:${namespace}:${account}`;
}

/**
 * The one release that matches. Without a namespace, looks in that of the context and in `sluice`,
 * then in all. @throws Failure when there is none, there are several, or the pods cannot be listed.
 */
export async function findRelease(
  cluster: OpenCluster,
  { namespace, release }: Wanted,
  current: string,
  signal: AbortSignal,
): Promise<Release> {
  const near = new Set(namespace === '' ? [usual, current || usual] : [namespace]);
  const podsIn = (where: string): Promise<KubeAnswer> =>
    cluster.get(`/api/v1${where}/pods?${OF_SLUICE}`, signal);
  const scopes = [...near].map((one) => `/namespaces/${one}`);
  const answers = await Promise.all(scopes.map(podsIn));
  const isAnswered = answers.some(({ status }) => status === 200);
  let found = releasesIn(answers, release);
  if (found.length === 0 && namespace === '' && isAnswered) {
    scopes.push('');
    answers.push(await podsIn(''));
    found = releasesIn(answers, release);
  }
  const [first] = found;
  if (first === undefined) {
    const listed = scopes.filter((_, index) => answers[index]?.status === 200);
    const podless = await releaseWithoutPods(cluster, listed, release, signal);
    throw podless ?? notFound(answers, [...near], release);
  }
  if (found.length === 1) return first;
  const choices = found.map((one) => `-n ${one.namespace} --release ${one.name}`);
  throw new Failure(
    exit.usage,
    `the cluster has ${found.length} releases of Sluice; add ${choices.join(' or ')}`,
  );
}

const MAX_REFUSAL_LENGTH: number = 500;

/** A release is installed, but a quota or a policy refuses its pods, or it is scaled to zero. */
export class WithoutPods extends Failure {
  readonly namespace: string;
  /** Shows the trouble. */
  readonly command: string;

  constructor(namespace: string, name: string, deployments: readonly unknown[]) {
    const why = whyNoPods(deployments);
    const problem = `release ${name} in namespace ${namespace} has no pods${why}`;
    const command = `kubectl -n ${namespace} describe deployments`;
    super(exit.unavailable, problem, `See: ${command}`);
    this.namespace = namespace;
    this.command = command;
  }
}

function whyNoPods(deployments: readonly unknown[]): string {
  const failure = deployments
    .flatMap((one) => listOf(property(one, 'status', 'conditions')))
    .find(
      (one) => property(one, 'type') === 'ReplicaFailure' && property(one, 'status') === 'True',
    );
  if (failure !== undefined)
    return ` (${cut(textOf(property(failure, 'message')), MAX_REFUSAL_LENGTH)})`;
  const isScaledDown = deployments.every((one) => property(one, 'spec', 'replicas') === 0);
  return isScaledDown ? ', because its Deployments are scaled to zero' : '';
}

/** `scopes` are paths, such as `/namespaces/sluice`, in which the release has no pod. */
async function releaseWithoutPods(
  cluster: OpenCluster,
  scopes: readonly string[],
  wanted: string,
  signal: AbortSignal,
): Promise<WithoutPods | undefined> {
  const paths = scopes.map((where) => `/apis/apps/v1${where}/deployments?${OF_SLUICE}`);
  const answers = await Promise.all(paths.map((path) => cluster.get(path, signal)));
  const [found] = releasesIn(answers, wanted);
  return found && new WithoutPods(found.namespace, found.name, found.pods);
}

/** The answers list pods, or other objects with the same labels. */
function releasesIn(answers: readonly KubeAnswer[], wanted: string): readonly Release[] {
  const pods = answers.flatMap(({ body }) => listOf(property(body, 'items')));
  const placeOf = (pod: unknown): string => textOf(property(pod, 'metadata', 'namespace'));
  const groups = Map.groupBy(pods, (pod) => `${placeOf(pod)}/${labelOf(pod, 'instance')}`);
  return [...groups.values()]
    .map((own) => ({ namespace: placeOf(own[0]), name: labelOf(own[0], 'instance'), pods: own }))
    .filter(({ name }) => wanted === '' || name === wanted);
}

function notFound(
  answers: readonly KubeAnswer[],
  near: readonly string[],
  release: string,
): Failure {
  const refused = answers.find(({ status }) => status !== 200);
  if (refused !== undefined) return refusal(refused, near[0] ?? usual);
  const what = release === '' ? 'no release of Sluice' : `no release ${release} of Sluice`;
  const where = answers.length > near.length ? 'the cluster' : `namespace ${near.join(' or ')}`;
  return new Failure(
    exit.unavailable,
    `${what} has pods in ${where}`,
    'Try another --context or -n; or what a new installation needs: sluice check',
  );
}

/** Why the API server did not do it, and who can help. */
export function refusal({ status, message }: KubeAnswer, namespace: string): Failure {
  if (status === 0 && /certificate/i.test(message))
    return new Failure(
      exit.unavailable,
      `a certificate was refused on the way to the Kubernetes API: ${message}`,
      'Check the certificates and tls-server-name in your kubeconfig',
    );
  if (status === 0)
    return new Failure(exit.unavailable, `the Kubernetes API does not answer: ${message}`);
  if (message === NOT_LOGGED_IN)
    return new Failure(exit.unavailable, `the Kubernetes API refused the request: ${message}`);
  if (status === 401)
    return new Failure(
      exit.unavailable,
      `the Kubernetes API refused your login (${message})`,
      'It may have expired: log in again',
    );
  if (status !== 403) return new Failure(exit.unavailable, `the Kubernetes API: ${message}`);
  const user = refusedUserIn(message) ?? 'YOU';
  // Each user gets a binding, because kubectl creates none whose name exists.
  const name = shellWord(`sluice-reader-${user.replaceAll(/[/%]/g, '-')}`);
  const binding = `create rolebinding ${name} --role=sluice-reader --user=${shellWord(user)}`;
  return new Failure(
    exit.unavailable,
    message,
    'The chart has a Role that allows it. For a release named sluice, an administrator can run: ' +
      `kubectl -n ${namespace} ${binding}`,
  );
}
