/** Finds missing and repeated events: each component numbers its events without a gap. */
import type { Cause, ServiceName } from '../../core/events/event.ts';
import { SKIPPED_SEQUENCES } from '../../core/ports.ts';
import { count } from '../../core/sentences.ts';
import type { Terminal } from '../shared/terminal.ts';

/** The last event that was read of each component. */
export type StreamEnds = Partial<
  Record<ServiceName, { readonly sequence: number; readonly atMs: number }>
>;

export class Gaps {
  readonly ends: StreamEnds;
  readonly #terminal: Terminal;

  constructor(terminal: Terminal, ends: StreamEnds = {}) {
    this.#terminal = terminal;
    this.ends = { ...ends };
  }

  /** Reports a gap before the event. Returns false if a new history has copied it again. */
  isNew({ stream, sequence }: Cause, atMs: number | undefined): boolean {
    const last = this.ends[stream];
    const end = { sequence, atMs: atMs ?? last?.atMs ?? 0 };
    if (last !== undefined && sequence <= last.sequence && end.atMs <= last.atMs) return false;
    this.ends[stream] = end;
    if (last === undefined || sequence === last.sequence + 1) return true;
    const missing = sequence - last.sequence - 1;
    const range = `${last.sequence + 1} to ${sequence - 1}`;
    const what =
      missing < 0 || missing === SKIPPED_SEQUENCES
        ? `the stream of ${stream} may have been lost: ${sequence} follows ${last.sequence}`
        : `${count(missing, 'event')} of ${stream} missing (${range})`;
    const [from, until] = [last, end].map((one) => new Date(one.atMs).toISOString());
    this.#terminal.err(`sluice: gap between ${from} and ${until}: ${what}\n`);
    return true;
  }
}
