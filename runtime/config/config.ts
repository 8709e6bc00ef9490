/** The settings of a service, from its environment variables. */
import {
  countWarning,
  graceOfCount,
  OLD_INTERVAL_MS,
  oldProbeCount,
} from '../../adapters/old-names.ts';
import type { Cidr } from '../../core/address.ts';
import type { Probing } from '../../core/events/fact.ts';
import { environment, type Environment, type Issue, type levels } from './schema.ts';

export type LogLevel = (typeof levels)[number];

export interface Config {
  /** The first token of all subjects and stream names. */
  readonly prefix: string;
  /** The display name of the cluster, or ''. */
  readonly clusterName: string;
  /** Shadow: nothing is written to Kubernetes, what would be is on the log. */
  readonly mode: 'enforce' | 'shadow';
  /**
   * Whether the publisher writes EgressIPs: `ask` = not beside another controller; `confirmed` = in
   * any case; `never` = it writes for BGP routing alone.
   */
  readonly takeOver: 'ask' | 'confirmed' | 'never';
  /** `AWS`, `None`, …; '' = as `Infrastructure/cluster` says. */
  readonly platformType: string;
  readonly natsUrl: string;
  /** The login at NATS; '' = none. */
  readonly natsUser: string;
  readonly natsPassword: string;
  /** The path of the authority of NATS' certificate; '' = those of the system. */
  readonly natsCaFile: string;
  /** Copies of each stream that this service makes. */
  readonly logReplicas: 1 | 3;
  /** Unique to this process, or ''. */
  readonly instance: string;
  /** The ConfigMap with the publisher's checkpoint of the log, or ''. */
  readonly logRecord: string;
  /** `namespace/release` of Sluice's own pods, which the watcher reports, or ''. */
  readonly pods: string;
  /** Whether the service creates missing streams, or waits for them. */
  readonly logStreams: 'make' | 'wait';
  /** The path of a kubeconfig; '' = the ServiceAccount of the pod, or the usual places. */
  readonly kubeconfig: string;
  /** 0 = any free port. */
  readonly healthPort: number;
  readonly probes: Probing;
  readonly probePort: number;
  /** A port of the nodes' own addresses, open or not; 0 = only the agents are probed. */
  readonly probeHostPort: number;
  /** Hosts are probed only in these networks; none = in all. */
  readonly probeHostCidrs: readonly Cidr[];
  /** 0 = off, as upstream's egressip-reachability-total-timeout; then `probes` is 'off', too. */
  readonly probeDeadlineMs: number;
  readonly probeIntervalMs: number;
  /** How long the agent of a node may be away before the node is unreachable. */
  readonly probeGraceMs: number;
  /** How many good probes in a row make it reachable again. */
  readonly probeRecoveries: number;
  /** When more of the probed nodes than this fail together, the prober is at fault; in percent. */
  readonly probeIsolationShare: number;
  /** The path of a file whose settings of the probes apply while it exists, or ''. */
  readonly probeSettings: string;
  /** TLS to the health servers, when both are given (rule E20); else ''. */
  readonly probeCaFile: string;
  readonly probeServerName: string;
  /** How many BGP peers the account's quota allows on one Route Server endpoint. */
  readonly awsPeersPerEndpoint: number;
  /** What drains a node besides its annotation: `cordon`, and keys of taints. */
  readonly drainOn: readonly string[];
  /** A label selector; '' = no such nodes. */
  readonly noHostSubnetNodes: string;
  readonly logLevel: LogLevel;
  /** Whether decisions and their results are also printed, for archives that collect the output. */
  readonly printDecisions: boolean;
}

/** The message has a line for each invalid setting. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
}

/** The ports of ovnkube-node's health server and of the legacy probe. */
const defaultPort = { off: 9107, grpc: 9107, tcp: 9 } as const;

/**
 * The settings, with upstream's defaults. An empty variable counts as absent: that is how a chart
 * leaves one out.
 * @throws ConfigError naming each variable, its value and what is allowed.
 */
export function readConfig(env: Readonly<Record<string, string | undefined>>): Config {
  const given = Object.fromEntries(
    Object.entries(env).filter(([name, value]) => value && isSetting(name, value)),
  );
  const read = environment.safeParse(given);
  const problems = read.success
    ? contradictions(read.data)
    : read.error.issues.flatMap((issue) => describe(issue, given));
  if (read.success && problems.length === 0)
    return configOf({ ...read.data, SLUICE_PROBE_GRACE: graceOf(read.data, given) });
  throw new ConfigError(['invalid settings:', ...new Set(problems)].join('\n  '));
}

