/** The questions of one probe: to each address of a node, and again if there is no answer. */
import type { ProbeAnswer } from '../../core/ports.ts';
import { type End, Silent, whatFailed } from './connect.ts';

/** Nothing answers, or there is no way to it. */
const silence: ReadonlySet<string> = new Set(['EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT']);

export function isSilence(error: unknown): boolean {
  return error instanceof Silent || silence.has(whatFailed(error));
}

/**
 * The first good answer counts. If every question was refused, that is the answer; otherwise the
 * inquiry lasts until `end`.
 */
export class Inquiry {
  readonly answer: Promise<ProbeAnswer>;
  /** Questions without an answer so far. */
  open = 0;
  #refused: ProbeAnswer | undefined;
  #resolve: (answer: ProbeAnswer) => void = () => undefined;

  /** `silence` says what did not answer. */
  constructor(end: End, silence: () => string) {
    this.answer = new Promise((resolve) => (this.#resolve = resolve));
    const finish = (): void =>
      this.#resolve(this.#refused ?? { result: 'silent', because: silence() });
    if (end.aborted) finish();
    else end.addEventListener('abort', finish);
  }

  /** `ask` returns the answer, or undefined if it learned nothing. It never rejects. */
  add(ask: Promise<ProbeAnswer | undefined>): void {
    this.open++;
    void ask.then((answer) => {
      this.open--;
      if (answer?.result === 'answered') this.#resolve(answer);
      else if (answer?.result === 'refused') this.#refused = answer;
      if (this.open === 0 && this.#refused !== undefined) this.#resolve(this.#refused);
    });
  }
}
