/** What the publisher counts of the writes for BGP routing, for Prometheus. */
import type { Failing } from '../../../../core/events/write-failure.ts';
import type { Metric } from '../../../../core/service.ts';
import { addTo, counter } from '../../state/counters.ts';

/** A count for each pair of labels. */
class Pairs {
  readonly #counts = new Map<string, number>();

  add(kind: string, what: string): void {
    addTo(this.#counts, `${kind} ${what}`, 1);
  }

  *read(name: string, help: string, label: string): Generator<Metric> {
    for (const [key, value] of this.#counts) {
      const [kind = '', what = ''] = key.split(' ');
      yield counter(name, help, value, { kind, [label]: what });
    }
  }
}

export class BgpCounters {
  readonly #writes = new Pairs();
  readonly #refusals = new Pairs();
  readonly #restored = new Pairs();

  /** `verb` = create, update, delete, finalizer or status. */
  wrote(kind: string, verb: string): void {
    this.#writes.add(kind, verb);
  }

  failed(kind: string, failing: Failing): void {
    this.#refusals.add(kind, failing);
  }

  restored(kind: string, verb: string): void {
    this.#restored.add(kind, verb);
  }

  *metrics(): Generator<Metric> {
    const written = 'Writes for BGP routing that the API server accepted.';
    yield* this.#writes.read('routing_writes_total', written, 'verb');
    const failed = 'Writes for BGP routing that failed, by why.';
    yield* this.#refusals.read('routing_write_failures_total', failed, 'why');
    const restored = 'How often a change by another client was undone.';
    yield* this.#restored.read('routing_drift_restored_total', restored, 'verb');
  }
}
