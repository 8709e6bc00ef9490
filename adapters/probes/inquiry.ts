/** The questions of one probe: to each address of a node, and again if there is no answer. */
import type { ProbeAnswer } from '../../core/ports.ts';
import { type End, Silent, whatFailed } from './connect.ts';

/** Nothing answers, or our own network has no way to it, as when it lacks the address family. */
const silence: ReadonlySet<string> = new Set([
  ...['EHOSTUNREACH', 'EHOSTDOWN', 'ETIMEDOUT'],
  ...['ENETUNREACH', 'ENETDOWN', 'EADDRNOTAVAIL', 'EAFNOSUPPORT'],
]);

export function isSilence(error: unknown): boolean {
  return error instanceof Silent || silence.has(whatFailed(error));
}

/** A healthy agent in dual stack refuses one family, too, so the other's silence comes first. */
export function silenceText(
  endpoints: readonly string[],
  deadlineMs: number,
  refusal: string,
): string {
  const silent = endpoints.filter((endpoint) => !refusal.includes(endpoint));
  const text = `${silent.join(' and ')} did not answer within ${deadlineMs} ms`;
  if (refusal === '') return text;
  return silent.length > 0 && silent.length < endpoints.length ? `${text}; ${refusal}` : refusal;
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

  /** `silence` says what did not answer, given the reason of a refusal or ''. */
  constructor(end: End, silence: (refusal: string) => string) {
    this.answer = new Promise((resolve) => (this.#resolve = resolve));
    const finish = (): void => {
      const because = silence(this.#refused?.because ?? '');
      this.#resolve({ result: this.#refused === undefined ? 'silent' : 'refused', because });
    };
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
