/** Runs a replica of a service: standby until it leads, and again from the log where needed. */
import { openClock, sleep } from '../adapters/clock.ts';
import type { NatsLog } from '../adapters/nats/log.ts';
import type { ServiceName } from '../core/events/event.ts';
import { type Log, StaleWriter } from '../core/ports.ts';
import type { Dependency, Metric, Service } from '../core/service.ts';
import type { Lease } from './lease.ts';
import type { LogUpkeep } from './log-upkeep.ts';
import type { Logger } from './logger.ts';
import type { PrintEvents } from './print-events.ts';
import { type Adapters, runService } from './service-run.ts';
import { HandOver } from './standby/hand-over.ts';
import type { Placement } from './standby/placement.ts';
import { type Runnable, Standby } from './standby/standby.ts';
import type { RuntimeStats } from './stats.ts';

/** What a replica has besides its service. */
export interface Replica<State = never> {
  readonly log: NatsLog;
  readonly lease: Lease;
  readonly stats: RuntimeStats;
  readonly logger: Logger;
  /** Resets an older copy of the log; returns how often one was ever found. */
  readonly checkLog: ((log: NatsLog, signal: AbortSignal) => Promise<number>) | undefined;
  readonly print?: PrintEvents | undefined;
  readonly placement?: Placement;
  readonly dependencies?: readonly Dependency<State>[] | undefined;
  readonly upkeep?: LogUpkeep | undefined;
}

/** The pause before a service starts again from the log. */
const RESTART_MS = 250;
/** A replica that starts alone leads sooner, and needs neither a standby nor a line in its log. */
const STANDBY_AFTER_MS = 1_000;

/** The streams by which a failover reaches each leader. */
const FAILOVER_STREAMS: Partial<Record<ServiceName, readonly ServiceName[]>> = {
  assigner: ['watcher'],
  publisher: ['watcher', 'assigner'],
};

/** Runs until `signal` aborts. */
export async function supervise<State, Input, Action>(
  service: Service<State, Input, Action>,
  adapters: Omit<Adapters<Input, Action>, 'log' | 'clock'>,
  replica: Replica<State>,
  signal: AbortSignal,
): Promise<void> {
  const { lease, stats, logger } = replica;
  const cold = runnable(service, adapters, replica);
  const handOver = new HandOver(lease, replica.dependencies ?? [], logger);
  while (!signal.aborted) {
    const leave = new AbortController();
    const within = AbortSignal.any([signal, leave.signal]);
    try {
      await runOnce(cold, { ...replica, handOver }, () => leave.abort(), within);
    } catch (error) {
      if (error instanceof StaleWriter) {
        logger.warn('starting again from the event log', { because: error.message });
        await sleep(RESTART_MS, signal);
      } else if (error !== leave.signal.reason) throw error;
    }
    if (leave.signal.aborted) await lease.release();
    const hasLost = stats.leads && !lease.leads;
    stats.leads = lease.leads;
    if (!hasLost || signal.aborted) continue;
    // The leader shows them now.
    stats.metrics = () => [];
    stats.refreshMetrics = () => false;
    stats.assures = () => undefined;
    if (!leave.signal.aborted) logger.warn('another replica is now the leader');
  }
}

/** Stands by until this replica leads, then runs the service until it no longer does. */
async function runOnce<State, Input, Action>(
  cold: Runnable<State, Input, Action>,
  replica: Replica<State> & { readonly handOver: HandOver<State> },
  leave: () => void,
  signal: AbortSignal,
): Promise<void> {
  const { log, lease, stats, logger, checkLog, placement, upkeep, handOver } = replica;
  let state: State | undefined;
  const end = new AbortController();
  const running = AbortSignal.any([signal, end.signal]);
  let standby: Standby<State, Input, Action> | undefined;
  log.hurry?.([]);
  stats.coldReason = () => standby?.coldReason ?? 'its streams';
  const timer = setTimeout(() => {
    logger.info('standby', { leads: lease.standsBy, failureClass: lease.trouble });
    standby = new Standby(cold, log, (error) => end.abort(error));
    void handOver.standBy(standby, running);
  }, STANDBY_AFTER_MS);
  try {
    await lease.lead(running);
    clearTimeout(timer);
    stats.leads = lease.leads;
    log.hurry?.(FAILOVER_STREAMS[cold.service.name] ?? []);
    const within = AbortSignal.any([running, lease.over]);
    if (standby !== undefined && lease.leads) logger.info('this replica is now the leader');
    // Each of the next steps may wait for something that this replica cannot reach.
    void handOver.lead(() => state, leave, within);
    // Without a valid lease, each start would list the cluster and fail at its first event.
    while (lease.leads && !lease.mayWrite() && !within.aborted) await sleep(RESTART_MS, within);
    await standby?.catchUp(within);
    if (checkLog !== undefined && !within.aborted) stats.rollbacks = await checkLog(log, within);
    // The check may have reset the log that the standby has read.
    if (checkLog !== undefined) await standby?.catchUp(within);
    const { service, adapters } = (await standby?.takeOver()) ?? cold;
    const gatherLeaders = service.name === 'publisher' ? log.gatherLeaders : undefined;
    void placement?.run({ handOver: (pod) => handOver.invite(pod), gatherLeaders }, within);
    void upkeep?.run(within);
    const initialState = (): State => (state = service.initialState());
    if (!within.aborted) await runService({ ...service, initialState }, adapters, stats, within);
    end.signal.throwIfAborted();
  } finally {
    end.abort();
    await standby?.close();
  }
}

/** The service as it starts from the log, with the guards of a leader. */
function runnable<State, Input, Action>(
  service: Service<State, Input, Action>,
  adapters: Omit<Adapters<Input, Action>, 'log' | 'clock'>,
  { log, lease, stats, checkLog, print, placement, upkeep }: Replica<State>,
): Runnable<State, Input, Action> {
  // The log may be restored after the first check. Its readers notice that only once they read it.
  const onCaughtUp = async (within: AbortSignal): Promise<void> => {
    const before = stats.rollbacks;
    if (checkLog !== undefined) stats.rollbacks = await checkLog(log, within);
    if (stats.rollbacks !== before) throw new StaleWriter('the event log was reset');
  };
  const apply: typeof service.apply = (state, stored) => {
    placement?.apply(stored.event);
    service.apply(state, stored);
  };
  const all = { ...adapters, log: fenced(log, lease, print), clock: openClock(), onCaughtUp };
  const { perform } = adapters;
  // The actions of other services follow an append, which has waited.
  if (service.eager === true && perform !== undefined)
    all.perform = async (action, within) => {
      if (!lease.mayWrite()) await lease.untilRenewed(within);
      within.throwIfAborted();
      return perform(action, within);
    };
  const metrics = (state: State): readonly Metric[] => [
    ...(service.metrics?.(state) ?? []),
    ...(upkeep?.metrics() ?? []),
  ];
  return { service: { ...service, apply, metrics }, adapters: all };
}

/**
 * NATS rejects a writer that does not know the last event of its stream. A process that was frozen
 * may read that event before it reads the latest facts, so its lease must be valid, too.
 */
function fenced(log: NatsLog, lease: Lease, print: PrintEvents | undefined): Log {
  return {
    subscribe: (...what) => log.subscribe(...what),
    append: async (stream, events, last, signal) => {
      if (!lease.mayWrite()) await lease.untilRenewed(signal);
      if (!lease.mayWrite()) throw new StaleWriter('the lease ran out before events were written');
      const sequences = await log.append(stream, events, last, signal);
      print?.(events, sequences);
      return sequences;
    },
  };
}
