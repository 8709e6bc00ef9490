/** At any time: each cause of an event precedes it on the log. */
import { isDeepStrictEqual } from 'node:util';
import type { Checkpoints } from '../../../adapters/nats/checkpoint.ts';
import { encode } from '../../../adapters/nats/envelope.ts';
import { DecisionCheck } from '../../../analysis/verify/decisions.ts';
import type { Finding } from '../../../analysis/verify/finding.ts';
import { egressIPWrites } from '../../../analysis/verify/writes.ts';
import { whyIgnored } from '../../../core/events/accept.ts';
import { serviceNames, type StoredEvent } from '../../../core/events/event.ts';
import { parseJson, property, textOf } from '../../../core/json.ts';
import type { KubeObject } from '../../../core/ports.ts';
import { assigner } from '../../../services/assigner/service.ts';
import { bgp } from '../../../services/bgp/service.ts';
import type { Checker } from '../checker.ts';
import { subjectOf } from '../../../simulation/streams.ts';
import type { Append, LogServer } from '../log-server.ts';
import { windowMs } from '../plan.ts';
import { RECORDS, type Simulation } from '../simulation.ts';

export const causesKnown = (): Checker => ({
  name: 'anytime-causes-known',
  onAppend: (state, { stored }) => {
    if (state.log.losses > 0) return;
    for (const { stream, sequence } of stored.causes) {
      const cause = state.log.at(stream, sequence);
      if (cause === undefined)
        state.fail(
          'anytime-causes-known',
          `${stored.stream} ${stored.sequence} ← ${stream} ${sequence} is not there`,
        );
    }
  },
});

// At any time: what a component writes is accepted by those that read it.

export const accepted = (): Checker => ({
  name: 'anytime-accepted',
  onAppend: (state, { stored }) => {
    const why = whyIgnored(stored);
    if (why !== '') state.fail('anytime-accepted', why);
  },
});

// At any time: no event repeats the previous one on its subject.

export const onlyNews = (): Checker => ({
  name: 'anytime-only-news',
  onAppend: (state, { stored, by, bornMs }) => {
    if (stored.stream === 'publisher') return;
    const { events } = state.log.stream(stored.stream);
    const last = events.findLast(
      (one: StoredEvent) => one.sequence < stored.sequence && subjectOf(one) === subjectOf(stored),
    );
    if (last === undefined || wasOther(state, stored, last)) return;
    // After a restart or a takeover the result of an intent is unknown: it may be announced again.
    const isNewRun = (): boolean =>
      bornMs > saidMs(state, last) || by !== appendOf(state, last)?.by;
    if (stored.event.kind.endsWith('Intended') && isNewRun()) return;
    if (isDeepStrictEqual(last.event, stored.event))
      state.fail(
        'anytime-only-news',
        `${stored.stream} ${stored.sequence} says again: ${stored.summary}`,
      );
  },
});

/** It was different for a moment, so a reader that acted on that must learn the present state. */
function wasOther(state: Simulation, { event }: StoredEvent, last: StoredEvent): boolean {
  const { server, plan } = state;
  const name = nameOf(event);
  if (name === '') return false;
  const sinceMs = saidMs(state, last) - windowMs(plan);
  return server.history.some(({ object, atMs }) => object.metadata.name === name && atMs > sinceMs);
}

const appendOf = ({ log }: Simulation, event: StoredEvent): Append | undefined =>
  log.appends.findLast(({ stored }) => stored === event);

const saidMs = (state: Simulation, event: StoredEvent): number => appendOf(state, event)?.atMs ?? 0;

/** Of what the publisher writes; '' for anything else. */
function nameOf(event: StoredEvent['event']): string {
  switch (event.kind) {
    case 'EgressIPObserved':
      return event.egressIP.name;
    case 'CloudPrivateIPConfigObserved':
      return event.config.name;
    case 'BgpConfigObserved':
      return event.config.name;
    case 'BgpRoutingObserved':
      return event.routing.name;
    case 'ObjectObserved':
      return event.observed.name;
    default:
      return '';
  }
}

// At any time: no service writes events in an endless loop.

const MOST = 400;
const WITHIN_MS = 10_000;

export const moderate = (): Checker => ({
  name: 'anytime-moderate',
  onAppend: (state, { by, atMs }) => {
    const { appends } = state.log;
    const before = appends[appends.length - MOST];
    if (before !== undefined && atMs - before.atMs < WITHIN_MS)
      state.fail(
        'anytime-moderate',
        `${by} is one of those who wrote ${MOST} events in ${WITHIN_MS} ms`,
      );
  },
});

// Finally: every decision is explained by facts, as long as no part of the log was lost.

export const explained = (): Checker => ({
  name: 'finally-explained',
  finally: (state) => {
    if (state.log.losses > 0) return [];
    return state.log.latest('assigner').flatMap(({ event, causes, sequence }) => {
      if (event.kind !== 'EgressIPDecided' || causes.length > 0) return [];
      // Time alone moves an address that the cloud could not assign in time.
      if (event.cloud) return [];
      return [`assigner ${sequence} on ${event.name} has no cause`];
    });
  },
});

