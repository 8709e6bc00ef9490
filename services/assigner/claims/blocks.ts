/** Blocks of addresses. They are never listed one by one, so a /64 costs as much as a /24. */
import {
  type Address,
  addressAt,
  type Cidr,
  parseAddress,
  parseCidr,
} from '../../../core/address.ts';

/** From `first` to `last`, as numbers. All of IPv6 lies above IPv4. */
export interface Block {
  readonly first: bigint;
  readonly last: bigint;
}

const IPV6 = 1n << 129n;

export const numberOf = ({ family, value }: Address): bigint =>
  family === 4 ? value : value + IPV6;

export const familyAt = (number: bigint): 4 | 6 => (number < IPV6 ? 4 : 6);

export const isAddress = (number: bigint): boolean =>
  number >> 32n === 0n || (number - IPV6) >> 128n === 0n;

export function addressOf(number: bigint): Address {
  const family = familyAt(number);
  const all: Cidr = { address: { family, value: 0n, text: '' }, bits: 0, network: '' };
  return addressAt(all, family === 4 ? number : number - IPV6);
}

export function blockOf(cidr: Cidr): Block {
  const first = numberOf(addressAt(cidr, 0n));
  const hostBits = (cidr.address.family === 4 ? 32 : 128) - cidr.bits;
  return { first, last: first + (1n << BigInt(hostBits)) - 1n };
}

/**
 * An address, `FIRST-LAST` or a CIDR, also with spaces, any dash, only the last part of LAST, or a
 * netmask. A text is returned if it is invalid, and says why.
 */
export function parseBlock(typed: string): Block | string {
  const text = typed
    .trim()
    .replaceAll(/[‐-―−]/g, '-')
    .replaceAll(/\s*([-/])\s*/g, '$1');
  const plain = text.replaceAll(/\b0+(?=\d)/g, '');
  if (plain !== text && !text.includes(':'))
    return `has leading zeros, which some programs read as octal; write ${plain}`;
  const [, network, mask] = /^([\d.]+)(?:\/|\s+)(\d+\.[\d.]+)$/.exec(text) ?? [];
  const bits =
    parseAddress(mask ?? '')
      ?.value.toString(2)
      .padStart(32, '0') ?? '';
  if (mask !== undefined && !/^1+0*$/.test(bits))
    return 'has an invalid netmask; write a prefix length, such as /28';
  const cidr = parseCidr(mask === undefined ? text : `${network}/${bits.lastIndexOf('1') + 1}`);
  if (cidr === undefined) return parseEnds(text);
  return addressAt(cidr, 0n).value === cidr.address.value
    ? blockOf(cidr)
    : `does not begin at its network; write ${cidr.network}`;
}

function parseEnds(text: string): Block | string {
  const [from = '', to = from, ...more] = text.split('-');
  const withEnd = (end: string): string => from.replace(/[^.:]*$/, () => end);
  const short = /^[.:]?(\w+)$/.exec(to)?.[1];
  const [first, last] = [from, short === undefined ? to : withEnd(short)].map(parseAddress);
  if (first === undefined || last === undefined || more.length > 0)
    return 'is invalid; write an address, FIRST-LAST or a CIDR';
  if (first.family !== last.family) return 'has two address families; use one';
  if (first.value <= last.value) return { first: numberOf(first), last: numberOf(last) };
  // `::af` is an address of its own, but hardly the one that was meant.
  const meant = withEnd(to.slice(to.lastIndexOf(':') + 1));
  return to.startsWith('::') && !from.startsWith('::')
    ? `ends before it begins; write the last address in full, such as ${meant}`
    : `is reversed; write ${last.text}-${first.text}`;
}

export const textOfBlock = ({ first, last }: Block): string =>
  first === last ? addressOf(first).text : `${addressOf(first).text}-${addressOf(last).text}`;

export const byFirst = (a: Block, b: Block): number => Number(a.first - b.first);

/** Sorted, and without overlaps. The functions below take and return such lists. */
export function merged(blocks: readonly Block[]): readonly Block[] {
  const all: Block[] = [];
  for (const block of blocks.toSorted(byFirst)) {
    const before = all.at(-1);
    if (before === undefined || before.last + 1n < block.first) all.push(block);
    else if (before.last < block.last) all[all.length - 1] = { ...before, last: block.last };
  }
  return all;
}

export function without(blocks: readonly Block[], cuts: readonly Block[]): readonly Block[] {
  return blocks.flatMap(({ first, last }) => {
    const left: Block[] = [];
    let next = first;
    for (let at = indexOf(cuts, first); next <= last; at++) {
      const cut = cuts[at];
      if (cut === undefined || cut.first > last) return [...left, { first: next, last }];
      if (cut.first > next) left.push({ first: next, last: cut.first - 1n });
      next = cut.last + 1n;
    }
    return left;
  });
}

export const within = (blocks: readonly Block[], others: readonly Block[]): readonly Block[] =>
  without(blocks, without(blocks, others));

export const sizeOf = (blocks: readonly Block[]): bigint =>
  blocks.reduce((sum, { first, last }) => sum + last - first + 1n, 0n);

export function blockAt<T extends Block>(blocks: readonly T[], number: bigint): T | undefined {
  const block = blocks[indexOf(blocks, number)];
  return block !== undefined && block.first <= number ? block : undefined;
}

/** Of the first block that does not end before the number. */
function indexOf(blocks: readonly Block[], number: bigint): number {
  let [low, high] = [0, blocks.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((blocks[middle]?.last ?? 0n) < number) low = middle + 1;
    else high = middle;
  }
  return low;
}
