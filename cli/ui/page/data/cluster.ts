/** Keeps the model up to date with the server, for the time that is shown. */
import { prepareFlights } from '../flight.ts';
import { type Model, movesBetween, nothing, updated } from './model.ts';
import type { Place } from './place.ts';
import { useEffect, useLayoutEffect, useRef, useState } from '../preact.ts';
import { ask, follow, onOutage, type Outage, RETRY_MS } from './server.ts';
import type { Update } from '../../wire.ts';

/** While a person drags the time, not each moment is asked for. */
const PATIENCE_MS = 40;

interface Shown {
  readonly model: Model;
  /** Undefined = the server answers. */
  readonly outage: Outage | undefined;
  /** Another time was chosen, and the model is still that of the time before. */
  readonly isBehind: boolean;
}

/** `onPresent` is called when the time that is shown reaches the present, or lies beyond it. */
export function useCluster({ atMs, speed }: Place, onPresent: (futureMs?: number) => void): Shown {
  const [model, setModel] = useState(nothing);
  const [outage, setOutage] = useState<Outage | undefined>(undefined);
  const last = useRef(nothing);
  const land = useRef(() => {});
  const wanted = `${atMs} ${speed}`;
  const answered = useRef(wanted);
  const onUpdate = (update: Update): void => {
    answered.current = wanted;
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
  useLayoutEffect(() => onOutage(setOutage), []);
  useEffect(() => {
    const isStill = atMs !== undefined && speed === 0;
    if (isStill)
      return askForPast(atMs, (update) => (update.live ? onPresent(atMs) : onUpdate(update)));
    const from = atMs === undefined ? undefined : { atMs, speed };
    return follow(from, { onUpdate, onPresent });
  }, [atMs, speed]);
  const isBehind = answered.current !== wanted && atMs !== (model.live ? undefined : model.atMs);
  if (!isBehind || outage === undefined) return { model, outage, isBehind };
  // What is known of another time would pass for the answer.
  const unknown = { ...nothing, atMs: atMs ?? 0, live: atMs === undefined };
  return { model: unknown, outage, isBehind: false };
}

/** Asks until the server answers. Call the result to stop. */
function askForPast(atMs: number, onUpdate: (update: Update) => void): () => void {
  const stop = new AbortController();
  const { signal } = stop;
  const attempt = (): void =>
    void ask<Update>('map', [['at', Math.floor(atMs)]], { signal }).then(onUpdate, () => {
      if (!signal.aborted) timer = setTimeout(attempt, RETRY_MS);
    });
  let timer = setTimeout(attempt, PATIENCE_MS);
  return () => {
    clearTimeout(timer);
    stop.abort();
  };
}
