/** How the command line, which has no later round, bears with a busy server or a slow link. */
import type { KubeAnswer } from '../../core/ports.ts';
import { sleep } from '../clock.ts';
import { orAborted, TimeoutError, within } from '../deadline.ts';

const MAX_RETRIES = 10;
const MAX_RETRY_AFTER_MS = 60_000;
const MAX_TRANSFER_MS = 300_000;

/** A request that was answered with 429 was not carried out, so a write is repeated, too. */
export async function whileThrottled(
  send: () => Promise<KubeAnswer>,
  signal: AbortSignal,
): Promise<KubeAnswer> {
  for (let retries = 0; ; retries++) {
    const answer = await send();
    const { status, retryAfterMs } = answer;
    const isInvited = status === 429 && retryAfterMs > 0 && retryAfterMs <= MAX_RETRY_AFTER_MS;
    if (!isInvited || retries === MAX_RETRIES) return answer;
    await sleep(retryAfterMs, signal);
    if (signal.aborted) return answer;
  }
}

/** Like `within`, but each period in which data has arrived is followed by another. */
export async function whileReceiving<T>(
  periodMs: number,
  signal: AbortSignal,
  receive: (signal: AbortSignal, onData: () => void) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const transfer = new AbortController();
  const endMs = performance.now() + MAX_TRANSFER_MS;
  let chunks = 0;
  const answer = receive(transfer.signal, () => {
    chunks++;
  });
  for (;;) {
    const before = chunks;
    try {
      return await within(periodMs, signal, (bounded) => orAborted(answer, bounded));
    } catch (error) {
      if (error instanceof TimeoutError && chunks > before && performance.now() < endMs) continue;
      transfer.abort(error);
      throw error;
    }
  }
}
