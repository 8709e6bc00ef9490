/** The actions that a service has decided: they wait here until they may start. */
import type { ServiceName } from '../../core/events/event.ts';
import type { RuntimeStats } from '../stats.ts';
import type { Inbox } from './inbox.ts';

interface Parts<Input, Action> {
  readonly name: ServiceName;
  readonly perform: ((action: Action, signal: AbortSignal) => Promise<Input>) | undefined;
  /** Receives the result of each action. */
  readonly inbox: Pick<Inbox<readonly Input[]>, 'put' | 'fail'>;
  readonly stats: RuntimeStats;
  readonly signal: AbortSignal;
}

export class Actions<Input, Action> {
  readonly #parts: Parts<Input, Action>;
  readonly #waiting: Action[] = [];

  constructor(parts: Parts<Input, Action>) {
    this.#parts = parts;
  }

  add(actions: readonly Action[]): void {
    this.#waiting.push(...actions);
  }

  /** Starts all that wait, and does not wait for their results. */
  start(): void {
    const { name, perform, inbox, stats, signal } = this.#parts;
    for (const action of this.#waiting.splice(0)) {
      if (perform === undefined) throw new Error(`${name} cannot perform actions`);
      stats.inFlight++;
      const done = perform(action, signal).then(
        (input) => inbox.put([input]),
        (error: unknown) => inbox.fail(error),
      );
      void done.finally(() => stats.inFlight--);
    }
  }
}
