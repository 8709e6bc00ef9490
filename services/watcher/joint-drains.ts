/**
 * Nodes are annotated one by one. Those of one `sluice drain` are reported together, so that no
 * address moves from the first to the second.
 */
import type { Node } from '../../core/events/fact.ts';
import { property } from '../../core/json.ts';
import { NODES } from '../../core/kinds.ts';
import { drainStartOf } from '../../core/node-annotations.ts';
import type { WatchEvent } from '../../core/ports.ts';

interface State {
  readonly nodes: { readonly objects: ReadonlyMap<string, Node> };
  readonly dirty: Set<string>;
  readonly nowMs: number;
}

/** The command may have ended before it annotated the last node. */
const PATIENCE_MS = 5_000;

const isUndrained = ({ nodes }: State, name: string): boolean =>
  nodes.objects.get(name)?.drainReason === '';

export class JointDrains {
  /** By node whose fact waits. */
  readonly waiting: Map<string, { readonly nodes: readonly string[]; sinceMs?: number }> =
    new Map();
  wakeAtMs: number = Infinity;

  /** To be called before the cache has the event. */
  observe(state: State, event: WatchEvent): void {
    if (event.collection !== NODES || event.kind !== 'Upserted') return;
    const { metadata } = event.object;
    const { nodes } = drainStartOf(property(metadata, 'annotations'));
    if (nodes.length > 1 && isUndrained(state, metadata.name))
      this.waiting.set(metadata.name, { nodes });
  }

  release(state: State): void {
    this.wakeAtMs = Infinity;
    for (const [name, one] of this.waiting) {
      one.sinceMs = Math.min(one.sinceMs ?? Infinity, state.nowMs);
      const untilMs = one.sinceMs + PATIENCE_MS;
      const mayWait = state.nowMs < untilMs && state.nodes.objects.get(name)?.ready === true;
      if (mayWait && one.nodes.some((other) => isUndrained(state, other)))
        this.wakeAtMs = Math.min(this.wakeAtMs, untilMs);
      else {
        this.waiting.delete(name);
        state.dirty.add(`node/${name}`);
      }
    }
  }
}
