/** Keeps the model up to date with the server, for the time that is shown. */
import { prepareFlights } from '../flight.ts';
import { type Model, movesBetween, nothing, updated } from './model.ts';
import type { Place } from './place.ts';
import { useEffect, useLayoutEffect, useRef, useState } from '../preact.ts';
import { ask, follow } from './server.ts';
import type { Update } from '../../wire.ts';

/** While a person drags the time, not each moment is asked for. */
const PATIENCE_MS = 40;
/** In a busy cluster something changes all the time: what takes long is asked less often. */
const AGAIN_MS = 300;

interface Shown {
  readonly model: Model;
  /** Since when the server has been silent; undefined = it answers. */
  readonly silentMs: number | undefined;
}

export function useCluster({ atMs, speed }: Place, onPresent: () => void): Shown {
  const [model, setModel] = useState(nothing);
  const [silentMs, onSilence] = useState<number | undefined>(undefined);
  const last = useRef(nothing);
  const land = useRef(() => {});
  const onUpdate = (update: Update): void => {
    // After a jump in time nothing has moved.
    const isNext = !update.complete || last.current.atMs === 0;
    if (isNext) land.current = prepareFlights(movesBetween(last.current, update));
    last.current = updated(last.current, update);
    setModel(last.current);
  };
  useLayoutEffect(() => {
    land.current();
    land.current = () => {};
  }, [model]);
  useEffect(() => {
    const isStill = atMs !== undefined && speed === 0;
    if (isStill) return askOnce(atMs, onUpdate, onSilence);
    const from = atMs === undefined ? undefined : { atMs, speed };
    return follow(from, { onUpdate, onSilence, onPresent });
  }, [atMs, speed]);
  return { model, silentMs };
}

function askOnce(
  atMs: number,
  onUpdate: (update: Update) => void,
  onSilence: (sinceMs: number | undefined) => void,
): () => void {
  const stop = new AbortController();
  const timer = setTimeout(() => {
    ask<Update>('map', [['at', Math.round(atMs)]], stop.signal).then(
      (update) => {
        onSilence(undefined);
        onUpdate(update);
      },
      () => stop.signal.aborted || onSilence(Date.now()),
    );
  }, PATIENCE_MS);
  return () => {
    clearTimeout(timer);
    stop.abort();
  };
}

/** The last value that was known, while the next one is on its way. */
export function useLast<T>(value: T | undefined): T | undefined {
  const last = useRef(value);
  if (value !== undefined) last.current = value;
  return last.current;
}

/** An answer, or why there is none. */
export interface Answered<T> {
  readonly answer?: T;
  readonly error?: string;
}

/** The same question is asked again when `again` changes, one at a time. */
export function useAnswer<T>(
  path: string,
  query: readonly (readonly [string, string | number])[],
  again: unknown = 0,
): Answered<T> {
  const [state, setState] = useState<Answered<T> & { readonly key?: string }>({});
  const key = JSON.stringify([path, query]);
  const asked = useRef<{ readonly key: string; isOld: boolean } | undefined>(undefined);
  const start = async (): Promise<void> => {
    const own = { key, isOld: false };
    asked.current = own;
    const startMs = performance.now();
    const found = await ask<T>(path, query).then(
      (answer) => ({ answer, key }),
      (error: Error) => ({ error: error.message, key }),
    );
    if (asked.current !== own) return;
    setState(found);
    const tookMs = performance.now() - startMs;
    await new Promise((resolve) => setTimeout(resolve, AGAIN_MS + 4 * tookMs));
    if (asked.current !== own) return;
    asked.current = undefined;
    if (own.isOld) void start();
  };
  useEffect(() => {
    if (path === '') asked.current = undefined;
    else if (asked.current?.key === key) asked.current.isOld = true;
    else void start();
  }, [key, again]);
  useEffect(() => () => void (asked.current = undefined), []);
  // What was answered to another question is not shown.
  return state.key === key ? state : {};
}
