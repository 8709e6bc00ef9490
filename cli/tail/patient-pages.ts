/** Repeats questions to the history until it answers, and tells the user about the silence. */
import { sleep } from '../../adapters/clock.ts';
import { isTransient } from '../../adapters/nats/api.ts';
import type { HistoryPages } from '../../adapters/nats/history-pages.ts';
import { exit, Failure } from '../shared/failure.ts';
import { interrupted } from '../shared/read.ts';
import type { Terminal } from '../shared/terminal.ts';

const RETRY_MS = 200;
/** An election in NATS is over sooner. */
const MAX_SILENCE_MS = 5_000;

/** Without `waits`, a long silence throws Failure 69. Ctrl-C throws Failure 130. */
export function patientPages(
  pages: HistoryPages,
  terminal: Terminal,
  waits: boolean,
): HistoryPages {
  const { err, nowMs, signal } = terminal;
  async function answerOf<Answer>(question: () => Promise<Answer>): Promise<Answer> {
    let silentMs: number | undefined;
    for (let isReported = false; !signal.aborted; await sleep(RETRY_MS, signal))
      try {
        const answer = await question();
        if (isReported) err('sluice: the event log answers again\n');
        return answer;
      } catch (error) {
        if (!(error instanceof Error) || !isTransient(error)) throw error;
        silentMs ??= nowMs();
        if (isReported || nowMs() < silentMs + MAX_SILENCE_MS) continue;
        const problem = `the event log does not answer (${error.message})`;
        if (!waits) throw new Failure(exit.unavailable, problem, 'See: sluice check');
        err(`sluice: ${problem}. Waiting since ${new Date(silentMs).toISOString()}\n`);
        isReported = true;
      }
    throw interrupted();
  }
  return {
    state: () => answerOf(() => pages.state()),
    page: (...query) => answerOf(() => pages.page(...query)),
    positionAt: (sinceMs) => answerOf(() => pages.positionAt(sinceMs)),
  };
}
