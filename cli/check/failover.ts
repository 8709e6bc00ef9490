/** Reads what the checks for a slow failover need. */
import { type Finding, type Platform, unknown, unread } from '../../analysis/check.ts';
import {
  ANNOUNCEMENTS,
  announcementFindings,
  egressIPOf,
  FORWARDING,
  forwardingFindings,
  hasIPv6,
  needsForwarding,
  nodeWithLists,
  OWN_PODS,
  ownPodsFinding,
  PROBE_POLICIES,
  probePoliciesFinding,
} from '../../analysis/failover.ts';
import type { Labels } from '../../core/annotations.ts';
import type { EgressIP, Node } from '../../core/events/fact.ts';
import { property } from '../../core/json.ts';
import { diagnosticKinds, EGRESSIPS, NODES, OPERATOR_NETWORKS } from '../../core/kinds.ts';
import { pick, textsOf } from '../../core/kube-object.ts';
import type { KubeAnswer, KubeObject } from '../../core/ports.ts';
import { type Config, ConfigError, readConfig } from '../../runtime/config/config.ts';
import { labelOf, type Release } from '../shared/release.ts';
import type { Get } from '../shared/release-settings.ts';
import { listAll, type Pages } from './list.ts';
import type { Settings } from './settings.ts';

interface Objects {
  readonly egressIPs: Pages<EgressIP>;
  readonly nodes: Pages<Node>;
}

type Answers = ReadonlyMap<string, KubeAnswer>;

const PROBE_SETTINGS: readonly string[] = [
  'SLUICE_PROBES',
  'SLUICE_PROBE_TIMEOUT',
  'SLUICE_PROBE_PORT',
  'SLUICE_PROBE_HOST_PORT',
  'SLUICE_PROBE_HOST_CIDRS',
];

/** Before an installation there is no release. */
export async function failoverFindings(
  get: Get,
  answers: Answers,
  platform: Pick<Platform, 'isCloud'>,
  { way, env, release }: Settings & { readonly release?: Release },
): Promise<readonly Finding[]> {
  if (way.name === 'never') return [];
  const [egressIPs, nodes] = await Promise.all([
    listAll(get, EGRESSIPS, egressIPOf),
    listAll(get, NODES, nodeWithLists),
  ]);
  const objects: Objects = { egressIPs, nodes };
  // A cloud learns of a move through its API, and has no secondary host networks.
  const ofNetworks = platform.isCloud
    ? []
    : [...checkAnnouncements(objects, answers), ...(await checkForwarding(get, objects))];
  if (release === undefined) return ofNetworks;
  return [
    await checkOwnPods(get, objects, release),
    ...ofNetworks,
    ...(await checkPolicies(get, objects, release, env)),
  ];
}

function checkAnnouncements({ egressIPs, nodes }: Objects, answers: Answers): readonly Finding[] {
  if (egressIPs.failure !== undefined) return [unread(ANNOUNCEMENTS, egressIPs.failure)];
  if (!egressIPs.items.some(hasIPv6)) return [];
  if (nodes.failure !== undefined) return [unread(ANNOUNCEMENTS, nodes.failure)];
  return announcementFindings(egressIPs.items, nodes.items, answers);
}

async function checkForwarding(
  get: Get,
  { egressIPs, nodes }: Objects,
): Promise<readonly Finding[]> {
  if (!needsForwarding(egressIPs.items, nodes.items)) return [];
  const [operator, states] = await Promise.all([
    get(`${OPERATOR_NETWORKS}/cluster`),
    listAll(get, diagnosticKinds.NodeNetworkState.collection, (state) => state),
  ]);
  const networks = operator.status === 200 ? [operator.body as KubeObject] : [];
  const settings = { networks, nodenetworkstates: states.items };
  const found = forwardingFindings(egressIPs.items, nodes.items, settings);
  const failure = [200, 404].includes(operator.status) ? states.failure : operator;
  return found.length === 0 && failure !== undefined ? [unread(FORWARDING, failure)] : found;
}

const labelsOf = (object: unknown): Labels => textsOf(property(object, 'metadata', 'labels'));

const podLabelsOf = ({ pods }: Release, components: readonly string[]): readonly Labels[] =>
  pods.filter((pod) => components.includes(labelOf(pod, 'component'))).map(labelsOf);

async function checkOwnPods(get: Get, { egressIPs }: Objects, release: Release): Promise<Finding> {
  if (egressIPs.failure !== undefined) return unread(OWN_PODS, egressIPs.failure);
  const answer = await get(`/api/v1/namespaces/${release.namespace}`);
  if (answer.status !== 200) return unread(OWN_PODS, answer);
  const namespace = { name: release.namespace, labels: labelsOf(answer.body) };
  const pods = podLabelsOf(release, ['watcher', 'assigner', 'publisher']);
  return ownPodsFinding(egressIPs.items, namespace, pods);
}

async function checkPolicies(
  get: Get,
  { egressIPs, nodes }: Objects,
  release: Release,
  env: Labels | undefined,
): Promise<readonly Finding[]> {
  const [labels] = podLabelsOf(release, ['watcher']);
  if (labels === undefined) return [unknown(PROBE_POLICIES, 'the watcher has no pod')];
  if (env === undefined) return [unknown(PROBE_POLICIES, "the watcher's settings were not read")];
  const config = probeConfigOf(env);
  if (config instanceof ConfigError) return [unknown(PROBE_POLICIES, config.message)];
  if (config.probes === 'off') return [];
  const path = `/apis/networking.k8s.io/v1/namespaces/${release.namespace}/networkpolicies`;
  const specs = await listAll(get, path, (policy) => policy['spec']);
  const failure = specs.failure ?? nodes.failure ?? egressIPs.failure;
  if (failure !== undefined) return [unread(PROBE_POLICIES, failure)];
  const { probePort: port, probeHostPort: hostPort, probeHostCidrs: hostCidrs } = config;
  const watcher = { labels, port, hostPort, hostCidrs };
  return [probePoliciesFinding(specs.items, watcher, nodes.items, egressIPs.items)];
}

function probeConfigOf(env: Labels): Config | ConfigError {
  try {
    return readConfig(pick(env, PROBE_SETTINGS));
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}
