/** The Kubernetes Events of a decision: one per transition, from the closed list. */
import { must } from '../../../core/assert.ts';
import type { Placement, Refusal, Transition } from '../../../core/events/decision.ts';
import type { KubeEvent, KubeEventReason } from '../../../core/events/kube-event.ts';
import { omittedCount } from '../../../core/limits.ts';
import {
  brief,
  describeTaken,
  explainRefusal,
  list,
  type PoolDescription,
} from '../../../core/sentences.ts';
import { transitionEvent } from '../../../core/events/transitions.ts';
import type { Decided, EgressIPState } from '../state/entities.ts';

/** Refusals because of the nodes, rather than of the address or the spec. */
const aboutNodes = new Set<Refusal['reason']>([
  'NoAvailableNode',
  'NoNetwork',
  'NodesFull',
  'NeedsAnotherNode',
]);

/** What has changed since the last decision. */
export function kubeEventsOf(
  egressIP: EgressIPState,
  next: Decided,
  transitions: readonly Transition[],
  pool: PoolDescription,
): readonly KubeEvent[] {
  const moves = transitions.map(transitionEvent);
  if (next.refusals.length === 0 && !next.problems?.length) return moves;
  return [
    ...moves,
    ...addressEvents(egressIP, next),
    ...objectEvents(egressIP, next, pool),
    ...problemEvents(egressIP.decided, next),
  ];
}

const warning = (reason: KubeEventReason, note: string): KubeEvent => ({
  reason,
  type: 'Warning',
  note,
});

/** Refusals of single addresses that are new, or have changed. */
function addressEvents(egressIP: EgressIPState, next: Decided): readonly KubeEvent[] {
  const before = egressIP.decided?.refusals ?? [];
  const isNew = (refusal: Refusal): boolean =>
    !before.some(
      (old) =>
        old.address === refusal.address &&
        old.reason === refusal.reason &&
        // The node of the owner may change often, and is reported on the owner.
        (old.node === refusal.node ||
          refusal.reason === 'AddressInUse' ||
          refusal.role !== undefined) &&
        old.role === refusal.role &&
        old.egressIP === refusal.egressIP,
    );
  return next.refusals.filter(isNew).flatMap((refusal) => addressEvent(egressIP, refusal));
}

function addressEvent(state: EgressIPState, refusal: Refusal): KubeEvent[] {
  const { address, reason, node, egressIP, role } = refusal;
  switch (reason) {
    case 'DuplicateAddress':
      return [
        warning(
          'UnsupportedRequest',
          `IP: "${address}" for EgressIP: ${state.name} is listed more than once in its spec; ` +
            'duplicates are ignored',
        ),
      ];
    case 'InvalidAddress': {
      const more = omittedCount(address);
      const note =
        more === undefined
          ? `egress IP: ${address} for object EgressIP: ${state.name} is not a valid IP address`
          : `EgressIP: ${state.name} is too large: ${more} addresses are ignored`;
      return [warning('InvalidEgressIP', note)];
    }
    case 'AddressInUse':
      return [
        warning(
          'UnsupportedRequest',
          `IP: "${address}" for EgressIP: ${state.name} is already allocated ` +
            `for EgressIP: ${egressIP}${node && ` on ${node}`}`,
        ),
      ];
    case 'HostConflict':
      if (role !== undefined)
        return [
          warning('EgressIPConflict', `${address} is not assigned: it ${describeTaken(refusal)}`),
        ];
      return [
        warning(
          'EgressIPConflict',
          `Egress IP ${state.name} with IP ${address} is conflicting with a host (${node}) ` +
            'IP address and will not be assigned',
        ),
      ];
    default:
      return [];
  }
}

/** One Event for the whole EgressIP when its refused addresses, or their reasons, change. */
function objectEvents(
  egressIP: EgressIPState,
  next: Decided,
  pool: PoolDescription,
): readonly KubeEvent[] {
  const refused = next.refusals.filter(({ reason }) => reason !== 'DuplicateAddress');
  if (refused.length === 0 || refusalKeyOf(next) === refusalKeyOf(egressIP.decided)) return [];
  const first = refused.find(({ reason }) => aboutNodes.has(reason) || reason === 'NoMatchingNode');
  if (refused.some(({ reason }) => reason === 'InvalidSelector'))
    return [warning('InvalidSelector', `the egressNodeSelector is invalid: ${pool.problem}`)];
  const why = explainUnassigned(refused, pool, next.placements);
  if (next.placements.length > 0) return [warning('UnassignedRequest', why)];
  return first === undefined ? [] : nothingPlaced(egressIP, refused, first, why);
}

/** `203.0.113.101 is not assigned: …`: addresses with the same reason share a sentence. */
function explainUnassigned(
  refused: readonly Refusal[],
  pool: PoolDescription,
  placed: readonly Placement[],
): string {
  const groups = Map.groupBy(refused, (one) => explainRefusal(one, pool, placed));
  const sentences = [...groups].map(([why, group]) => {
    const verb = group.length === 1 ? 'is' : 'are';
    return `${list(group.map(({ address }) => address))} ${verb} not assigned: ${why}`;
  });
  return brief(sentences, 3);
}

/**
 * NoMatchingNodeFound keeps its name and upstream's text where nodes match but none can host (rule
 * E18); NoAvailableNode distinguishes the other case (OKEP-6800).
 */
function nothingPlaced(
  egressIP: EgressIPState,
  refused: readonly Refusal[],
  first: Refusal,
  why: string,
): readonly KubeEvent[] {
  if (first.reason === 'NoMatchingNode') return [warning('NoMatchingNodeFound', why)];
  const all = refused.map(({ address }) => address);
  const addresses = list(all, 10, ' ');
  return [
    warning('NoAvailableNode', why),
    warning(
      'NoMatchingNodeFound',
      `No matching nodes found, which can host any of the egress IPs: [${addresses}] ` +
        `for object EgressIP: ${egressIP.name}`,
    ),
  ];
}

/** Whether any address is placed, and which ones are refused for which reasons. */
function refusalKeyOf(decision: Decided | undefined): string {
  const refused = decision?.refusals.filter(({ reason }) => reason !== 'DuplicateAddress') ?? [];
  const hasPlacements = (decision?.placements.length ?? 0) > 0;
  return `${hasPlacements} ${refused.map(({ address, reason }) => `${address} ${reason}`).join()}`;
}

/** Problems of an EgressIP whose addresses are served nevertheless. */
const problemsOf = (decided: Decided | undefined): readonly string[] => decided?.problems ?? [];

function problemEvents(before: Decided | undefined, now: Decided): readonly KubeEvent[] {
  const known = problemsOf(before);
  return problemsOf(now).flatMap((note, index) =>
    known.includes(note) ? [] : warning(must(now.problemReasons?.[index], 'its reason'), note),
  );
}

/** The new problems, or that all are solved. */
export function describeProblems(before: Decided | undefined, now: Decided): readonly string[] {
  const solved = problemsOf(now).length === 0 ? problemsOf(before) : [];
  if (solved.length === 0) return problemEvents(before, now).map(({ note }) => note);
  const wereAnnotations = solved.every(
    (_, index) => before?.problemReasons?.[index] === 'InvalidAnnotation',
  );
  if (wereAnnotations) return ['all annotations are valid again'];
  return [`no longer a problem: ${brief(solved, 2)}`];
}
