/** Runs a replica of a service: standby until it leads, and again from the log where needed. */
import { openClock, sleep } from '../adapters/clock.ts';
import type { NatsLog } from '../adapters/nats/log.ts';
import { type Log, StaleWriter } from '../core/ports.ts';
import type { Service } from '../core/service.ts';
import type { Lease } from './lease.ts';
import type { Logger } from './logger.ts';
import type { PrintEvents } from './print-events.ts';
import { type Adapters, runService } from './service-run.ts';
import type { RuntimeStats } from './stats.ts';

/** What a replica has besides its service. */
export interface Replica {
  readonly log: NatsLog;
  readonly lease: Lease;
  readonly stats: RuntimeStats;
  readonly logger: Logger;
  /** Runs before each start from the log. */
  readonly begin?: ((signal: AbortSignal) => Promise<void>) | undefined;
  /** Resets an older copy of the log; returns how often one was ever found. */
  readonly checkLog: ((log: NatsLog, signal: AbortSignal) => Promise<number>) | undefined;
  readonly print?: PrintEvents | undefined;
}

/** The pause before a service starts again from the log. */
const RESTART_MS = 250;

/** Runs until `signal` aborts. */
export async function supervise<State, Input, Action>(
  service: Service<State, Input, Action>,
  adapters: Omit<Adapters<Input, Action>, 'log' | 'clock'>,
  { log, lease, stats, logger, begin, checkLog, print }: Replica,
  signal: AbortSignal,
): Promise<void> {
  // The log may be restored after the first check. Its readers notice that only once they read it.
  const onCaughtUp = async (within: AbortSignal): Promise<void> => {
    const before = stats.rollbacks;
    if (checkLog !== undefined) stats.rollbacks = await checkLog(log, within);
    if (stats.rollbacks !== before) throw new StaleWriter('the event log was reset');
  };
  const all = { ...adapters, log: fenced(log, lease, print), clock: openClock(), onCaughtUp };
  while (!signal.aborted) {
    await lead(lease, logger, signal);
    stats.leads = lease.leads;
    const within = AbortSignal.any([signal, lease.over]);
    try {
      if (lease.leads) await begin?.(within);
      if (checkLog !== undefined && lease.leads) stats.rollbacks = await checkLog(log, within);
      if (lease.leads) await runService(service, all, stats, within);
    } catch (error) {
      if (!(error instanceof StaleWriter)) throw error;
      logger.warn('starting again from the event log', { because: error.message });
      await sleep(RESTART_MS, within);
    }
    stats.leads = lease.leads;
    if (lease.leads || signal.aborted) continue;
    logger.warn('another replica is now the leader');
    // The leader shows them now.
    stats.metrics = () => [];
    stats.refreshMetrics = () => false;
  }
}

/**
 * NATS rejects a writer that does not know the last event of its stream. A process that was frozen
 * may read that event before it reads the latest facts, so its lease must be valid, too.
 */
function fenced(log: NatsLog, lease: Lease, print: PrintEvents | undefined): Log {
  return {
    subscribe: (...what) => log.subscribe(...what),
    append: async (stream, events, last, signal) => {
      if (!lease.mayWrite()) throw new StaleWriter('the lease ran out before events were written');
      const sequences = await log.append(stream, events, last, signal);
      print?.(events, sequences);
      return sequences;
    },
  };
}

async function lead(lease: Lease, logger: Logger, signal: AbortSignal): Promise<void> {
  if (lease.leads) return;
  const waited = new AbortController();
  const either = AbortSignal.any([signal, waited.signal]);
  // A replica that starts alone leads at once, which need not be logged.
  const report = sleep(1_000, either).then(() => {
    if (either.aborted) return;
    logger.info('standby', { leads: lease.standsBy, failureClass: lease.trouble });
    isReported = true;
  });
  let isReported = false;
  await lease.lead(signal);
  waited.abort();
  await report;
  if (isReported && lease.leads) logger.info('this replica is now the leader');
}
