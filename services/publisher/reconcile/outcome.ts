/** What the outcomes of all kinds have in common. */
import type { Cause } from '../../../core/events/event.ts';
import { RETRY_MS } from '../../../core/events/write-failure.ts';

/** Every failure is retried, whatever the answer was. */
export const AGAIN = `will be tried again, at least every ${RETRY_MS / 1000} s`;

/** What to do about a conflicting writer. */
export const STOP_ONE =
  'Stop one of the two writers; Sluice restores its values at growing intervals';

export const becauseOf = (
  stream: Cause['stream'],
  sequence: number | undefined,
): readonly Cause[] => (sequence === undefined || sequence === 0 ? [] : [{ stream, sequence }]);

export const joined = (...parts: readonly string[]): string =>
  parts.filter((part) => part !== '').join('+');
