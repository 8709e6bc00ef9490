/** Nodes as the publisher knows them: Kubernetes Events are recorded on them. */
import type { NewEvent } from '../../../../core/events/event.ts';
import type { Outcome } from '../../../../core/events/outcome.ts';
import { kinds } from '../../../../core/kinds.ts';
import { becauseOf } from '../../reconcile/outcome.ts';
import { EventSubject, type PendingEvents } from '../../state/event-subject.ts';
import type { SharedState } from '../../state/state.ts';

const regarding = { apiVersion: kinds.Node.apiVersion, kind: 'Node', action: 'ReadNode' };

export class NodeSubject extends EventSubject {
  readonly kind = 'node';
  readonly regarding = regarding;

  recorded({ decision }: PendingEvents, summary: string): NewEvent {
    this.recordedDecision = Math.max(this.recordedDecision, decision);
    const { name, uid, recordedDecision } = this;
    const event: Outcome = { kind: 'NodePublished', name, uid, recordedDecision, failure: '' };
    return { event, causes: becauseOf('assigner', decision), summary };
  }
}

export class Nodes extends Map<string, NodeSubject> {
  /** Nodes that answered their last probe. */
  readonly reachable = new Set<string>();
  /** How often one became unreachable. */
  losses = 0;

  of(name: string): NodeSubject {
    const node = this.get(name) ?? new NodeSubject(name);
    this.set(name, node);
    return node;
  }

  /** An unknown node, or one that no fact shows yet, does not exist. */
  exists(name: string): boolean {
    return (this.get(name)?.uid ?? '') !== '';
  }
}

export interface OwnNodeState {
  readonly nodes: Nodes;
}

export type NodeState = SharedState & OwnNodeState;
