/** IP addresses and CIDRs as Go's `net.ParseIP` and `net.ParseCIDR` read them (rule E1). */

/** An address. IPv4-mapped IPv6 (`::ffff:1.2.3.4`) is the IPv4 address. */
export interface Address {
  readonly family: 4 | 6;
  readonly value: bigint;
  /** Canonical: dotted IPv4, or IPv6 after RFC 5952. */
  readonly text: string;
}

/** The family of an address in canonical text. */
export const familyOf = (text: string): 4 | 6 => (text.includes(':') ? 6 : 4);

/** The canonical text of an address; any other text stays as it is. */
export const canonicalAddress = (text: string): string =>
  familyOf(text) === 4 ? text : (parseAddress(text)?.text ?? text);

/** An interface address with its prefix, as `192.168.126.202/24`. */
export interface Cidr {
  readonly address: Address;
  readonly bits: number;
  /** The masked network, as `192.168.126.0/24`. */
  readonly network: string;
}

/** Larger networks are ignored: a node that claims one would contain every address. */
const WIDEST = { 4: 8, 6: 32 } as const;

export const isTooWide = ({ address, bits }: Cidr): boolean => bits < WIDEST[address.family];

const prefix = /^(0|[1-9]\d{0,2})$/;

/** Undefined for any other text, also with a zone, a prefix length, blanks or leading zeros. */
export function parseAddress(text: string): Address | undefined {
  const four = parseIPv4(text);
  // Without leading zeros there is one way to write it: the text is canonical.
  if (four !== undefined) return { family: 4, value: BigInt(four), text };
  const six = parseIPv6(text);
  if (six === undefined) return undefined;
  return six >> 32n === 0xffffn ? toAddress(4, six & 0xffffffffn) : toAddress(6, six);
}

function toAddress(family: 4 | 6, value: bigint): Address {
  return { family, value, text: family === 4 ? formatIPv4(Number(value)) : formatIPv6(value) };
}

/** An address with its prefix length; undefined for any other text. */
export function parseCidr(text: string): Cidr | undefined {
  const slash = text.indexOf('/');
  const length = slash < 0 ? undefined : prefixLength(text.slice(slash + 1));
  if (length === undefined) return undefined;
  const address = parseAddress(text.slice(0, slash));
  if (address === undefined) return undefined;
  const mapped = address.family === 4 && text.includes(':');
  const bits = length - (mapped ? 96 : 0);
  if (bits < 0 || bits > (address.family === 4 ? 32 : 128)) return undefined;
  return { address, bits, network: networkOf(address, bits) };
}

function prefixLength(text: string): number | undefined {
  return prefix.test(text) ? Number(text) : undefined;
}

/** The network of `bits` that the address lies in, as text: `10.0.0.0/8`. */
export function networkOf(address: Address, bits: number): string {
  if (address.family === 4) return `${formatIPv4(masked(Number(address.value), bits))}/${bits}`;
  const host = BigInt(128 - bits);
  return `${formatIPv6((address.value >> host) << host)}/${bits}`;
}

/**
 * Equal for addresses of one family in the same network. For IPv4 it is cheaper than `networkOf`.
 */
export function networkKey(address: Address, bits: number): number | string {
  return address.family === 4 ? masked(Number(address.value), bits) : networkOf(address, bits);
}

function masked(value: number, bits: number): number {
  const size = 2 ** (32 - bits);
  return Math.floor(value / size) * size;
}

/** Whether the CIDR's network contains the address; families never mix. */
export function contains(cidr: Cidr, address: Address): boolean {
  if (cidr.address.family !== address.family) return false;
  if (address.family === 4)
    return networkKey(cidr.address, cidr.bits) === networkKey(address, cidr.bits);
  const host = BigInt(128 - cidr.bits);
  return cidr.address.value >> host === address.value >> host;
}

/** The address `offset` above the network's own: the management address of a node subnet is +2. */
export function addressAt(cidr: Cidr, offset: bigint): Address {
  const host = BigInt((cidr.address.family === 4 ? 32 : 128) - cidr.bits);
  return toAddress(cidr.address.family, ((cidr.address.value >> host) << host) + offset);
}

// Texts of addresses into numbers, and back (rule E1).

const DOT = 46;
const ZERO = 48;
const group = /^[0-9a-f]{1,4}$/i;

/**
 * A dotted quad as a number; undefined for any other text. It reads character by character because
 * a regular expression takes most of the time that is needed to read the addresses of all nodes.
 */
function parseIPv4(text: string): number | undefined {
  let sum = 0;
  let dots = 0;
  /** The octet so far; -1 before its first digit. */
  let octet = -1;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === DOT) {
      if (octet < 0 || ++dots > 3) return undefined;
      sum = sum * 256 + octet;
      octet = -1;
      continue;
    }
    const digit = code - ZERO;
    if (digit < 0 || digit > 9 || octet === 0) return undefined;
    octet = octet < 0 ? digit : octet * 10 + digit;
    if (octet > 255) return undefined;
  }
  return dots === 3 && octet >= 0 ? sum * 256 + octet : undefined;
}

/** Undefined for any other text. */
function parseIPv6(text: string): bigint | undefined {
  const halves = text.split('::');
  if (halves.length > 2) return undefined;
  const head = groupsOf(halves[0] ?? '', halves.length === 1);
  const tail = halves.length === 2 ? groupsOf(halves[1] ?? '', true) : [];
  if (head === undefined || tail === undefined) return undefined;
  const missing = 8 - head.length - tail.length;
  if (halves.length === 1 ? missing !== 0 : missing < 1) return undefined;
  const all = [...head, ...Array.from({ length: missing }, () => 0), ...tail];
  return all.reduce((sum, part) => (sum << 16n) | BigInt(part), 0n);
}

/** The 16-bit groups of one side of '::'; the last may be a dotted quad when `mayEndDotted`. */
function groupsOf(text: string, mayEndDotted: boolean): number[] | undefined {
  if (text === '') return [];
  const parts = text.split(':');
  const groups: number[] = [];
  for (const [index, part] of parts.entries()) {
    const formatIPv4 = mayEndDotted && index === parts.length - 1 ? parseIPv4(part) : undefined;
    if (formatIPv4 !== undefined) groups.push(formatIPv4 >>> 16, formatIPv4 & 0xffff);
    else if (group.test(part)) groups.push(Number.parseInt(part, 16));
    else return undefined;
  }
  return groups;
}

function formatIPv4(number: number): string {
  return `${number >>> 24}.${(number >>> 16) & 255}.${(number >>> 8) & 255}.${number & 255}`;
}

/** RFC 5952: lower case, the leftmost longest run of two or more zero groups becomes '::'. */
function formatIPv6(value: bigint): string {
  const groups = ipv6Groups(value);
  let best = { start: -1, length: 1 };
  for (let start = 0; start < 8; start++) {
    let length = 0;
    while (start + length < 8 && groups[start + length] === 0) length++;
    if (length > best.length) best = { start, length };
  }
  const hex = groups.map((part) => part.toString(16));
  if (best.start < 0) return hex.join(':');
  const left = hex.slice(0, best.start).join(':');
  return `${left}::${hex.slice(best.start + best.length).join(':')}`;
}

/** The eight 16-bit groups of an IPv6 value. */
export function ipv6Groups(value: bigint): number[] {
  return [7n, 6n, 5n, 4n, 3n, 2n, 1n, 0n].map((i) => Number((value >> (16n * i)) & 0xffffn));
}
