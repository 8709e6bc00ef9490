/** A kubelet rewrites the status of its Node every five minutes, and so shows that it lives. */
import { listOf, property, textOf } from '../../../core/json.ts';
import { NODES } from '../../../core/kinds.ts';
import type { KubeObject, WatchEvent } from '../../../core/ports.ts';

interface Heartbeat {
  /** The kubelet's clock may be wrong, so only a change of this text counts. */
  readonly text: string;
  readonly changedMs: number;
}

export class Heartbeats {
  readonly #byNode = new Map<string, Heartbeat>();

  observe(event: WatchEvent, nowMs: number): void {
    if (event.collection !== NODES) return;
    if (event.kind === 'Upserted') this.#note(event.object, nowMs);
    if (event.kind === 'Deleted') this.#byNode.delete(event.name);
    if (event.kind !== 'Replaced') return;
    const names = new Set(event.objects.map(({ metadata }) => metadata.name));
    for (const name of this.#byNode.keys()) if (!names.has(name)) this.#byNode.delete(name);
    for (const node of event.objects) this.#note(node, nowMs);
  }

  /** When the watcher last saw a new heartbeat of the node; -Infinity = never. */
  changedMs(node: string): number {
    return this.#byNode.get(node)?.changedMs ?? -Infinity;
  }

  #note(node: KubeObject, nowMs: number): void {
    const conditions = listOf(property(node['status'], 'conditions'));
    const ready = conditions.find((one) => property(one, 'type') === 'Ready');
    const text = textOf(property(ready, 'lastHeartbeatTime'));
    const known = this.#byNode.get(node.metadata.name);
    if (known?.text === text) return;
    this.#byNode.set(node.metadata.name, { text, changedMs: known ? nowMs : -Infinity });
  }
}
