/** Numbers and times for people; times are in UTC like those of the command line. */
import { isConfigTopic } from '../../../core/events/apis.ts';
import { textOfClaimKey } from '../../../core/events/claims.ts';
import { serverNowMs } from './data/clock.ts';

/** `20,000` */
export const grouped = (number: number): string => number.toLocaleString('en-US');

/** `20,000 nodes` */
export const count = (number: number, one: string, many = `${one}s`): string =>
  `${grouped(number)} ${number === 1 ? one : many}`;

/** `10:14:20` */
export const clockOf = (ms: number): string => new Date(ms).toISOString().slice(11, 19);

/** `2026-11-30` */
export const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** `10:14:20`, and with its day unless that is today. */
export const momentOf = (ms: number): string =>
  dayOf(ms) === dayOf(serverNowMs()) ? clockOf(ms) : `${dayOf(ms)} ${clockOf(ms)}`;

/** `35 addresses`, or `35 addresses, would have 71` where a plan changes the number. */
export const loadText = (today: number, planned: number): string =>
  count(today, 'address', 'addresses') +
  (planned === today ? '' : `, would have ${grouped(planned)}`);

/** What people call an object. On the log, a claim is `NAMESPACE:NAME`. */
export function titleOf(kind: string, name: string): string {
  if (isConfigTopic(kind)) return 'BGP routing';
  if (kind === 'egressipclaim') return textOfClaimKey(name);
  return name === 'cluster' ? kind : name;
}
