/** How a service runs: for `/readyz`, for metrics, and for `sluice status`. */
import { hostname } from 'node:os';
import type { NatsLog } from '../adapters/nats/log.ts';
import type { CopyStatus } from '../adapters/nats/services.ts';
import { version } from '../adapters/version.ts';
import type { ServiceName } from '../core/events/event.ts';
import type { Assurance, Check, Metric } from '../core/service.ts';
import { NOT_CONNECTED } from './dependency-health.ts';
import type { Lease } from './lease.ts';

/** Kept up to date while the service runs. */
export interface RuntimeStats {
  /** Whether this replica is the leader. */
  leads: boolean;
  /** How often an older copy of the log was ever found; only the publisher checks. */
  rollbacks: number;
  caughtUp: boolean;
  eventsRead: number;
  /** The last event that was processed of each stream. */
  readonly processed: Map<ServiceName, number>;
  eventsWritten: number;
  /** The last sequence on the service's own stream. */
  last: number;
  /** Actions in flight. */
  inFlight: number;
  /** How long the last decision took, in milliseconds. */
  decideMs: number;
  /** What the service waits for, or ''. */
  notReadyReason: string;
  /** Of the components that use the Kubernetes API. */
  apiSilentMs?: (() => number) | undefined;
  /** What a standby replica waits for before it could take over at once, or ''. */
  coldReason: () => string;
  /** The metrics of the service itself; replaced at each start from the log. */
  metrics: () => Iterable<Metric>;
  otherMetrics?: ((stats: RuntimeStats) => readonly Metric[]) | undefined;
  /** What `/readyz` answers; absent = it is still starting. */
  isReady?: () => boolean;
  refreshMetrics: () => boolean;
  assures: () => Assurance | undefined;
  /** Whether the log has all events that the service has decided. */
  isStored: () => boolean;
  /** The checks of the service itself, while it runs. */
  checks: () => readonly Check[];
}

export const initialStats = (): RuntimeStats => ({
  leads: false,
  rollbacks: 0,
  caughtUp: false,
  eventsRead: 0,
  processed: new Map(),
  eventsWritten: 0,
  last: 0,
  inFlight: 0,
  decideMs: 0,
  notReadyReason: 'its streams',
  coldReason: () => 'its streams',
  metrics: () => [],
  refreshMetrics: () => false,
  assures: () => undefined,
  isStored: () => false,
  checks: () => [],
});

/** A standby is ready, so that a rollout goes on, once it is warm and has seen the leader. */
export function checksOf(
  log: LogHealth | undefined,
  lease: Lease | undefined,
  stats: RuntimeStats,
): readonly Check[] {
  return [
    natsCheck(log, lease),
    stats.leads || lease === undefined ? caughtUp(stats) : leader(lease, stats),
  ];
}

type LogHealth = Pick<NatsLog, 'connected' | 'refusal'>;

/** A server with a full store keeps its connections. */
export function natsCheck(log: LogHealth | undefined, lease: Lease | undefined): Check {
  const connected = log?.connected() === true;
  const refusal = (connected ? lease?.refusal : log?.refusal?.()) ?? '';
  if (refusal !== '') return { name: 'nats', ok: false, state: `NATS stores nothing: ${refusal}` };
  return { name: 'nats', ok: connected, state: connected ? 'connected' : NOT_CONNECTED };
}

function caughtUp(stats: RuntimeStats): Check {
  const ok = stats.caughtUp && stats.notReadyReason === '';
  const state = ok
    ? `yes, ${stats.eventsRead} events read, ${stats.eventsWritten} written`
    : `waiting for ${stats.notReadyReason}`;
  return { name: 'caught up', ok, state };
}

function leader({ standsBy, trouble }: Lease, stats: RuntimeStats): Check {
  if (trouble !== '') return { name: 'lease', ok: false, state: trouble };
  const ok = standsBy !== '';
  const cold = stats.coldReason();
  if (ok && cold !== '')
    return { name: 'leader', ok: false, state: `standby, waiting for ${cold}` };
  const state = ok
    ? `standby, the leader is ${standsBy}`
    : 'waiting for the lease of another replica';
  return { name: 'leader', ok, state };
}

/** The container runtime sets the variable. */
export const podName = (): string => process.env['HOSTNAME'] || hostname();

/** What a replica answers on NATS; `apiSilentMs` = since when the Kubernetes API is silent. */
export function copyStatus(
  { leads, processed, assures }: RuntimeStats,
  checks: readonly Check[],
  apiSilentMs: number | undefined,
): CopyStatus {
  const problems = checks.filter(({ ok }) => !ok).map(({ state }) => state.slice(0, 300));
  const about = { name: podName(), version, leads, problems, apiSilentMs };
  const assured = leads && problems.length === 0 ? assures() : undefined;
  return { ...about, processed: Object.fromEntries(processed), ...(assured && { assured }) };
}
