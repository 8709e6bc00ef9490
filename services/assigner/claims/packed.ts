/**
 * The lines of a record that take 13 characters for a usual claim, whatever its name and groups:
 * `packed STATE WIDTH ROW;ROW;`. A row is a seal, the steps from the addresses of the row before,
 * and `@` with the second of a hold if that differs. An omitted step equals the one before, or 1.
 */
import { parseAddress } from '../../../core/address.ts';
import { sealOf } from '../../../core/events/claim-status.ts';
import { MOST_GROUPS } from '../../../core/events/claims.ts';
import { addressOf, isAddress, numberOf } from './blocks.ts';
import { NOBODY, type Tenancy } from './state.ts';

type Row = Pick<Tenancy, 'state' | 'sinceMs'> & { seal: string; numbers: readonly bigint[] };

const ROW = /([\w-]{12})?((?:[,~][\da-z]{1,26}){0,8})(?:@([\da-z]{1,7}))?;/gy;

const ascending = (a = 0n, b = 0n): number => Number(a - b);
const stepText = (step: bigint): string => `,${step.toString(36)}`.replace(',-', '~');
const parseStep = ([sign, ...digits]: string): bigint =>
  digits.reduce((sum, digit) => 36n * sum + BigInt(parseInt(digit, 36)), 0n) *
  (sign === '~' ? -1n : 1n);

function* rowsOf(tenancies: readonly Tenancy[]): Generator<Row> {
  const keyOf = ({ seal, claim, address, keyDigest, state, sinceMs }: Tenancy): string =>
    `${seal ?? (claim || address)} ${keyDigest} ${state} ${sinceMs}`;
  for (const own of Map.groupBy(tenancies, keyOf).values()) {
    const [first] = own;
    const numbers = own.flatMap(({ address }) => parseAddress(address) ?? []).map(numberOf);
    numbers.sort(ascending);
    while (first !== undefined && numbers.length > 0)
      yield { ...first, seal: sealOf(first), numbers: numbers.splice(0, MOST_GROUPS) };
  }
}

/** Addresses in use come first, because the end of a record may be cut off. */
export function pack(tenancies: readonly Tenancy[]): string {
  const rows = [...rowsOf(tenancies)].sort((a, b) => ascending(a.numbers[0], b.numbers[0]));
  const lines = Map.groupBy(rows, ({ state, numbers }) => `\npacked ${state} ${numbers.length} `);
  return [...lines]
    .sort(([a], [b]) => (a < b ? 1 : -1))
    .map(([head, own]) => head + own.map((row, at) => rowText(row, own[at - 1])).join(''))
    .join('');
}

function rowText({ seal, numbers, sinceMs }: Row, before: Row | undefined): string {
  const steps = numbers.map((number, at) => number - (before?.numbers[at] ?? 0n));
  while (steps.at(-1) === (steps.at(-2) ?? 1n)) steps.pop();
  const time =
    sinceMs === (before?.sinceMs ?? 0) ? '' : `@${Math.ceil(sinceMs / 1_000).toString(36)}`;
  return `${seal}${steps.map(stepText).join('')}${time};`;
}

/** A line ends at the first row that cannot be read. */
export function* unpack(
  range: string,
  state: Row['state'],
  words: readonly string[],
): Generator<Tenancy> {
  const [width, rows = ''] = words.slice(2);
  let numbers = Array.from({ length: Math.min(Number(width), MOST_GROUPS) }, () => 0n);
  let sinceMs = 0;
  for (const [, seal, text = '', second] of rows.matchAll(ROW)) {
    const steps = text.match(/[,~]\w+/g)?.map(parseStep) ?? [];
    numbers = numbers.map((number, at) => number + (steps[at] ?? steps.at(-1) ?? 1n));
    if (second !== undefined) sinceMs = 1_000 * parseInt(second, 36);
    if (!numbers.every(isAddress)) return;
    for (const number of numbers)
      yield { ...NOBODY, address: addressOf(number).text, range, state, sinceMs, seal };
  }
}
