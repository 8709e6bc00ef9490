/** Before an installation: the `helm install` that fits the cluster. */
import { type Finding, obeysSelectors, ok, type Platform } from '../../analysis/check.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { FRR_NAMESPACE } from '../../core/kinds.ts';
import type { KubeAnswer } from '../../core/ports.ts';

type Answers = ReadonlyMap<string, KubeAnswer>;

/** Any tenant can set the label, but cannot use the network of the host. */
const frrPods =
  '/api/v1/pods?labelSelector=app%3Dfrr-k8s&fieldSelector=spec.hostNetwork%3Dtrue&limit=1';
/** Upstream's chart keeps the pod and service networks here. */
const ovnConfig = '/api/v1/namespaces/ovn-kubernetes/configmaps/ovn-config';
export const admissionPaths: readonly string[] = ['v1', 'v1beta1'].map(
  (version) => `/apis/admissionregistration.k8s.io/${version}`,
);

export const installPaths: readonly string[] = [frrPods, ovnConfig, ...admissionPaths];

const INSTALL =
  'helm install sluice helm/sluice -n sluice --create-namespace --set image.repository=IMAGE';
const WITHOUT_BGP = '--set bgp.enabled=false';

/** The way that changes least. The others need a decision. */
export const wayFor = ({ builtIn, isHosted }: Platform): 'assist' | 'ask' =>
  builtIn === 'runs' || isHosted ? 'assist' : 'ask';

export function installFinding(
  platform: Platform,
  answers: Answers,
  hasConnector: boolean = false,
): Finding {
  const check = 'installation';
  if (platform.builtIn === 'unknown') {
    const advice = 'ask a cluster administrator to run sluice check';
    return { check, state: 'unknown', detail: 'cannot tell which way fits', advice };
  }
  const way = wayFor(platform);
  const flags = [
    ...(way === 'ask' ? [] : [`--set way=${way}`]),
    ...(hasConnector ? [WITHOUT_BGP] : routingFlags(platform, answers)),
  ];
  const detail =
    way === 'ask'
      ? 'Sluice can assign the addresses, because no other controller does'
      : `assist fits${alternativesOf(platform, answers)} (docs/concepts.md)`;
  return { ...ok(check, detail), command: [INSTALL, ...flags].join(' ') };
}

const SMALL_GIVES_UP =
  'when the node of Sluice dies or is drained, the history is lost; after its death, only ' +
  'OVN-Kubernetes fails over for up to three minutes (docs/install/sizing.md)';

/** The small size needs the built-in controller as its fallback. */
export function sizeFindings(platform: Platform): readonly Finding[] {
  if (platform.builtIn === 'unknown' || wayFor(platform) !== 'assist') return [];
  const offer = 'add --set size=small for 4 pods without volumes, or 6 with BGP routing';
  return [ok('size', `${offer}. It has no standby: ${SMALL_GIVES_UP}`)];
}

/** More replicas are no remedy in the small size, which ignores them. */
export const inSmallSize = (finding: Finding): Finding =>
  finding.check === 'loss of a node' && finding.state === 'warning'
    ? { ...finding, advice: `set size=default, or use assist and accept this: ${SMALL_GIVES_UP}` }
    : finding;

export const servesMutatingPolicies = (answers: Answers): boolean =>
  admissionPaths
    .flatMap((path) => listOf(property(answers.get(path)?.body, 'resources')))
    .some((resource) => property(resource, 'name') === 'mutatingadmissionpolicies');

const WITH_WEBHOOK =
  'pools with poolsWebhook.enabled (two more pods; while both are down, no EgressIP can be ' +
  'created, and one without a mark keeps the cluster manager from starting)';

function poolsOn({ isCloud, isHosted }: Platform, answers: Answers): readonly string[] {
  if (isCloud) return [];
  if (servesMutatingPolicies(answers)) return ['pools'];
  return isHosted ? [] : [WITH_WEBHOOK];
}

function alternativesOf(platform: Platform, answers: Answers): string {
  if (obeysSelectors(answers)) return ', also for node pools';
  const ways = [...poolsOn(platform, answers), ...(platform.canTakeOver ? ['a takeover'] : [])];
  return ways.length === 0 ? '' : `; for node pools, choose ${ways.join(' or ')}`;
}

function routingFlags({ isOpenShift, type }: Platform, answers: Answers): readonly string[] {
  const pods = answers.get(frrPods);
  const [pod] = listOf(property(pods?.body, 'items'));
  const namespace = textOf(property(pod, 'metadata', 'namespace'));
  // OpenShift starts frr-k8s when Sluice asks for it.
  if (!isOpenShift && pods?.status === 200 && namespace === '') return [WITHOUT_BGP];
  const isElsewhere = namespace !== '' && namespace !== FRR_NAMESPACE;
  const networks = isOpenShift ? '' : networksOf(property(answers.get(ovnConfig)?.body, 'data'));
  return [
    ...(isElsewhere ? [`--set config.SLUICE_FRR_NAMESPACE=${namespace}`] : []),
    ...(networks === '' ? [] : [`--set-literal config.SLUICE_CLUSTER_CIDRS=${networks}`]),
    ...(isOpenShift && !['AWS', 'Azure', 'GCP'].includes(type)
      ? ['--set awsSync.enabled=false']
      : []),
  ];
}

/** `10.244.0.0/16/24` also has the size of a node's subnet. Other text must not reach a shell. */
const networksOf = (data: unknown): string =>
  ['net_cidr', 'svc_cidr']
    .flatMap((key) => textOf(property(data, key)).split(','))
    .flatMap((text) => /^[\da-f.:]+\/\d+/i.exec(text.trim()) ?? [])
    .join();
