/** The settings that the searches for bugs share. They come from the command line of make. */
import { randomInt } from 'node:crypto';

const MAX_NUMBER: number = 2 ** 31 - 1;
const MAX_MINUTES: number = 1_440;

export function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

/** Undefined = it is not set. */
export function wholeNumberIn(name: string): number | undefined {
  const text = process.env[name];
  if (!text) return undefined;
  const value = Number(text);
  if (Number.isInteger(value) && value >= 0 && value <= MAX_NUMBER) return value;
  return refuse(`${name} is "${text}"; use a whole number from 0 to ${MAX_NUMBER}`);
}

/** Undefined = it is not set. */
export function minutesToSearch(): number | undefined {
  const text = process.env['MINUTES'];
  if (!text) return undefined;
  const minutes = Number(text);
  if (minutes > 0 && minutes <= MAX_MINUTES) return minutes;
  return refuse(`MINUTES is "${text}"; use a number above 0, and ${MAX_MINUTES} at most`);
}

/** Prints and returns the seed that decides what this run tries. */
export function announceSearch(minutes: number): number {
  const search = wholeNumberIn('SEARCH') ?? randomInt(MAX_NUMBER);
  console.log(`searching for ${minutes} min; SEARCH=${search} repeats this run`);
  return search;
}
