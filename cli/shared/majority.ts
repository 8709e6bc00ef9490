/** Passes over NATS servers without a majority: they would show an outage that does not exist. */
import { list } from '../../core/sentences.ts';

/** After the first server with a majority, the others have this long to answer. */
const OTHERS_MS = 150;
/** The same after the first server without one. A dead server never answers. */
const ANY_MS = 1_000;

export interface Majority {
  /** The servers that have one; empty = none is known. */
  readonly servers: readonly string[];
  readonly warnings: readonly string[];
}

/** `hasMajority` rejects when the server gives no answer. One server is not asked. */
export async function majorityOf(
  servers: readonly string[],
  hasMajority: (server: string, signal: AbortSignal) => Promise<boolean>,
  signal: AbortSignal,
): Promise<Majority> {
  if (servers.length < 2) return { servers: [], warnings: [] };
  const done = new AbortController();
  const within = AbortSignal.any([signal, done.signal]);
  const answers = new Map<string, boolean>();
  await new Promise<void>((resolve) => {
    const asked = servers.map(async (server) => {
      const has = await hasMajority(server, within);
      answers.set(server, has);
      setTimeout(resolve, has ? OTHERS_MS : ANY_MS).unref();
    });
    void Promise.allSettled(asked).then(() => resolve());
  });
  done.abort();
  const those = (has: boolean): string[] => servers.filter((one) => answers.get(one) === has);
  return { servers: those(true), warnings: warningsOf(those(true), those(false)) };
}

function warningsOf(working: readonly string[], cutOff: readonly string[]): readonly string[] {
  if (cutOff.length === 0) return [];
  const which = `NATS has no majority on ${list(cutOff)}`;
  return working.length > 0
    ? [`${which}, which may be cut off or starting. This answer is from another server`]
    : [`${which}. An election ends within 9 s; otherwise too many servers are lost`];
}
