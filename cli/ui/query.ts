/** The times in a request. */
import { exit, Failure } from '../shared/failure.ts';

/** Milliseconds since 1970, or a time in the format of RFC 3339. Throws Failure 64. */
export function timeOf(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null || text === '') return undefined;
  // In a query, the plus of `+02:00` arrives as a blank.
  const ms = /^\d+$/.test(text) ? Number(text) : Date.parse(text.replace(/(?<=T\S+) /, '+'));
  if (ms >= 0 && ms < 8.64e15) return ms;
  throw new Failure(exit.usage, `invalid time "${text}" for ${name}`);
}
