/** `sluice tail --archive`: the history, and the state of all objects at its beginning. */
import type { Read } from '../../../adapters/nats/history-reader.ts';
import type { Doubt } from '../../../analysis/coverage.ts';
import { SKIPPED_SEQUENCES } from '../../../core/ports.ts';
import { exit } from '../../shared/failure.ts';
import { firstOf, type Readable } from '../../shared/read.ts';
import { type Terminal, writeJson } from '../../shared/terminal.ts';
import { Gaps } from '../../tail/gaps.ts';
import { recordOf } from '../../tail/record.ts';
import { reportExpired } from '../../tail/tail.ts';
import { type Beginning, beginningOf, BusyObjects } from '../beginning.ts';
import { everyEvent, retainedSince } from '../retained.ts';
import { type ArchiveSummary, baselineName, isOfAddresses } from './format.ts';

/** Exit code 0. */
export async function writeArchive(
  log: Readable,
  sinceMs: number | undefined,
  terminal: Terminal,
): Promise<number> {
  const { signal } = terminal;
  const nowMs = terminal.nowMs();
  await reportExpired(log, sinceMs, terminal);
  const beginning = await beginningOf(log, signal);
  const oldest = await firstOf(log, 'watcher', signal);
  const busy = new BusyObjects(beginning);
  const gaps = new Gaps(terminal);
  let part = new Part(beginning, sinceMs, terminal);
  for await (const read of everyEvent(log, undefined, await retainedSince(log, signal), signal)) {
    if (read.stream === 'watcher') {
      // The successor of a lost stream lists all objects again, and forgets those that went.
      if (read.sequence === oldest?.sequence && part.isFarBefore(read)) {
        part.end(read.atMs, []);
        part = new Part(read, sinceMs, terminal);
      }
      if (read.sequence >= beginning.sequence) gaps.isNew(read, read.atMs);
      busy.add(read);
    }
    part.add(read);
    await terminal.flush?.();
  }
  part.end(nowMs, busy.doubts);
  return exit.fine;
}

/** The events of one life of the watcher's stream. */
class Part {
  readonly #terminal: Terminal;
  readonly #sinceMs: number;
  readonly #fromMs: number;
  /** By subject, the last event from before the part. */
  readonly #baseline = new Map<string, Read>();
  #first: number;
  #last = 0;

  constructor(start: Omit<Beginning, 'isStart'>, sinceMs: number | undefined, terminal: Terminal) {
    this.#terminal = terminal;
    this.#sinceMs = sinceMs ?? 0;
    this.#fromMs = Math.max(start.atMs, this.#sinceMs);
    this.#first = start.sequence;
  }

  isFarBefore({ sequence }: Read): boolean {
    return this.#last > 0 && sequence > this.#last + SKIPPED_SEQUENCES;
  }

  add(read: Read): void {
    const isFact = read.stream === 'watcher';
    if (isFact && read.atMs < this.#sinceMs) this.#first = Math.max(this.#first, read.sequence + 1);
    if (isFact) this.#last = Math.max(this.#last, read.sequence);
    const isEarlier = isFact ? read.sequence < this.#first : read.atMs < this.#fromMs;
    // An earlier event is held back until it is clear whether it is the last of its object.
    const ready = isEarlier ? this.#baseline.get(read.subject) : read;
    if (isEarlier) this.#baseline.set(read.subject, read);
    if (ready === undefined || ready.atMs < this.#sinceMs) return;
    writeJson(this.#terminal, recordOf(ready));
  }

  end(untilMs: number, doubts: readonly Doubt[]): void {
    const fromMs = this.#fromMs;
    const earlier = [...this.#baseline.values()];
    // The stream was lost before the part began, so its last events are not a complete state.
    const isWhole = fromMs < untilMs;
    const mark = { baseline: true, baselineOf: baselineName({ fromMs, untilMs }) };
    for (const read of earlier)
      writeJson(this.#terminal, { ...recordOf(read), ...(isWhole && mark) });
    if (!isWhole) return;
    const summary: ArchiveSummary = {
      archive: 1,
      fromMs,
      untilMs,
      first: this.#first,
      last: Math.max(this.#last, this.#first - 1),
      baseline: earlier.filter(({ stream }) => stream === 'watcher').length,
      doubts: doubts.filter((doubt) => isOfAddresses(doubt.object) && doubt.untilMs > fromMs),
    };
    this.#terminal.out(`${JSON.stringify(summary)}\n`);
  }
}
