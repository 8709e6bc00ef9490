/** Follows an event back through the log to the events that caused it. */
import type { Cause, ServiceName, StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { takesNodeDown } from '../../core/node-conditions.ts';
import { type Readable, readAt, readToEnd } from '../shared/read.ts';
import { SKEW_MS } from '../shared/time.ts';

export interface Link {
  readonly stream: ServiceName;
  readonly sequence: number;
  /** Undefined when it is no longer on the log. */
  readonly stored: StoredEvent | undefined;
  /** 0 for the event itself, 1 for its causes, 2 for theirs. */
  readonly depth: number;
}

/** How many causes people are shown. */
export const MAX_CAUSES = 6;

/** How long before its effect a cause is searched for. */
const BEFORE_MS = 600_000;

/**
 * The event, then its causes, then theirs: at most `most` in all. `known` are events at hand; the
 * history is searched for others.
 */
export async function causesOf(
  log: Readable,
  start: StoredEvent,
  known: Iterable<StoredEvent>,
  most: number,
  signal: AbortSignal,
): Promise<readonly Link[]> {
  if (start.isUndated) return [];
  const events = new Map<string, StoredEvent>();
  const { stream, sequence } = start;
  const links: Link[] = [{ stream, sequence, stored: start, depth: 0 }];
  const seen = new Set([keyOf(start)]);
  for (let depth = 1, level: readonly StoredEvent[] = [start]; level.length > 0; depth++) {
    const causes = level.flatMap((stored) => stored.causes).filter((cause) => isNew(seen, cause));
    const shown = causes.slice(0, most - links.length);
    for (const one of shown.length > 0 ? known : [])
      if (shown.some((cause) => cause.sequence === one.sequence)) events.set(keyOf(one), one);
    await search(log, shown, level, events, signal);
    const found = shown.map((cause) => ({ ...cause, stored: events.get(keyOf(cause)), depth }));
    links.push(...found);
    level = found.flatMap(({ stored }) => stored ?? []);
  }
  return links;
}

/** The fact that led to the last decision, if there is one that explains it. */
export function triggerOf(links: readonly Link[], previous: string): StoredEvent | undefined {
  const end = links.findIndex(({ depth }, index) => index > 0 && depth === 0);
  const direct = links
    .slice(1, end < 0 ? undefined : end)
    .flatMap(({ stored }) => (stored?.stream === 'watcher' ? stored : []));
  const about = direct.filter((fact) => isAbout(fact, previous) && mayDisplace(fact));
  return (
    about.find(({ event }) => takesNodeDown(event)) ?? about.at(-1) ?? direct.findLast(changesSpec)
  );
}

/** An answer moves nothing. Probes end because the node is not ready, gone, or not selected. */
function mayDisplace({ event }: StoredEvent): boolean {
  if (event.kind === 'ReachabilityObserved') return !event.reachable || event.suspect === true;
  return event.kind !== 'ReachabilityForgotten';
}

/** Whether the event is about this node or its probes. */
export function isAbout({ event }: StoredEvent, node: string): boolean {
  const { kind, name } = topicOf(event);
  return (kind === 'node' || kind === 'probe') && name === node;
}

const changesSpec = ({ event }: StoredEvent): boolean =>
  event.kind === 'EgressIPObserved' && (event.specChanges ?? []).length > 0;

/** `worker-5 lost label egress-pool=lan`. */
export function triggerText({ event, summary }: StoredEvent): string {
  const { kind, name } = topicOf(event);
  if (kind === 'node') return `${name} ${summary}`;
  return kind === 'probe' ? `${name}: ${summary}` : `its ${summary}`;
}

/** Follows the name of the node that an address has left. */
export function departureText(trigger: StoredEvent): string {
  const { event } = trigger;
  return event.kind === 'ReachabilityObserved' && !event.reachable
    ? `, which became unreachable (${event.because})`
    : `: ${triggerText(trigger)}`;
}

const keyOf = ({ stream, sequence }: Cause): string => `${stream} ${sequence}`;

function isNew(seen: Set<string>, cause: Cause): boolean {
  if (seen.has(keyOf(cause))) return false;
  seen.add(keyOf(cause));
  return true;
}

/** Adds those `causes` to `events` that are missing there and that the history has. */
async function search(
  log: Readable,
  causes: readonly Cause[],
  effects: readonly StoredEvent[],
  events: Map<string, StoredEvent>,
  signal: AbortSignal,
): Promise<void> {
  const wanted = causes.filter((cause) => !events.has(keyOf(cause)));
  for (const read of await readAt(log, wanted, signal)) events.set(keyOf(read), read);
  const missing = new Set(wanted.map(keyOf).filter((key) => !events.has(key)));
  if (missing.size === 0) return;
  const times = effects.map(({ atMs }) => atMs);
  const sinceMs = Math.max(0, Math.min(...times) - BEFORE_MS);
  const history = { streams: ['history'], from: 'all', sinceMs } as const;
  for await (const read of readToEnd(log, history, signal)) {
    if (missing.delete(keyOf(read))) events.set(keyOf(read), read);
    if (missing.size === 0 || read.atMs > Math.max(...times) + SKEW_MS) return;
  }
}
