/** Whether a server that a service depends on answers, for `/readyz` and the log. */
import { sleep } from '../adapters/clock.ts';
import type { Check, Dependency } from '../core/service.ts';
import type { Logger } from './logger.ts';

/** How often a server that does not answer is asked. */
const RETRY_MS = 500;
/** How often a server that answers is asked. */
const ASK_MS = 1_000;
/** Without a standby, only people and alerts read the result. */
const ASK_ALONE_MS = 5_000;
/** The API server has missed a question or two. */
const SILENT_MS = 2_500;
/** At rest no other request would fail, however long the silence lasts. */
const UNREADY_MS = 15_000;

export const NOT_CONNECTED = 'not connected';

interface DependencyHealth {
  /** Logs the problem; the check fails until the server answers again. */
  trouble(sentence: string): void;
  /** The same, but of many problems only the first is logged. */
  suspect(sentence: string): void;
  /** `silentMs`: the result of `silenceOf`. */
  check(silentMs: number): Check;
}

/**
 * `answers` is called only after a problem, until it returns true. `what`: `the Kubernetes API`.
 */
export function watchDependency(
  what: string,
  answers: (signal: AbortSignal) => Promise<boolean>,
  logger: Logger,
  signal: AbortSignal,
): DependencyHealth {
  let last = '';
  const untilItAnswers = async (): Promise<void> => {
    do await sleep(RETRY_MS, signal);
    while (!signal.aborted && !(await answers(signal)));
    last = '';
    if (!signal.aborted) logger.info(`${what} answers`);
  };
  const trouble = (sentence: string): void => {
    logger.warn(sentence);
    if (last === '') void untilItAnswers();
    last = sentence || what;
  };
  return {
    trouble,
    suspect: (sentence) => last === '' && trouble(sentence),
    check(silentMs) {
      const silence = `${what} has not answered for ${Math.floor(silentMs / 1000)} s`;
      const problem = last || (silentMs < UNREADY_MS ? '' : silence);
      return { name: what, ok: problem === '', state: problem || 'answers' };
    },
  };
}

/**
 * Asks the server now and then, and returns for how many milliseconds it has not answered. A watch
 * does not show it: it is silent, too, while nothing changes.
 */
export function silenceOf(
  answers: (signal: AbortSignal) => Promise<boolean>,
  signal: AbortSignal,
  standby: 'expected' | 'none' = 'expected',
): () => number {
  const askMs = standby === 'none' ? ASK_ALONE_MS : ASK_MS;
  let answeredMs = performance.now();
  const ask = async (): Promise<void> => {
    while (!signal.aborted) {
      // A late answer still counts, but the next question does not wait for it.
      const asked = answers(signal).then((yes) => yes && (answeredMs = performance.now()));
      await Promise.all([sleep(askMs, signal), Promise.race([asked, sleep(2 * ASK_MS, signal)])]);
    }
  };
  void ask();
  return () => Math.round(performance.now() - answeredMs);
}

/** For a component that uses the Kubernetes API, given the result of `silenceOf`. */
export function apiDependency(silentMs?: () => number): readonly Dependency<unknown>[] {
  if (silentMs === undefined) return [];
  const isLost = (): boolean => silentMs() >= SILENT_MS;
  return [{ name: 'the Kubernetes API', isLost, isReached: () => !isLost() }];
}

/** Returns a check that logs each loss of a connection, and its return. */
export function logConnection(what: string, check: () => Check, logger: Logger): () => void {
  let was = true;
  return () => {
    const { ok: is, state } = check();
    if (is !== was && is) logger.info(`${what} is connected again`);
    else if (is !== was && state !== NOT_CONNECTED) logger.warn(state);
    else if (is !== was) logger.warn(`${what} is not connected: reconnecting`);
    was = is;
  };
}

/** Longer than an election, so that a replica does not change its server in the middle of each. */
const SERVER_MS = 15_000;

/** A server that is cut off from the other servers keeps its clients, and stores nothing. */
export function leaveServerWithoutMajority(
  log: { changeServer?(): void },
  lease: { readonly refusal: string },
  logger: Logger,
): () => void {
  let changedMs = -Infinity;
  return () => {
    const because = lease.refusal;
    if (because === '' || !log.changeServer || performance.now() - changedMs < SERVER_MS) return;
    changedMs = performance.now();
    logger.warn('trying another NATS server', { because });
    log.changeServer();
  };
}

/** Returns a check that logs when the whole event log has been read, after each start from it. */
export function logProgress(
  stats: { readonly caughtUp: boolean; readonly eventsRead: number },
  logger: Logger,
): () => void {
  let was = false;
  return () => {
    const { caughtUp: is, eventsRead: events } = stats;
    if (is && !was) logger.info('caught up with the event log', { events });
    was = is;
  };
}
