/** Which routes a node accepts from a neighbor, as the prefix lists of FRR express it. */
import { type Cidr, contains, parseCidr } from '../address.ts';

/** Without bounds it matches only the prefix itself. `ge` and `le` bound the length of a route. */
export interface PrefixRule {
  readonly prefix: string;
  readonly ge?: number;
  readonly le?: number;
}

export type PrefixFilter = 'all' | readonly PrefixRule[];

interface Range {
  readonly cidr: Cidr;
  readonly minBits: number;
  readonly maxBits: number;
}

/** Undefined = frr-k8s or FRR would refuse the rule. */
export function rangeOf({ prefix, ge, le }: PrefixRule): Range | undefined {
  const cidr = parseCidr(prefix);
  if (cidr === undefined) return undefined;
  const width = cidr.address.family === 4 ? 32 : 128;
  const minBits = ge ?? cidr.bits;
  const maxBits = le ?? (ge === undefined ? cidr.bits : width);
  const isValid = cidr.bits <= minBits && minBits <= maxBits && maxBits <= width;
  return isValid ? { cidr, minBits, maxBits } : undefined;
}

const everything: readonly PrefixRule[] = [
  { prefix: '0.0.0.0/0', le: 32 },
  { prefix: '::/0', le: 128 },
];

const rulesOf = (filter: PrefixFilter): readonly PrefixRule[] =>
  filter === 'all' ? everything : filter;

/** Returns the rules of this address family that accept a route which the other filters refuse. */
export function rulesBeyond(
  filter: PrefixFilter,
  others: readonly PrefixFilter[],
  family: number,
): readonly PrefixRule[] {
  const accepted = others.flatMap(rulesOf).flatMap((rule) => rangeOf(rule) ?? []);
  return rulesOf(filter).filter((rule) => {
    const range = rangeOf(rule);
    return range?.cidr.address.family === family && !isCovered(range, accepted);
  });
}

function isCovered({ cidr, minBits, maxBits }: Range, ranges: readonly Range[]): boolean {
  const around = ranges.filter(
    (one) => one.cidr.bits <= cidr.bits && contains(one.cidr, cidr.address),
  );
  for (let bits = minBits; bits <= maxBits; bits++)
    if (!around.some((one) => one.minBits <= bits && bits <= one.maxBits)) return false;
  return true;
}

/** A rule reads like `10.0.0.0/8 ge 16 le 24`. */
export const ruleText = ({ prefix, ge, le }: PrefixRule): string =>
  [prefix, ge && `ge ${ge}`, le && `le ${le}`].filter(Boolean).join(' ');
