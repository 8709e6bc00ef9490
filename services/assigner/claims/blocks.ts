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

/** An address, `FIRST-LAST` or a CIDR. A text is returned if it is invalid, and says why. */
export function parseBlock(text: string): Block | string {
  const cidr = parseCidr(text);
  if (cidr !== undefined)
    return addressAt(cidr, 0n).value === cidr.address.value
      ? blockOf(cidr)
      : `does not begin at its network; write ${cidr.network}`;
  const ends = text.split('-').map((one) => parseAddress(one.trim()));
  const [first, last] = [ends[0], ends.at(-1)];
  if (first === undefined || last === undefined || ends.length > 2)
    return 'is invalid; write an address, FIRST-LAST or a CIDR';
  if (first.family !== last.family) return 'has two address families; use one';
  if (first.value > last.value) return `is reversed; write ${last.text}-${first.text}`;
  return { first: numberOf(first), last: numberOf(last) };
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
