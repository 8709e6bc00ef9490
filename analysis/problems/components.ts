/** Components of Sluice that do not work, and why the log may be out of date. */
import type { ServiceName, StoredEvent } from '../../core/events/event.ts';
import { count, moment } from '../../core/sentences.ts';
import { see } from '../../core/shell.ts';
import type { RefusedPods } from '../../core/undefined-request.ts';
import { ISOLATED, isolationOf, unconfirmedOf } from '../account.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem } from './problem.ts';

export interface ComponentHealth {
  readonly component: ServiceName;
  /** Why it does not work, and what follows from that; absent = it works. */
  readonly warning?: string;
  /** The active replica comes first. `processed` = the last sequence it has read, by stream. */
  readonly copies: readonly { readonly processed?: Readonly<Record<string, number>> | undefined }[];
}

/** What the components have answered. The log does not show it: a crash writes no event. */
export interface Health {
  readonly all?: readonly ComponentHealth[];
  /** Why a node may have died without a fact on the log, or ''. */
  readonly unconfirmed?: string | undefined;
  /** Each stream whose settings harm Sluice, with those settings. */
  readonly faultyStreams?: readonly string[];
  readonly refusedPods?: RefusedPods | undefined;
}

const DOWN: Kind = {
  reason: 'ComponentDown',
  severity: 'problem',
  topic: 'CLUSTER',
  headline: (number) => `${count(number, 'component')} of Sluice not running`,
};

const UNCONFIRMED: Kind = {
  reason: 'Unconfirmed',
  severity: 'problem',
  topic: 'CLUSTER',
  headline: () => 'the state of the addresses is unconfirmed',
  concernsAll: true,
};

const FAULTY_STREAM: Kind = {
  reason: 'FaultyStream',
  severity: 'problem',
  topic: 'CLUSTER',
  headline: (number) => `${count(number, 'stream')} with wrong settings`,
};

const PROBER_ISOLATED: Kind = { ...UNCONFIRMED, reason: 'ProberIsolated', topic: 'PROBER' };

export function componentProblems(
  snapshot: Snapshot,
  nowMs: number,
  { all = [], unconfirmed: given = '', faultyStreams = [] }: Health,
): readonly Problem[] {
  const remedy = see('sluice check');
  const unconfirmed = given || unconfirmedOf(snapshot);
  const last = all.length === 0 ? new Map() : lastEventsOf(snapshot);
  const problems = all.flatMap((one): readonly Problem[] => {
    const stuck = unprocessed(one, last, nowMs);
    const cause = one.warning ?? (stuck && `${one.component} ${stuck}`);
    return cause === ''
      ? []
      : [{ kind: DOWN, object: `component/${one.component}`, cause, remedy }];
  });
  for (const cause of faultyStreams)
    problems.push({ kind: FAULTY_STREAM, object: 'component/nats', cause, remedy });
  const object = 'component/watcher';
  if (unconfirmed !== '' && unconfirmed !== ISOLATED)
    problems.push({ kind: UNCONFIRMED, object, cause: unconfirmed, remedy });
  const isolation = isolationOf(snapshot);
  if (isolation !== '' || unconfirmed === ISOLATED) {
    const cause = `${ISOLATED}, its results are ignored${isolation && `: ${isolation}`}`;
    const network = 'check the network between the watcher and the nodes';
    problems.push({ kind: PROBER_ISOLATED, object, cause, remedy: network });
  }
  return problems;
}

export type LastEvents = ReadonlyMap<ServiceName, StoredEvent>;

/** The last event of each component. */
export function lastEventsOf(snapshot: Snapshot): LastEvents {
  const last = new Map<ServiceName, StoredEvent>();
  for (const stored of snapshot)
    if ((last.get(stored.stream)?.sequence ?? -1) < stored.sequence)
      last.set(stored.stream, stored);
  return last;
}

/** A component that has not processed an event after this time is stuck. */
const STUCK_MS = 10_000;

/** The event that the component should have processed long ago, as half a sentence, or ''. */
export function unprocessed({ copies }: ComponentHealth, last: LastEvents, nowMs: number): string {
  for (const [stream, processed] of Object.entries(copies[0]?.processed ?? {})) {
    const event = last.get(stream as ServiceName);
    if (event === undefined || processed >= event.sequence) continue;
    if (nowMs - event.atMs > STUCK_MS)
      return `has not processed ${stream} ${event.sequence} of ${moment(event.atMs, nowMs)}`;
  }
  return '';
}
