/** The log of a large cluster: each node and EgressIP has all events that a stream keeps. */
import type { NatsLog } from '../../adapters/nats/log.ts';
import type { CopyStatus } from '../../adapters/nats/services.ts';
import { supposed } from '../../analysis/snapshot.ts';
import { readLatest } from '../../cli/shared/read.ts';
import type { Event, NewEvent, ServiceName } from '../../core/events/event.ts';
import type { Fact } from '../../core/events/fact.ts';
import { noFailure } from '../../core/events/write-failure.ts';
import type { Service } from '../../core/service.ts';
import { staysOf } from '../../services/assigner/emit/stays.ts';
import { assigner } from '../../services/assigner/service.ts';
import type { Decided } from '../../services/assigner/state/entities.ts';
import { withFormer } from '../../services/watcher/objects/former.ts';
import { forever } from '../adapters/nats-words.ts';
import { itemsOf } from '../facts.ts';
import { egressIPAt, nodeAt, nodeName, sees } from './cluster.ts';
import { range } from './measure.ts';

/** `max_msgs_per_subject` of the streams. */
const KEPT = 64;

export const plain = (event: Event): NewEvent => ({ event, causes: [], summary: 'has changed' });

export async function appendTo(
  log: NatsLog,
  stream: ServiceName,
  events: readonly NewEvent[],
): Promise<void> {
  await log.append(stream, events, await log.endOf(stream).catch(() => 0), forever);
}

/**
 * There are twice as many EgressIPs as nodes. The last decisions are the real assigner's. Each
 * round changes every node and EgressIP, so the events of one object are spread over the whole log.
 * The facts are `ageMs` old. Within an hour, `status` takes those changes for an incident.
 */
export async function writeLongLog(
  logOf: (service: ServiceName) => NatsLog,
  size: number,
  rounds = KEPT,
  ageMs = 0,
): Promise<void> {
  const dated = (fact: Fact): NewEvent => ({ ...plain(fact), atMs: Date.now() - ageMs });
  const append = (stream: ServiceName, events: readonly NewEvent[]): Promise<void> =>
    appendTo(logOf(stream), stream, events);
  const nodes = range(size).map((index) => nodeAt(index));
  const egressIPs = range(2 * size).map(egressIPAt);
  const probes = nodes.map(({ name, uid }): Fact => {
    return { kind: 'ReachabilityObserved', name, uid, reachable: true, because: 'answers' };
  });
  const once: Fact[] = [...probes, { kind: 'Synced', kinds: ['nodes'], probing: 'grpc' }];
  const created = egressIPs.map((egressIP): Fact => ({ kind: 'EgressIPObserved', egressIP }));
  const decisions = decisionsOn([...nodes.map(sees), ...created, ...once]);
  await append('watcher', once.map(dated));
  let before: { decided: readonly NewDecision[]; observed: readonly Fact[] } | undefined;
  for (const age of range(rounds).reverse()) {
    const [atMs, end] = [Date.now(), await logOf('watcher').endOf('watcher')];
    const decided = decisions.map((one, index) => {
      const next = earlier(one.event, age);
      const stays = staysOf(before?.decided[index]?.event, next, atMs);
      // An event on a node in this round.
      const causes = [{ stream: 'watcher', sequence: end + 1 + (index % size) } as const];
      return { ...one, event: { ...next, stays }, causes, atMs };
    });
    const observed = decided.map(({ event }, index): Fact => {
      const egressIP = {
        ...egressIPAt(Number(event.name.split('-')[1])),
        items: itemsOf(event.placements),
      };
      return withFormer({ kind: 'EgressIPObserved', egressIP }, before?.observed[index], atMs);
    });
    before = { decided, observed };
    const flapped = nodes.map((node) => sees({ ...node, ready: age % 2 === 0 }));
    await Promise.all([
      append('watcher', [...flapped, ...observed].map(dated)),
      append('assigner', decided),
      append('publisher', decided.map(outcomeOf)),
    ]);
  }
}

/** What the real service would answer after it has read this log. */
export async function answerOf<State, Input, Action>(
  service: Service<State, Input, Action>,
  log: NatsLog,
): Promise<Pick<CopyStatus, 'assured' | 'processed'>> {
  const state = service.initialState();
  const events = await readLatest(log, service.subscribes, forever);
  for (const stored of events) service.apply(state, stored);
  if (service.refreshMetrics !== undefined)
    while (service.decide(state).more || service.refreshMetrics(state));
  const processed = Object.fromEntries(events.map(({ stream, sequence }) => [stream, sequence]));
  return { assured: service.assures?.(state), processed };
}

type NewDecision = NewEvent & { readonly event: Decided };

function decisionsOn(facts: readonly Fact[]): readonly NewDecision[] {
  const service = assigner({ excluded: undefined });
  const state = service.initialState();
  for (const fact of facts) service.apply(state, supposed(fact));
  const decisions: NewDecision[] = [];
  for (let more = true; more;) {
    const output = service.decide(state);
    for (const { event, summary } of output.events)
      if (event.kind === 'EgressIPDecided') decisions.push({ event, summary, causes: [] });
    ({ more } = output);
  }
  return decisions;
}

/** The first address moves in each round, the second one never. */
function earlier(event: Decided, age: number): Decided {
  const placements = event.placements.map((one, index) =>
    index === 0 && age > 0 ? { ...one, node: nodeName(age) } : one,
  );
  return { ...event, placements };
}

const outcomeOf = ({ event }: NewDecision): NewEvent =>
  plain({
    ...noFailure,
    kind: 'EgressIPPublished',
    name: event.name,
    uid: event.uid,
    recordedDecision: 0,
    items: itemsOf(event.placements),
    wrote: 'status',
    shadow: false,
    conflictingWriter: '',
  });