// Finally: `sluice verify` reproduces all decisions from the log, byte for byte.

export const replayed = (): Checker => {
  let until = 0;
  return {
    name: 'finally-replayed',
    finally: (state) => {
      const { log } = state;
      if (log.appends.length === until) return [];
      until = log.appends.length;
      const found = findingsOn(log).filter((one) => !isPardoned(state, one));
      return found.map(({ kind, where, object, what }) => `${kind} ${where} ${object}: ${what}`);
    },
  };
};

/** As `cli/verify/read.ts` reads: the history, then what the streams have besides. */
function findingsOn(log: LogServer): readonly Finding[] {
  const services = [
    new DecisionCheck(assigner({ excluded: undefined }), encode),
    new DecisionCheck(bgp(), encode),
  ];
  const writes = egressIPWrites();
  const all = [...services, writes];
  const add = (stored: StoredEvent): void => all.forEach((one) => one.add(stored));
  for (const stored of log.history) add(stored);
  for (const service of serviceNames) for (const stored of log.stream(service).events) add(stored);
  for (const one of all) one.end();
  return all.flatMap(({ findings }) => findings);
}

/** Written by a process that had read lost events, or to a log that was reset soon afterwards. */
function isPardoned({ log }: Simulation, { where }: Finding): boolean {
  if (log.losses === 0) return false;
  const summary = log.appends.filter(
    ({ stored }) => `${stored.stream} ${stored.sequence}` === where,
  );
  const forgiven = [wasLost, isDoomed, followsStray];
  return summary.length === 0 || summary.some((append) => forgiven.some((why) => why(log, append)));
}

const wasLost = ({ lost }: LogServer, { bornMs, atMs }: Append): boolean =>
  lost.some((loss) => bornMs <= loss.atMs && loss.atMs <= atMs);

/** A stream that lost its end reuses sequences until all streams are replaced. */
function isDoomed({ lost }: LogServer, { bornMs }: Append): boolean {
  const tail = lost.findLast(({ kind, atMs }) => kind === 'tail' && atMs <= bornMs);
  if (tail === undefined) return false;
  const since = lost.filter(({ atMs }) => atMs > tail.atMs && atMs <= bornMs);
  const made = since.filter(({ kind }) => kind === 'void').length;
  return made < serviceNames.length && since.every(({ kind }) => kind !== 'all');
}

/**
 * If the history is lost, too, sequences begin at 1: a service that had written nothing could still
 * append what it concluded from lost events (ADR 31).
 */
function followsStray(log: LogServer, { stored, atMs }: Append): boolean {
  const all = log.lost.findLast((loss) => loss.kind === 'all' && loss.atMs <= atMs);
  return log.appends.some(
    (one) =>
      one.stored.stream === stored.stream &&
      all !== undefined &&
      one.atMs >= all.atMs &&
      one.atMs <= atMs &&
      wasLost(log, one),
  );
}

// Eventually: a stream that lost events on which the cluster relied is no longer in use (ADR 31).

type Ends = Readonly<Record<string, NonNullable<Checkpoints['watcher']>>>;

function endsIn(record: KubeObject): Ends {
  const log = parseJson(textOf(property(record, 'data', 'log')));
  return (property(log, 'checkpoints') ?? {}) as Ends;
}

/** A publisher that had not read the lost events compares the record only at its next start. */
export function recordsLostEvent({ server, log }: Simulation): boolean {
  const record = server.get(RECORDS, 'sluice-log');
  if (record === undefined) return false;
  const ends = endsIn(record);
  return serviceNames.some((stream) => {
    const end = ends[stream];
    if (end?.created !== log.stream(stream).created || end.id === '') return false;
    const stored = log.at(stream, end.sequence);
    return stored === undefined || log.idOf(stored) !== end.id;
  });
}

export function olderLogReset(): Checker {
  const wentBack = new Set<string>();
  let ends: Ends = {};
  let losses = 0;
  return {
    name: 'eventually-older-log-reset',
    onChange: ({ log }, { collection, object }) => {
      if (!collection.endsWith('/configmaps')) return;
      const before = ends;
      const hasLostTail = log.lost.slice(losses).some(({ kind }) => kind === 'tail');
      ends = endsIn(object);
      losses = log.lost.length;
      // Otherwise two records have only overtaken each other.
      if (!hasLostTail) return;
      for (const [stream, { created, sequence }] of Object.entries(ends))
        if (before[stream]?.created === created && before[stream].sequence > sequence)
          wentBack.add(`${stream} ${created}`);
    },
    eventually: ({ log }) =>
      serviceNames
        .filter((stream) => wentBack.has(`${stream} ${log.stream(stream).created}`))
        .map((stream) => `the stream of ${stream} went back, and is still in use`),
  };
}
