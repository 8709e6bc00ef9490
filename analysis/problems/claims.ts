/** What is wrong with ranges and claims. What a tenant can cause is only a warning. */
import { claimKey, egressIPNameOf, textOfClaimKey } from '../../core/events/claims.ts';
import { count, list } from '../../core/sentences.ts';
import { Instruction } from '../../core/shell.ts';
import type { Snapshot } from '../snapshot.ts';
import {
  claimObject,
  claimTitle,
  claimViews,
  hasClaims,
  rangeViews,
  type Readiness,
  warningsOf,
} from '../why/claims.ts';
import type { Kind, Problem } from './problem.ts';

const warning = (reason: string, noun: string, state: string): Kind => ({
  reason,
  severity: 'warning',
  topic: 'CLAIMS',
  headline: (number) => `${count(number, noun)} ${state}`,
});

const RANGE = warning('RangeNotReady', 'range', 'not Ready');
const CLAIM = warning('ClaimNotReady', 'claim', 'not Ready');
const OUTSIDE = warning('ClaimNotInRange', 'claim', 'outside the rules of a range');

const EARLIER = warning('EarlierNamespace', 'claim', 'without the address of an earlier namespace');
const NOTICE = warning('RangeWarning', 'range', 'with a warning');
const NO_RANGE = warning('HoldsWithoutRange', 'deleted range', 'with holds');
const OUTLIVES: Kind = {
  ...warning('OutlivesClaim', 'EgressIP', 'left of a deleted claim'),
  severity: 'problem',
  misleadsPlan: true,
};

/** A release takes seconds. */
const RELEASE_MS = 60_000;

/** The steps of each new object. */
const passing = new Set(['Undecided', 'Unwritten', 'Assigning']);

function notReady(kind: Kind, object: string, title: string, view: Readiness): readonly Problem[] {
  if (view.ready) return [];
  const cause = `${title} is not Ready (${view.reason})${view.message && `: ${view.message}`}`;
  const about = { object, cause, specificReason: view.reason };
  if (passing.has(view.reason)) return [{ kind: { ...kind, passes: true }, ...about }];
  const isOutside = view.reason === 'NotTakenUp' || view.reason === 'CloudRefused';
  return [{ kind: isOutside ? { ...kind, misleadsPlan: true } : kind, ...about }];
}

export function claimProblems(snapshot: Snapshot, nowMs: number): readonly Problem[] {
  const outliving = outlivingOf(snapshot, nowMs);
  if (!hasClaims(snapshot)) return outliving;
  const ranges = rangeViews(snapshot).flatMap((range) => {
    const [object, title] = [`egressiprange/${range.name}`, `range ${range.name}`];
    return [...notReady(RANGE, object, title, range), ...warned(object, title, range)];
  });
  const claims = claimViews(snapshot).flatMap((claim) => {
    const [object, title] = [claimObject(claim), claimTitle(claim)];
    return [...notReady(CLAIM, object, title, claim), ...warned(object, title, claim)];
  });
  return [...outliving, ...ranges, ...deletedRanges(snapshot), ...claims];
}

const warned = (object: string, title: string, view: Readiness): readonly Problem[] =>
  warningsOf(view).map(({ type, reason, message }) => ({
    kind: type === 'InRange' ? OUTSIDE : type === 'Restored' ? EARLIER : NOTICE,
    object,
    cause: `${title} (${reason}): ${message}`,
  }));

const deletedRanges = ({ assigner }: Snapshot): readonly Problem[] =>
  [...assigner.claims.ranges].flatMap(([name, { observed, decided }]) => {
    const held = decided?.status.holds.map(({ address }) => address) ?? [];
    if (observed !== undefined || held.length === 0) return [];
    const cause = `range ${name} is gone, so only the event log keeps the holds of ${list(held)}`;
    const remedy = 'create a range with these addresses, or wait until the holds end';
    return { kind: NO_RANGE, object: `egressiprange/${name}`, cause, remedy };
  });

/** An EgressIP selects by name, so the next namespace of that name would leave with its address. */
const outlivingOf = (snapshot: Snapshot, nowMs: number): readonly Problem[] =>
  [...snapshot.assigner.claims.entries.values()].flatMap(({ observed, decided, egressIP }) => {
    const owner = egressIP?.claim;
    if (egressIP === undefined || owner === undefined) return [];
    const [key, name, isOn] = [claimKey(owner), egressIPNameOf(owner), hasClaims(snapshot)];
    const fact = snapshot.latest(
      'watcher',
      isOn ? 'egressipclaim' : 'namespacelabels',
      isOn ? key : owner.namespace,
    );
    const { event, atMs: sinceMs = egressIP.createdMs } = fact ?? {};
    // While claims are off, only its namespace shows that a claim is gone.
    const isLeft = isOn
      ? observed === undefined || decided?.stage === 'Releasing'
      : event !== undefined &&
        (event.kind !== 'NamespaceLabelsObserved' || event.namespace.uid !== owner.namespaceUid);
    if (!isLeft) return [];
    const [failure = ''] = [
      snapshot.latest('publisher', 'egressipclaim', key),
      snapshot.latest('publisher', 'egressiprange', owner.range),
    ].flatMap(
      (one) =>
        ((one?.event.kind === 'ClaimPublished' || one?.event.kind === 'RangePublished') &&
          one.event.failure) ||
        [],
    );
    if (isOn && failure === '' && nowMs - (observed?.createdMs ?? sinceMs) < RELEASE_MS) return [];
    const harm = `any namespace named ${owner.namespace} leaves with ${list(egressIP.addresses)}`;
    const cause =
      `${name} outlives claim ${textOfClaimKey(key)}, ` + `so ${harm}${failure && ` (${failure})`}`;
    const remedy = new Instruction(
      `${isOn ? 'let Sluice write' : 'switch claims on'}, ` +
        'or release its pods (docs/guide/egress-ip.md) and run: ',
      `kubectl delete egressip ${name}`,
    );
    return { kind: OUTLIVES, object: `egressip/${name}`, cause, remedy, egressIPs: [name] };
  });
