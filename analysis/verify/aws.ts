/** Compares AWS, as aws-sync observed it last, with what aws-sync reported. */
import type { ObservedPeer } from '../../core/events/aws.ts';
import type { Event, StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { type Finding, findingOn } from './finding.ts';

/** AWS lists changes late, and aws-sync repeats calls for a while. */
const GRACE_MS = 300_000;

type StoredOf<Kind extends Event['kind']> = Omit<StoredEvent, 'event'> & {
  readonly event: Extract<Event, { kind: Kind }>;
};

/** `events` are the last ones on each subject. */
export function awsFindings(events: readonly StoredEvent[], nowMs: number): readonly Finding[] {
  const own = events.filter(
    ({ stream, atMs }) => stream === 'aws-sync' && atMs <= nowMs - GRACE_MS,
  );
  // Each API has its subject; an earlier report is about a config that no longer counts.
  const reports = events.filter((one) => isKind(one, 'AwsDecided'));
  const latest = reports.toSorted((a, b) => a.sequence - b.sequence).slice(-1);
  return [
    ...own.filter(isIntent).flatMap((intent) => withoutResult(intent, own)),
    ...latest.filter((one) => own.includes(one)).flatMap((one) => contradicted(one, own)),
    ...own.filter((one) => isKind(one, 'PeersObserved')).flatMap((one) => unexplained(one, own)),
  ];
}

const isKind = <Kind extends Event['kind']>(one: StoredEvent, kind: Kind): one is StoredOf<Kind> =>
  one.event.kind === kind;

const isIntent = ({ event }: StoredEvent): boolean =>
  event.kind === 'PeerIntended' || event.kind === 'InterfaceIntended';

/** The result of a call replaces the intent, and a later complete list shows it, too. */
function withoutResult(intent: StoredEvent, own: readonly StoredEvent[]): readonly Finding[] {
  if (own.some((one) => one.sequence > intent.sequence && showsResultOf(intent, one))) return [];
  return [findingOn('aws', intent, `${intent.summary}; its result is missing from the log`)];
}

function showsResultOf({ event: intent }: StoredEvent, { event }: StoredEvent): boolean {
  if (intent.kind === 'PeerIntended')
    return event.kind === 'PeersObserved' && event.endpoint === intent.endpoint;
  if (intent.kind !== 'InterfaceIntended') return false;
  const isInterface = event.kind === 'InterfaceObserved' || event.kind === 'InterfaceForgotten';
  return isInterface && event.node === intent.node;
}

/** Peers that contradict the report that everything is Ready, or that everything is deleted. */
function contradicted(
  report: StoredOf<'AwsDecided'>,
  own: readonly StoredEvent[],
): readonly Finding[] {
  const { phase, released, status } = report.event;
  const where = report.event.api === undefined ? 'AWS' : 'cloud';
  const claim = released ? `all ${where} resources are deleted` : 'everything is Ready';
  // With a status, the resources were left in AWS on purpose.
  if (released ? status !== '' : phase !== 'Ready') return [];
  return own
    .filter((one) => isKind(one, 'PeersObserved'))
    .flatMap(({ event }) => event.peers)
    .filter(({ ours, state }) => ours && state !== 'deleting' && (released || state === 'failed'))
    .map(({ id, address, state }) =>
      findingOn('aws', report, `says that ${claim}, but peer ${id} (${address}) is ${state}`),
    );
}

/** Peers with our tag that belong to no node, and that aws-sync has not decided to delete. */
function unexplained(
  observed: StoredOf<'PeersObserved'>,
  own: readonly StoredEvent[],
): readonly Finding[] {
  const { endpoint, peers } = observed.event;
  const decided = new Set(
    own.map(({ event }) => {
      const { kind, name } = topicOf(event);
      return `${kind}/${name}`;
    }),
  );
  const isUnexplained = ({ ours, node, state, address }: ObservedPeer): boolean =>
    ours && node === '' && state !== 'deleting' && !decided.has(`peer/${endpoint}:${address}`);
  return peers.filter(isUnexplained).map(({ id, address }) => {
    const what = `peer ${id} (${address}) has the tag of Sluice, but no decision created it`;
    return findingOn('aws', observed, what);
  });
}
