/** How many seeds a law runs. */

/** `SEEDS`, or else `usual`. Of that, `make test` runs a share, but at least `least`. */
export function seeds(usual: number, least = 1): number {
  const share = Number(process.env['SEED_SHARE'] ?? 1);
  return Number(process.env['SEEDS'] ?? Math.max(least, Math.ceil(usual * share)));
}
