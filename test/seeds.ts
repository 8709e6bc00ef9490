/** How many seeds a law runs. */
import mocharc from '../.mocharc.json' with { type: 'json' };

/** `SEEDS`, or else `usual`. Of that, `make test` runs a share, but at least `least`. */
export function seeds(usual: number, least = 1): number {
  const share = Number(process.env['SEED_SHARE'] ?? 1);
  return Number(process.env['SEEDS'] ?? Math.max(least, Math.ceil(usual * share)));
}

/** The timeout of each test. A property test adds time for each seed, because `SEEDS` is open. */
export const TIMEOUT_MS: number = mocharc.timeout;
