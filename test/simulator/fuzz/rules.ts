/**
 * The rules of the schemas that are written in CEL, each by its text: a new one is not let pass.
 */
import { isIPv4 } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { listOf, property } from '../../../core/json.ts';
import { addressOf, isMasked, rangeOf, secondsOf } from './reading.ts';

type Rule = (self: unknown, before: unknown) => boolean;

const zonesOf = (spec: unknown): readonly unknown[] =>
  listOf(property(property(spec, 'bgp'), 'availabilityZones'));
const hasAws = (spec: unknown): boolean => property(spec, 'aws') !== undefined;

/** Neither zones nor IPv4 in IPv6 are addresses to the API server. */
const isIP = (text: string): boolean =>
  isIPv4(text) || (addressOf(text) !== '' && !isIPv4(addressOf(text)));

const isDurationFrom =
  (minSeconds: number): Rule =>
  (self) =>
    secondsOf(String(self)) >= minSeconds && secondsOf(String(self)) <= 65_535;

const rules: readonly (readonly [begins: string, rule: Rule])[] = [
  [
    "self.metadata.name == 'cluster'",
    (self) => property(property(self, 'metadata'), 'name') === 'cluster',
  ],
  ['!has(self.aws) || !has', (self) => !hasAws(self) || zonesOf(self).length === 0],
  ['has(self.aws) || has', (self) => hasAws(self) || zonesOf(self).length > 0],
  [
    'self.all(key, size(key) <= 317)',
    (self) => Object.keys(self as object).every((key) => key.length <= 317),
  ],
  ['self == oldSelf', (self, before) => before === undefined || isDeepStrictEqual(self, before)],
  ["(self.matches('(?i)^([0-9a-f]", (self) => isIP(String(self))],
  ["self.matches(r'^((25[0-5]", (self) => isMasked(String(self))],
  ["duration(self) >= duration('1s')", isDurationFrom(1)],
  ["duration(self) >= duration('3s')", isDurationFrom(3)],
  [
    'size(self) != 2',
    (self) => {
      const ranges = listOf(self).map((one) => rangeOf(String(one)));
      if (ranges.length !== 2 || ranges.includes(undefined)) return true;
      return ranges[0]?.family !== ranges[1]?.family;
    },
  ],
];

/** @throws Error for a rule that is not known here. */
export function ruleOf(text: string): Rule {
  const pattern = /^self\.matches\(r'([^']*)'\)$/.exec(text)?.[1];
  if (pattern !== undefined) return (self) => new RegExp(pattern).test(String(self));
  const found = rules.find(([begins]) => text.startsWith(begins));
  if (found === undefined) throw new Error(`a rule that nobody plays: ${text}`);
  return found[1];
}
