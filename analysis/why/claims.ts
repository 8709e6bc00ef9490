/** Ranges and claims as people see them: the object, its status, and whether it is Ready. */
import type { Condition } from '../../core/events/bgp.ts';
import { type Claim, claimKey, type Range, type RangeStatus } from '../../core/events/claims.ts';
import type { Event } from '../../core/events/event.ts';
import { topicOf } from '../../core/events/subject.ts';
import { addressesOfRange, type RangeAddress } from '../../services/assigner/claims/report.ts';
import type { Snapshot } from '../snapshot.ts';

/** `reason` and `message` are those of the condition `Ready`, or say why it does not count. */
export interface Readiness {
  readonly ready: boolean;
  readonly reason: string;
  readonly message: string;
  readonly conditions: readonly Condition[];
}

/** Their `status` is the decided one, which the cluster may not have yet. */
export type ClaimView = Claim & Readiness;
export type RangeView = Range & Readiness;

export const CLAIMS_OFF = 'claims are off, or the watcher cannot list ranges and claims';

export function hasClaims(snapshot: Snapshot): boolean {
  const event = snapshot.latest('watcher', 'claimlist', 'cluster')?.event;
  return event?.kind === 'ClaimListObserved' && event.listed;
}

/** `claim shop/web`. */
export const claimTitle = ({ namespace, name }: Pick<Claim, 'namespace' | 'name'>): string =>
  `claim ${namespace}/${name}`;

export const claimObject = (claim: Claim): string => `egressipclaim/${claimKey(claim)}`;

export const claimViews = (snapshot: Snapshot): readonly ClaimView[] =>
  [...snapshot].flatMap(({ event }) => {
    if (event.kind !== 'ClaimObserved') return [];
    const decided = about(snapshot, 'assigner', event);
    const isOwn = decided?.kind === 'ClaimDecided' && decided.uid === event.claim.uid;
    const status = (isOwn ? decided.status : undefined) ?? event.claim.status;
    return { ...event.claim, status, ...readinessOf(snapshot, event, event.claim, status) };
  });

/** Without an installation: the addresses that claims would get, but that no object has yet. */
export function foreseenIn(snapshot: Snapshot): ReadonlySet<string> {
  if (snapshot.knows('components')) return new Set();
  const written = [...snapshot].flatMap(({ event }) =>
    event.kind === 'ClaimObserved' ? (event.claim.status?.addresses ?? []) : [],
  );
  const { claims, requesters } = snapshot.assigner;
  const decided = claims.entries
    .values()
    .flatMap((one) => one.decided?.allocation?.addresses ?? []);
  const unused = decided.filter((address) => [...requesters.of(address)].length === 0);
  return new Set(unused).difference(new Set(written));
}

export const rangeViews = (snapshot: Snapshot): readonly RangeView[] =>
  [...snapshot].flatMap(({ event }) => {
    if (event.kind !== 'RangeObserved') return [];
    const decided = about(snapshot, 'assigner', event);
    const isOwn = decided?.kind === 'RangeDecided' && decided.uid === event.range.uid;
    const status = (isOwn ? decided.status : undefined) ?? event.range.status;
    return { ...event.range, status, ...readinessOf(snapshot, event, event.range, status) };
  });

function about(snapshot: Snapshot, stream: 'assigner' | 'publisher', fact: Event) {
  const { kind, name } = topicOf(fact);
  return snapshot.latest(stream, kind, name)?.event;
}

const readyIn = (status: (Claim | Range)['status']): Condition | undefined =>
  status?.conditions.find(({ type }) => type === 'Ready');

/** It is Ready only if the decision and the cluster both say so, of its present spec. */
function readinessOf(
  snapshot: Snapshot,
  fact: Event,
  observed: Claim | Range,
  status: (Claim | Range)['status'],
): Readiness {
  const conditions = status?.conditions ?? [];
  const view = (reason: string, message: string, ready = false): Readiness => {
    return { ready, reason, message, conditions };
  };
  const condition = readyIn(status);
  if (!hasClaims(snapshot)) return view('ClaimsOff', CLAIMS_OFF);
  if (condition === undefined || status?.observedGeneration !== observed.generation)
    return view('Undecided', 'the assigner has not decided yet');
  const outcome = about(snapshot, 'publisher', fact);
  const isOutcome = outcome?.kind === 'ClaimPublished' || outcome?.kind === 'RangePublished';
  if (isOutcome && outcome.failure !== '') return view('WriteFailed', outcome.failure);
  if (condition.status !== 'True') return view(condition.reason, condition.message);
  return readyIn(observed.status)?.status === 'True'
    ? view(condition.reason, condition.message, true)
    : view('Unwritten', 'its status is not written yet');
}

/** The conditions that are False although the object works. */
export const warningsOf = ({ conditions }: Readiness): readonly Condition[] =>
  conditions.filter(({ type, status }) => type !== 'Ready' && status === 'False');

export interface RangeReport
  extends Omit<Readiness, 'conditions'>,
    Pick<RangeStatus, 'total' | 'used' | 'held' | 'free' | 'groups'> {
  readonly name: string;
  /** `until` is the end of a hold, in the format of RFC 3339. */
  readonly addresses: readonly (Omit<RangeAddress, 'untilMs'> & { readonly until?: string })[];
}

export function rangeReport({ assigner }: Snapshot, view: RangeView): RangeReport {
  const { name, ready, reason, message, status } = view;
  const { total = 0, used = 0, held = 0, free = 0, groups = [] } = status ?? {};
  const addresses = (addressesOfRange(assigner, name) ?? []).map(({ untilMs, ...row }) =>
    untilMs === undefined
      ? row
      : { ...row, until: `${new Date(untilMs).toISOString().slice(0, 19)}Z` },
  );
  return { name, ready, reason, message, total, used, held, free, groups, addresses };
}
