/** The times in a request. */
import { exit, Failure } from '../shared/failure.ts';
import { parseQueryTime } from '../shared/time.ts';

/** Milliseconds since 1970, or a time in the format of RFC 3339. Throws Failure 64. */
export function timeOf(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null || text === '') return undefined;
  const ms = /^\d+$/.test(text) ? Number(text) : parseQueryTime(text);
  if (ms !== undefined && ms >= 0 && ms < 8.64e15) return ms;
  throw new Failure(exit.usage, `invalid time "${text}" for ${name}`);
}
