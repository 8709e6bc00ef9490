/** How many seeds a law runs, and how many cases of a long list. */
import mocharc from '../.mocharc.json' with { type: 'json' };

const share: number = Number(process.env['SEED_SHARE'] ?? 1);

/** `SEEDS`, or else `usual`. Of that, `make test` runs a share, but at least `least`. */
export function seeds(usual: number, least = 1): number {
  return Number(process.env['SEEDS'] ?? Math.max(least, Math.ceil(usual * share)));
}

/** For cases that repeat one slow test. CI takes the last ones, and the weekly run takes all. */
export const combinations = <Case>(all: readonly Case[], inCi = 1): readonly Case[] =>
  share < 1 ? all.slice(-inCi) : all;

/** The timeout of each test. A property test adds time for each seed, because `SEEDS` is open. */
export const TIMEOUT_MS: number = mocharc.timeout;
