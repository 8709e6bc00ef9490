/** Since when nodes have not been ready or reachable, from the events of the watcher. */
import type { Snapshot } from '../../analysis/snapshot.ts';
import { token } from '../../core/events/subject.ts';
import { takesNodeDown } from '../../core/node-conditions.ts';
import { type Readable, readToEnd } from '../shared/read.ts';

/** In milliseconds since 1970; if it began earlier, the oldest event that is on the log. */
export interface NodeHistory {
  readonly notReadyMs?: number | undefined;
  readonly unreachableMs?: number | undefined;
}

/** The log is searched for at most this many nodes. */
const MAX_NODES = 30;

/** By name, for those of the nodes that are down. */
export async function nodeHistoryOf(
  log: Readable,
  snapshot: Snapshot,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, NodeHistory>> {
  const failing = nodes.filter((node) =>
    snapshot.factsOf(node).some(({ event }) => takesNodeDown(event)),
  );
  const found = failing.slice(0, MAX_NODES).map(async (node) => {
    const [notReadyMs, unreachableMs] = await Promise.all(
      ['node', 'probe'].map((kind) => downSince(log, `${kind}.${token(node)}`, signal)),
    );
    const history: NodeHistory = {
      ...(notReadyMs !== undefined && { notReadyMs }),
      ...(unreachableMs !== undefined && { unreachableMs }),
    };
    return [node, history] as const;
  });
  return new Map(await Promise.all(found));
}

/** When the last unbroken series of events that take the node down began; undefined = none. */
async function downSince(
  log: Readable,
  filter: string,
  signal: AbortSignal,
): Promise<number | undefined> {
  let startMs: number | undefined;
  const past = { streams: ['watcher'], filter, from: 'all' } as const;
  for await (const { event, atMs } of readToEnd(log, past, signal))
    startMs = takesNodeDown(event) ? (startMs ?? atMs) : undefined;
  return startMs;
}
