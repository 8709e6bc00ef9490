/** The annotations by which a config matches sessions that exist: a filter, and a BFD profile. */
import { ACCEPT_PREFIXES, BFD_PROFILE } from '../annotations.ts';
import type { BgpConfig } from '../events/bgp.ts';
import { isObject, parseJson } from '../json.ts';
import { isNot } from '../sentences.ts';
import type { BfdProfile } from './frr-spec.ts';
import { type PrefixFilter, type PrefixRule, rangeOf, ruleText } from './prefix-filter.ts';

export const sessionAnnotations: readonly string[] = [ACCEPT_PREFIXES, BFD_PROFILE];
export const MAX_ANNOTATION_LENGTH: number = 4_096;
const MAX_RULES: number = 64;

interface Parsed<T> {
  readonly value?: T;
  readonly problem?: string;
}

/** Without a valid annotation, nodes accept every route. */
export const acceptedPrefixesOf = ({ annotations }: BgpConfig): PrefixFilter =>
  parseFilter(annotations[ACCEPT_PREFIXES] ?? 'all').value ?? 'all';

export function bfdProfileOf({ annotations }: BgpConfig): BfdProfile | undefined {
  const text = annotations[BFD_PROFILE];
  return text === undefined ? undefined : parseProfile(text).value;
}

/** Names the first annotation that is invalid, and what is allowed. */
export function sessionAnnotationProblem(config: BgpConfig): string | undefined {
  for (const key of sessionAnnotations) {
    const problem = problemOf(config, key);
    if (problem !== undefined) return `the annotation ${key}: ${problem}`;
  }
  return undefined;
}

function problemOf(
  { annotations, aws, livenessDetection }: BgpConfig,
  key: string,
): string | undefined {
  const text = annotations[key];
  if (text === undefined) return undefined;
  if (aws !== undefined) return 'remove it, because it works only outside clouds';
  if (text.length > MAX_ANNOTATION_LENGTH)
    return `at most ${MAX_ANNOTATION_LENGTH} characters are allowed`;
  if (key === ACCEPT_PREFIXES) return parseFilter(text).problem;
  if (livenessDetection !== 'bfd') return 'remove it, or set spec.bgp.livenessDetection to bfd';
  return parseProfile(text).problem;
}

function parseFilter(text: string): Parsed<PrefixFilter> {
  const trimmed = text.trim();
  if (trimmed === 'all') return { value: 'all' };
  if (trimmed === 'none') return { value: [] };
  const entries = trimmed
    .split(/[,\n]/)
    .map((entry) => entry.trim())
    .filter(Boolean);
  if (entries.length === 0) return { problem: isNot(text, 'all, none, or a list of prefixes') };
  if (entries.length > MAX_RULES) return { problem: `at most ${MAX_RULES} prefixes are allowed` };
  const wrong = entries.find((entry) => parseRule(entry) === undefined);
  if (wrong !== undefined)
    return { problem: isNot(wrong, 'a prefix such as 192.0.2.0/24 or 10.0.0.0/8 ge 16 le 24') };
  return { value: entries.flatMap((entry) => parseRule(entry) ?? []) };
}

/** The value of the annotation that accepts what any of the filters does, if one can say that. */
export function filterText(filters: readonly PrefixFilter[]): string | undefined {
  if (filters.includes('all')) return 'all';
  const rules = filters.flatMap((filter) => (filter === 'all' ? [] : filter));
  const texts = rules.map((rule) =>
    ruleText({ ...rule, prefix: rangeOf(rule)?.cidr.network ?? '' }),
  );
  const text = [...new Set(texts)].join(', ') || 'none';
  const isValid = text.length <= MAX_ANNOTATION_LENGTH && parseFilter(text).value !== undefined;
  return isValid ? text : undefined;
}

/** The bounds may come in either order, as in FRR. */
const RULE: RegExp = /^(\S+)(?:\s+(ge|le)\s+[1-9]\d*)?(?:\s+(?!\2\s)[gl]e\s+[1-9]\d*)?$/;

function parseRule(text: string): PrefixRule | undefined {
  const prefix = RULE.exec(text)?.[1] ?? '';
  const [ge, le] = [/\sge\s+(\d+)/, /\sle\s+(\d+)/].map((bound) => bound.exec(text)?.[1]);
  const bounds = { ...(ge && { ge: Number(ge) }), ...(le && { le: Number(le) }) };
  const cidr = rangeOf({ prefix, ...bounds })?.cidr;
  if (cidr === undefined) return undefined;
  const hasHostBits = cidr.network !== `${cidr.address.text}/${cidr.bits}`;
  return hasHostBits ? undefined : { prefix: cidr.network, ...bounds };
}

/** These are the numbers of a profile, with the bounds in the CRD of frr-k8s. */
export const bfdNumbers: ReadonlyMap<string, readonly [min: number, max: number]> = new Map([
  ['receiveInterval', [10, 60_000]],
  ['transmitInterval', [10, 60_000]],
  ['detectMultiplier', [2, 255]],
  ['echoInterval', [10, 60_000]],
  ['minimumTtl', [1, 254]],
]);
export const bfdSwitches: readonly string[] = ['echoMode', 'passiveMode'];

/** The name becomes a word in the configuration of FRR. */
const PROFILE_NAME: RegExp = /^[a-z\d][\w.-]{0,62}$/i;

function parseProfile(text: string): Parsed<BfdProfile> {
  const profile = parseJson(text);
  if (!isObject(profile))
    return { problem: isNot(text, 'JSON such as {"name":"fast","receiveInterval":100}') };
  const { name, ...fields } = profile;
  if (typeof name !== 'string' || !PROFILE_NAME.test(name))
    return { problem: '"name" must have 1 to 63 letters, digits, "-", "_" or "."' };
  const [problem] = Object.entries(fields).flatMap(([key, value]) => wrongField(key, value) ?? []);
  return problem === undefined ? { value: { ...fields, name } } : { problem };
}

function wrongField(key: string, value: unknown): string | undefined {
  if (bfdSwitches.includes(key))
    return typeof value === 'boolean' ? undefined : `"${key}" must be true or false`;
  const bounds = bfdNumbers.get(key);
  if (bounds === undefined)
    return isNot(key, `one of ${['name', ...bfdNumbers.keys(), ...bfdSwitches].join(', ')}`);
  const [min, max] = bounds;
  const isValid = Number.isInteger(value) && Number(value) >= min && Number(value) <= max;
  return isValid ? undefined : `"${key}" must be a whole number from ${min} to ${max}`;
}
