/** Nodes: how events about them change the state. Nothing is written to a Node itself. */
import type { StoredEvent } from '../../../../core/events/event.ts';
import { recordLater, recordPending } from '../../events/recorder.ts';
import type { Kind } from '../../reconcile/kind.ts';
import { counter } from '../../state/counters.ts';
import { pendingEvent } from '../../state/event-subject.ts';
import { Nodes, type NodeState, type OwnNodeState } from './state.ts';

export const nodeKind: Kind<OwnNodeState, NodeState> = {
  names: ['node'],
  initialState: () => ({ nodes: new Nodes() }),
  apply: applyToNodes,
  // Upstream's name (rule E18).
  metrics: ({ nodes }) => [
    counter(
      'ovnkube_clustermanager_egress_ips_node_unreachable_total',
      'How often a node became unreachable.',
      nodes.losses,
    ),
  ],
};

function applyToNodes(state: NodeState, { event, sequence, atMs }: StoredEvent): void {
  const { nodes } = state;
  switch (event.kind) {
    case 'NodeObserved': {
      const node = nodes.of(event.node.name);
      node.uid = event.node.uid;
      return recordPending(state, node);
    }
    case 'NodeDeleted':
      nodes.of(event.name).uid = '';
      return void nodes.delete(event.name);
    case 'ReachabilityObserved':
      if (event.reachable) nodes.reachable.add(event.name);
      else if (nodes.reachable.delete(event.name)) nodes.losses++;
      return;
    case 'ReachabilityForgotten':
      return void nodes.reachable.delete(event.name);
    case 'NodeDecided': {
      const node = nodes.of(event.name);
      if (node.recordedDecision === sequence) return;
      const { uid } = event;
      const events = event.kubeEvents.map(pendingEvent);
      return recordLater(state, node, { decision: sequence, serial: '', atMs, uid, events });
    }
    case 'NodePublished':
      return nodes.of(event.name).recall(event.recordedDecision);
    default:
      return undefined;
  }
}
