/** Writes that fail or are undone, where no address and no condition shows it. */
import { textOfClaimKey } from '../../core/events/claims.ts';
import type { Event, StoredEvent } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import type { TopicKind } from '../../core/kinds.ts';
import { count } from '../../core/sentences.ts';
import { PEACE_MS } from '../../services/publisher/state/conflict.ts';
import { isPublished } from '../account.ts';
import type { Snapshot } from '../snapshot.ts';
import type { Kind, Problem, Topic } from './problem.ts';

const STATUS_FAILS: Kind = {
  reason: 'StatusNotWritten',
  severity: 'problem',
  topic: 'BGP',
  headline: (number) => `${count(number, 'status', 'statuses')} of BGP routing not written`,
};

const WRITE_FAILS: Kind = {
  reason: 'NotAsDecided',
  severity: 'warning',
  topic: 'ADDRESSES',
  headline: (number) => `${count(number, 'object')} not written as decided`,
};

/** Any tenant can cause it with a claim, so it is only a warning. */
const CONTESTED: Kind = {
  reason: 'KeepsChanging',
  severity: 'warning',
  topic: 'ADDRESSES',
  headline: (number) => `${count(number, 'object')} that another client keeps changing`,
};

const REMEDY: string = 'exempt the publisher from that rule, or apply the CRDs of this release';

export function writeProblems(snapshot: Snapshot, nowMs: number): readonly Problem[] {
  const problems: Problem[] = [];
  for (const stored of snapshot) {
    if (stored.stream !== 'publisher' || !isTroubled(stored.event)) continue;
    if (!isRelevant(snapshot, stored.event)) continue;
    problems.push(...failureIn(snapshot, stored), ...conflictIn(stored, nowMs));
  }
  return problems;
}

const isTroubled = (event: Event): boolean =>
  ('failure' in event && event.failure !== '') || contestIn(event) !== undefined;

/** The last outcome outlives its object, and the end of the publisher's writing. */
function isRelevant(snapshot: Snapshot, event: Event): boolean {
  if ('shadow' in event && event.shadow === true) return false;
  if (event.kind === 'ResourcePublished' && snapshot.isBgpOff) return false;
  const { kind, name } = topicOf(event);
  if (event.kind === 'ObjectPublished') {
    // A condition reports all other objects, but a routing lacks this one while all is well.
    const decided = snapshot.isBgpOff ? undefined : snapshot.latest('bgp', kind, name)?.event;
    const isDesired = decided?.kind === 'ObjectDecided' && decided.desired === 'present';
    return isDesired && decided.condition === 'PodAddressesKept';
  }
  if (event.kind === 'CloudPrivateIPConfigPublished')
    return exists(snapshot, 'egressip', event.owner);
  return exists(snapshot, kind, name);
}

const exists = (snapshot: Snapshot, kind: TopicKind, name: string): boolean =>
  snapshot.latest('watcher', kind, name)?.event.kind.endsWith('Observed') === true;

function failureIn(snapshot: Snapshot, { event }: StoredEvent): readonly Problem[] {
  // An API server that does not answer is not the fault of one object.
  if (!('failing' in event) || event.failing === '' || event.failing === 'unreachable') return [];
  const problemOf = (kind: Kind, object: string, what: string, ...egressIPs: string[]) => [
    {
      kind,
      object,
      egressIPs,
      cause: `${what} cannot be written: ${event.failure}`,
      remedy: REMEDY,
    },
  ];
  const hasItsStatus = (name: string): boolean => {
    const egressIP = snapshot.assigner.egressIPs.get(name);
    return egressIP === undefined || isPublished(egressIP);
  };
  switch (event.kind) {
    case 'ResourcePublished': {
      const object = `${event.resource}/${event.name}`;
      return problemOf(STATUS_FAILS, object, `the status or the finalizer of ${object}`);
    }
    case 'ObjectPublished':
      return problemOf({ ...WRITE_FAILS, topic: 'BGP' }, titleOf(event), titleOf(event));
    case 'EgressIPPublished': {
      const { name } = event;
      if (!hasItsStatus(name)) return [];
      return problemOf(WRITE_FAILS, `egressip/${name}`, `the mark or a condition of ${name}`, name);
    }
    case 'CloudPrivateIPConfigPublished': {
      const { owner } = event;
      if (hasItsStatus(owner)) return [];
      return problemOf(WRITE_FAILS, `egressip/${owner}`, `${titleOf(event)} of ${owner}`, owner);
    }
    default:
      return [];
  }
}

function titleOf(event: Event): string {
  const { kind, name } = topicOf(event);
  return `${kind}/${name}`;
}

interface Contest {
  readonly writer: string;
  readonly topic: Topic;
  readonly object: string;
  /** What is changed, if that is not just the object. */
  readonly what?: string;
  readonly egressIPs?: readonly string[];
}

/** Assist itself reports a label that is put back. */
function contestIn(event: Event): Contest | undefined {
  if (event.kind === 'NodePublished') {
    const { conflictingWriter: writer = '', wrote } = event.label ?? {};
    const isReported = writer === '' || (wrote !== 'restore' && wrote !== 'add');
    return isReported ? undefined : { writer, topic: 'ASSIST', object: `node/${event.name}` };
  }
  const writer = ('conflictingWriter' in event && event.conflictingWriter) || '';
  if (writer === '') return undefined;
  switch (event.kind) {
    case 'EgressIPPublished':
      return { writer, ...aboutEgressIP(event.name) };
    case 'CloudPrivateIPConfigPublished': {
      const what = `${titleOf(event)} of ${event.owner}`;
      return { writer, ...aboutEgressIP(event.owner), what };
    }
    case 'ResourcePublished':
    case 'ObjectPublished':
      return { writer, topic: 'BGP', object: titleOf(event) };
    case 'RangePublished':
      return { writer, topic: 'CLAIMS', object: titleOf(event) };
    case 'ClaimPublished': {
      const what = `claim ${textOfClaimKey(event.name)} or its EgressIP`;
      return { writer, topic: 'CLAIMS', object: titleOf(event), what };
    }
    default:
      return undefined;
  }
}

const aboutEgressIP = (name: string): Omit<Contest, 'writer'> => ({
  topic: 'ADDRESSES',
  object: `egressip/${name}`,
  egressIPs: [name],
});

function conflictIn({ event, atMs }: StoredEvent, nowMs: number): readonly Problem[] {
  const contest = contestIn(event);
  if (contest === undefined || nowMs - atMs >= PEACE_MS) return [];
  const { writer, topic, object, what = object, egressIPs = [] } = contest;
  const cause = `${writer} keeps changing ${what}`;
  const remedy = 'make that client leave the fields of Sluice alone';
  return [{ kind: { ...CONTESTED, topic }, object, egressIPs, cause, remedy }];
}
