/** Who has moved the addresses at each time. */
import type { StoredEvent } from '../../core/events/event.ts';
import type { WayReported } from '../../core/events/outcome.ts';
import { type Failover, failoverOf, wayOf } from '../../core/ways.ts';

/** Sluice moves nothing in a pause, even if the built-in controller does not run either. */
export const moverOf = ({ way, mode, held }: WayReported): Failover =>
  failoverOf(wayOf(way, mode), held, 'runs');

export class Movers {
  /** The oldest comes first. */
  readonly #reports: { readonly atMs: number; readonly mover: Failover }[] = [];

  /** Takes the reports of the way in order, and ignores other events. */
  add({ event, atMs }: StoredEvent): void {
    if (event.kind === 'WayReported') this.#reports.push({ atMs, mover: moverOf(event) });
  }

  /** The first report of the way also stands for the time before it. */
  at(timeMs: number): Failover {
    const report = this.#reports.findLast(({ atMs }) => atMs <= timeMs) ?? this.#reports[0];
    return report?.mover ?? 'assisted';
  }
}
