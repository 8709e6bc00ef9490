/** Addresses that are not where they belong. */
import type { RefusalReason } from '../../core/events/decision.ts';
import { count } from '../../core/sentences.ts';
import { see, whyCommand } from '../../core/shell.ts';
import type { EgressIPState } from '../../services/assigner/state/entities.ts';
import {
  type AddressStatus,
  addressStatuses,
  isFine,
  isOnlyAgainstCloud,
  isPublished,
  outcomeOf,
} from '../account.ts';
import type { Snapshot } from '../snapshot.ts';
import { addressReports } from '../status.ts';
import { namedNodes, stateOf } from '../why/address-state.ts';
import type { Kind, Problem } from './problem.ts';

const kindOf = (reason: string, state: string): Kind => ({
  reason,
  severity: 'problem',
  topic: 'ADDRESSES',
  headline: (number) => `${count(number, 'address', 'addresses')} ${state}`,
});

export const NO_NODE: Kind = kindOf('NoNode', 'without a node');
const NODE_DOWN = kindOf('OnNodeThatIsDown', 'on a node that is down');
const WRITE_FAILS = kindOf('WriteFails', 'not written yet');
const UNWRITTEN: Kind = { ...kindOf('NotWritten', 'not written yet'), passes: true };
const UNRELEASED: Kind = { ...kindOf('NotReleased', 'not released yet'), passes: true };

function kindFor({ decided, actual, shadow, failure }: AddressStatus): Kind {
  if (decided === '' || (shadow && actual === '')) return NO_NODE;
  if (decided === actual || shadow) return NODE_DOWN;
  return failure === '' ? UNWRITTEN : WRITE_FAILS;
}

export function addressProblems(snapshot: Snapshot): readonly Problem[] {
  const problems: Problem[] = [];
  for (const egressIP of snapshot.assigner.egressIPs.values()) {
    const { name, observed } = egressIP;
    if (observed === undefined) continue;
    const statuses = addressStatuses(snapshot, name);
    const about = { object: `egressip/${name}`, egressIPs: [name] };
    const areFine = statuses.values().every(isFine);
    if (areFine && isPublished(egressIP)) continue;
    const others = observed.items.filter((item) => !statuses.has(item.egressIP));
    const isUnreleased = areFine || (others.length > 0 && !isPublished(egressIP));
    if (isUnreleased && outcomeOf(snapshot, name)?.shadow !== true) {
      const cause = `the status of ${name} has entries that Sluice has not decided`;
      const sinceMs = snapshot.latest('assigner', 'egressip', name)?.atMs ?? 0;
      const nodes = others.map(({ node }) => node);
      const remedy = see(`sluice history ${name}`);
      problems.push({ kind: UNRELEASED, ...about, cause, remedy, nodes, sinceMs });
    }
    if (areFine) continue;
    // A text on the page must not name a time that passes.
    for (const { address, reason } of addressReports(snapshot, egressIP, Infinity)) {
      const status = statuses.get(address);
      if (status === undefined || isFine(status) || isOnlyAgainstCloud(status)) continue;
      const kind = kindFor(status);
      problems.push({
        kind,
        ...about,
        address,
        cause: `${address} of ${name}: ${reason}`,
        briefCause: reason,
        sharedCause: reason,
        ...originOf(snapshot, egressIP, address, status),
        remedy: see(whyCommand(name, address)),
        explainedAt: `egressip/${name}/${address}`,
        nodes: [...new Set([status.decided, status.actual])].filter((node) => node !== ''),
        ...(kind.passes && { sinceMs: status.decidedMs }),
      });
    }
  }
  return problems;
}

/** The refusals that the loss of a node can cause. */
const shortages: ReadonlySet<RefusalReason> = new Set([
  'NoAvailableNode',
  'NoNetwork',
  'NodesFull',
  'NeedsAnotherNode',
]);

function originOf(
  { assigner }: Snapshot,
  egressIP: EgressIPState,
  address: string,
  { actual, nodeDown, failure }: AddressStatus,
): Pick<Problem, 'root' | 'sharedCause' | 'specificReason'> {
  const state = stateOf(egressIP, address);
  // A failing write is a cause of its own.
  const onDeadNode = nodeDown !== '' && failure === '' ? { root: `node/${actual}` } : {};
  if (state.kind !== 'refused') return onDeadNode;
  const { reason, previous } = state.refusal;
  const candidates = reason === 'NoAvailableNode' ? namedNodes(assigner, egressIP, state) : [];
  const node = candidates.length === 1 ? candidates[0] : previous;
  return {
    specificReason: reason,
    ...(shortages.has(reason) && node !== '' && { root: `node/${node}` }),
    ...(reason === 'NeedsAnotherNode' && { sharedCause: 'their EgressIP needs another node' }),
    ...onDeadNode,
  };
}
