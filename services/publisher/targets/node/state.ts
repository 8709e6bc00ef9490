/** The nodes that the publisher knows. */
import type { SharedState } from '../../state/state.ts';
import { NodeTarget } from './target.ts';

export class Nodes extends Map<string, NodeTarget> {
  /** Nodes that answered their last probe. */
  readonly reachable = new Set<string>();
  /** How often one became unreachable. */
  losses = 0;

  of(name: string): NodeTarget {
    const node = this.get(name) ?? new NodeTarget(name);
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
