/** The server's clock, for parts of the page that say how late it is. */
import { serverNowMs } from './data/clock.ts';
import { useEffect, useState } from './preact.ts';

/** The time now. The component is drawn anew after each `stepMs`. */
export function useNow(stepMs: number): number {
  const [, setTick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTick((tick) => tick + 1), stepMs);
    return () => clearInterval(timer);
  }, [stepMs]);
  return serverNowMs();
}
