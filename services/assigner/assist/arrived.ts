/**
 * Assist: recognizes the report of a move that has gone as planned. The loss of a zone brings one
 * for each address, and a pass over all labels after each would cost the square of the pools.
 */
import type { Event } from '../../../core/events/event.ts';
import { same } from '../../../core/json.ts';
import type { NodeState } from '../state/entities.ts';
import type { State } from '../state/state.ts';
import { isOffered } from './label-state.ts';

/** Whether the event leaves each decision on a label as it is. It is not applied yet. */
export function sparesLabels(state: State, event: Event): boolean {
  if (event.kind === 'EgressIPDecided') return state.hasEmitted;
  // On a cloud, each move changes the room for the others.
  if (event.kind !== 'EgressIPObserved' || state.cloud || !state.follows) return false;
  const { egressIP: now } = event;
  const { observed: before, requested, isWaiting } = state.egressIPs.get(now.name) ?? {};
  if (before === undefined || isWaiting || !same({ ...before, items: now.items }, now))
    return false;
  const isWhole = ({ items }: typeof now): boolean =>
    same(items.map(({ egressIP }) => egressIP).sort(), [...(requested?.keys() ?? [])].sort());
  if (!isWhole(before) || !isWhole(now)) return false;
  // A drained node may have kept its label for one of several addresses.
  if (now.items.length > 1 && state.keepsLabel) return false;
  const good = (name: string): boolean => isGood(state.nodes.get(name));
  return (
    now.items.every(({ node }) => good(node)) &&
    before.items.every(({ node }) => good(node) || isGivenUp(state.nodes.get(node)))
  );
}

const isGood = (node: NodeState | undefined): boolean => node?.usable === true && !node.draining;

/** Nothing about the node depends on its addresses. */
const isGivenUp = (node: NodeState | undefined): boolean =>
  node !== undefined &&
  (!isOffered(node) || !node.ready) &&
  node.label.next?.action !== 'keep' &&
  node.label.nextFailure === '';
