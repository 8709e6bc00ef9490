/**
 * The one rule for all answers on the page: an answer belongs to the moment that the map shows, and
 * is renewed when that moment changes (ADR 55).
 */
import { DutyCycle } from '../../../../core/duty-cycle.ts';
import { createContext, useContext, useEffect, useRef, useState } from '../preact.ts';
import type { Moment } from './model.ts';
import { ask, type Query, RETRY_MS, Unanswered } from './server.ts';

/** Undefined = the map shows nothing yet, so there is nothing to ask. */
export const ShownMoment = createContext<Moment | undefined>(undefined);

/** An answer that is behind the map for longer than this is marked. */
const STALE_MS: number = 1_500;
/** For so long after a person's action, questions do not wait for their turn. */
const ACTION_MS: number = 1_000;
/** Even the cheapest answer counts as this much work. */
const MIN_COST_MS: number = 5;

/** All renewals of a page together get this share of the server's core. */
const renewals = new DutyCycle(1 / 8, 2_000);
let queue: Promise<void> = Promise.resolve();
let lastActionMs = performance.now();

for (const type of ['click', 'input', 'popstate'])
  addEventListener(type, () => (lastActionMs = performance.now()), { capture: true });

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** An answer, or why there is none. */
export interface Answered<T> {
  readonly answer?: T;
  readonly error?: string;
  /** The map has moved on a while ago, and the answer has not followed yet. */
  readonly isStale?: boolean;
}

interface Received<T> extends Pick<Answered<T>, 'answer' | 'error'> {
  readonly key: string;
  readonly moment: Moment;
}

/** Asks one question again and again, and never twice at a time. */
class Question<T> {
  readonly #request: (moment: Moment, onCost: (ms: number) => void) => Promise<T>;
  readonly #receive: (found: Omit<Received<T>, 'key'>) => void;
  #wanted: Moment | undefined;
  #asked: Moment | undefined;
  #isAsking = false;
  #isQueued = false;

  constructor(path: string, query: Query, receive: (found: Omit<Received<T>, 'key'>) => void) {
    this.#receive = receive;
    this.#request = ({ atMs }, onCost) =>
      ask<T>(path, atMs === undefined ? query : [...query, ['at', Math.floor(atMs)]], { onCost });
  }

  /** Undefined = no answer is wanted any longer. */
  want(moment: Moment | undefined): void {
    this.#wanted = moment;
    if (!this.#isDue) return;
    if (performance.now() - lastActionMs < ACTION_MS) return void this.#ask(() => {});
    if (this.#isQueued) return;
    this.#isQueued = true;
    queue = queue.then(async () => {
      if (this.#isDue) await sleep(renewals.waitMs(performance.now()));
      this.#isQueued = false;
      await this.#ask((ms) => renewals.charge(Math.max(ms, MIN_COST_MS), performance.now()));
    });
  }

  get #isDue(): boolean {
    return this.#wanted !== undefined && this.#wanted !== this.#asked && !this.#isAsking;
  }

  async #ask(onCost: (ms: number) => void): Promise<void> {
    const moment = this.#wanted;
    if (moment === undefined || !this.#isDue) return;
    this.#asked = moment;
    this.#isAsking = true;
    let pauseMs = 0;
    try {
      this.#receive({ answer: await this.#request(moment, onCost), moment });
    } catch (error) {
      this.#receive({ error: (error as Error).message, moment });
      if (error instanceof Unanswered) [this.#asked, pauseMs] = [undefined, RETRY_MS];
    }
    setTimeout(() => {
      this.#isAsking = false;
      this.want(this.#wanted);
    }, pauseMs);
  }
}

/** The answer for the moment that the map shows. With the path '', it asks nothing. */
export function useAnswer<T>(path: string, query: Query = []): Answered<T> {
  const moment = useContext(ShownMoment);
  const key = JSON.stringify([path, query]);
  const [received, setReceived] = useState<Received<T> | undefined>(undefined);
  const question = useRef<Question<T> | undefined>(undefined);
  useEffect(() => {
    if (path === '') return undefined;
    const own: Question<T> = new Question<T>(path, query, (found) => {
      if (question.current === own) setReceived({ ...found, key });
    });
    question.current = own;
    return () => {
      own.want(undefined);
      question.current = undefined;
    };
  }, [key]);
  useEffect(() => question.current?.want(moment), [key, moment]);
  // What was answered to another question is not shown.
  const own = received?.key === key && moment !== undefined ? received : undefined;
  const isStale = useLasting(own !== undefined && own.moment !== moment, own?.moment.shownMs);
  return { ...own, isStale };
}

/**
 * Whether something has been behind for a while. `knownMs` is the time, by `performance.now()`, of
 * what is shown meanwhile: while that advances, it only lags a little.
 */
export function useLasting(isBehind: boolean, knownMs?: number): boolean {
  const [isLasting, setLasting] = useState(false);
  const beganMs = useRef(Infinity);
  useEffect(() => {
    beganMs.current = isBehind ? Math.min(beganMs.current, performance.now()) : Infinity;
    const leftMs = Math.max(beganMs.current, knownMs ?? 0) + STALE_MS - performance.now();
    setLasting(leftMs <= 0);
    if (!isBehind) return undefined;
    const timer = setTimeout(() => setLasting(true), leftMs);
    return () => clearTimeout(timer);
  }, [isBehind, knownMs]);
  return isBehind && isLasting;
}

/** The last value that was known, while the next one is on its way. */
export function useLast<T>(value: T | undefined): T | undefined {
  const last = useRef(value);
  if (value !== undefined) last.current = value;
  return last.current;
}