function graceOf(settings: Environment, given: Readonly<Record<string, unknown>>): number {
  const count = settings[oldProbeCount.variable];
  if (count === undefined || 'SLUICE_PROBE_GRACE' in given) return settings.SLUICE_PROBE_GRACE;
  const intervalMs =
    'SLUICE_PROBE_INTERVAL' in given ? settings.SLUICE_PROBE_INTERVAL : OLD_INTERVAL_MS;
  return graceOfCount(count, intervalMs, settings.SLUICE_PROBE_TIMEOUT);
}

/** A sentence for each deprecated variable that is set. */
export function deprecationsOf(
  env: Readonly<Record<string, string | undefined>>,
  config: Config,
): readonly string[] {
  const { variable } = oldProbeCount;
  return env[variable] ? [countWarning(variable, 'SLUICE_PROBE_GRACE', config.probeGraceMs)] : [];
}

const isSetting = (name: string, value: string): boolean =>
  Object.hasOwn(environment.shape, name) ||
  (name.startsWith('SLUICE_') && !isServiceLink(name, value));

function describe(issue: Issue, given: Record<string, unknown>): string[] {
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((name) => `unknown setting ${name}`);
  }
  const name = String(issue.path[0]) as keyof Environment;
  const value = JSON.stringify(given[name]).replace(/\/\/.*@/, '//…@');
  return [`${name} is ${value}, allowed: ${environment.shape[name].description}`];
}

/** Settings that do not fit together. */
function contradictions(settings: Environment): string[] {
  const { SLUICE_PROBE_CA_FILE: caFile, SLUICE_PROBE_SERVER_NAME: serverName } = settings;
  if ((caFile === '') === (serverName === '')) return [];
  const [given, missing] = caFile === '' ? ['SERVER_NAME', 'CA_FILE'] : ['CA_FILE', 'SERVER_NAME'];
  return [`SLUICE_PROBE_${given} needs SLUICE_PROBE_${missing}: TLS needs both`];
}

function configOf(settings: Environment): Config {
  const deadlineMs = settings.SLUICE_PROBE_TIMEOUT;
  const probes = deadlineMs === 0 ? 'off' : settings.SLUICE_PROBES;
  return {
    prefix: settings.SLUICE_PREFIX,
    clusterName: settings.SLUICE_CLUSTER_NAME,
    mode: settings.SLUICE_MODE,
    takeOver: settings.SLUICE_TAKE_OVER,
    platformType: settings.SLUICE_PLATFORM_TYPE,
    natsUrl: settings.NATS_URL,
    natsUser: settings.NATS_USER,
    natsPassword: settings.NATS_PASSWORD,
    natsCaFile: settings.NATS_CA,
    logReplicas: settings.SLUICE_LOG_REPLICAS,
    instance: settings.SLUICE_INSTANCE,
    logRecord: settings.SLUICE_LOG_RECORD,
    pods: settings.SLUICE_PODS,
    logStreams: settings.SLUICE_LOG_STREAMS,
    kubeconfig: settings.KUBECONFIG,
    healthPort: settings.SLUICE_HEALTH_PORT,
    probes,
    probePort: settings.SLUICE_PROBE_PORT ?? defaultPort[probes],
    probeHostPort: settings.SLUICE_PROBE_HOST_PORT,
    probeHostCidrs: settings.SLUICE_PROBE_HOST_CIDRS,
    probeDeadlineMs: deadlineMs,
    probeIntervalMs: settings.SLUICE_PROBE_INTERVAL,
    probeGraceMs: settings.SLUICE_PROBE_GRACE,
    probeRecoveries: settings.SLUICE_PROBE_RECOVERIES,
    probeIsolationShare: settings.SLUICE_PROBE_ISOLATION_SHARE,
    probeSettings: settings.SLUICE_PROBE_SETTINGS,
    probeCaFile: settings.SLUICE_PROBE_CA_FILE,
    probeServerName: settings.SLUICE_PROBE_SERVER_NAME,
    awsPeersPerEndpoint: settings.SLUICE_AWS_PEERS_PER_ENDPOINT,
    drainOn: settings.SLUICE_DRAIN_ON,
    noHostSubnetNodes: settings.SLUICE_NO_HOSTSUBNET_NODES,
    logLevel: settings.SLUICE_LOG_LEVEL,
    printDecisions: settings.SLUICE_PRINT_DECISIONS === 'json',
  };
}

/**
 * Kubernetes sets variables for each Service of the namespace in every pod. With a Service
 * sluice-watcher, SLUICE_WATCHER_SERVICE_HOST and SLUICE_WATCHER_PORT are no typos.
 */
function isServiceLink(name: string, value: string): boolean {
  if (/_SERVICE_(HOST|PORT|PORT_\w+)$/.test(name)) return true;
  if (/_PORT_\d+_(TCP|UDP|SCTP)(_\w+)?$/.test(name)) return true;
  return name.endsWith('_PORT') && /^(tcp|udp|sctp):\/\//.test(value);
}
