/** The forms of values that settings have. The description of each says what it allows. */
import { z } from 'zod';
import { type Cidr, parseCidr } from '../../core/address.ts';
import type { Labels } from '../../core/annotations.ts';
import { parseJson } from '../../core/json.ts';
import { parseDuration } from '../../core/kube-object.ts';
import { DOMAIN, readSelector } from '../../core/selector.ts';

/** Reads the text of a variable. */
export type Value<T> = z.ZodType<T, string>;

export const text = (allowed: string): Value<string> => z.string().describe(allowed);

export const file: Value<string> = text('the path of a file');

export const name = (most: number, allowed: string): Value<string> =>
  z.string().trim().max(most).describe(allowed);

export const matching = (pattern: RegExp, allowed: string): Value<string> =>
  z.string().regex(pattern).describe(allowed);

export const oneOf = <const Word extends string>(...words: Word[]): Value<Word> =>
  z.enum(words).describe(`${words.slice(0, -1).join(', ')} or ${words.at(-1)}`);

export const mapped = <From, To>(value: Value<From>, map: (from: From) => To): Value<To> =>
  value.transform(map).describe(value.description ?? '');

/** A number in a file. */
export const count = (least: number, most: number, remark = ''): z.ZodType<number, number> =>
  z.int().min(least).max(most).describe(`${least} to ${most}${remark}`);

/** Seconds in a file, as milliseconds. */
export const seconds = (least: number, most: number, remark = ''): z.ZodType<number, number> =>
  z
    .number()
    .min(least)
    .max(most)
    .transform((value) => Math.round(value * 1000))
    .describe(`${least} to ${most} seconds${remark}`);

type Range = (least: number, most: number, remark?: string) => Value<number>;

const inText =
  (digits: RegExp, numberOf: typeof count): Range =>
  (minimum, maximum, remark) => {
    const number = numberOf(minimum, maximum, remark);
    const { description } = number;
    return z
      .string()
      .regex(digits)
      .transform(Number)
      .pipe(number)
      .meta({ minimum, maximum, description });
  };

export const countText: Range = inText(/^\d{1,6}$/, count);
export const secondsText: Range = inText(/^\d{1,4}(\.\d{1,3})?$/, seconds);

const wordsOf = (list: string): readonly string[] => list.split(/[\s,]+/).filter(Boolean);

export const cidrs: Value<readonly Cidr[]> = z
  .string()
  .trim()
  .max(65_536)
  .refine((list) => wordsOf(list).every((one) => parseCidr(one) !== undefined))
  .transform((list) => wordsOf(list).flatMap((one) => parseCidr(one) ?? []))
  .describe('networks such as 192.0.2.0/24, separated by commas, at most 65,536 characters');

/** Qualified names; `cordon` looks like one. */
const taintKey = '(?:[a-z0-9.-]{1,253}/)?[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?';

export const drainCauses: Value<readonly string[]> = z
  .string()
  .trim()
  .regex(new RegExp(`^(?:${taintKey}(?:\\s*,\\s*${taintKey})*)?$`))
  // `Cordon` would be a taint key, which is certainly a typo.
  .refine((list) => wordsOf(list).every((one) => one === 'cordon' || !/^cordon$/i.test(one)))
  .transform(wordsOf)
  .describe('cordon and taint keys, separated by commas');

const labelWord: string = '[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?';
const labelSet: string = ` in \\(${labelWord}(?:, ?${labelWord})*\\)`;
const requiredLabel: string = `(?:${DOMAIN}/)?${labelWord}(?:=(?:${labelWord})?|${labelSet})?`;

/** The chart translates these forms for an admission policy. None matches a node without labels. */
export const requiredLabels: Value<string> = z
  .string()
  .max(1_000)
  .regex(new RegExp(`^(?:${requiredLabel}(?:, ?${requiredLabel})*)?$`))
  .refine((selector) => readSelector(selector)?.problem === undefined)
  .describe('key, key=value or key in (a,b), separated by commas, at most 1,000 characters');

export const MAX_COMMON_KEYS: number = 64;
export const MAX_ANNOTATION_LENGTH: number = 1_000;

/** Labels or annotations, as a JSON object. */
function metadata(value: z.ZodString, allowed: string): Value<Labels> {
  const key = z.string().regex(new RegExp(`^${taintKey}$`));
  return z
    .string()
    .transform((json) => parseJson(json || '{}'))
    .pipe(z.record(key, value))
    .refine((map) => Object.keys(map).length <= MAX_COMMON_KEYS)
    .describe(`a JSON object with at most ${MAX_COMMON_KEYS} ${allowed}`);
}

export const labelMap: Value<Labels> = metadata(
  z.string().regex(new RegExp(`^(?:${labelWord})?$`)),
  'labels',
);

export const annotationMap: Value<Labels> = metadata(
  // The chart's schema counts code points.
  z.string().refine((one) => Array.from(one).length <= MAX_ANNOTATION_LENGTH),
  `annotations of up to ${MAX_ANNOTATION_LENGTH} characters`,
);

const platforms: readonly string[] = ['AWS', 'Azure', 'GCP', 'OpenStack', 'None'];

export const platform: Value<string> = z
  .string()
  .trim()
  .max(63)
  // `aws` would count as bare metal, which is certainly a typo (rule E6).
  .refine((type) =>
    platforms.every((one) => one === type || one.toLowerCase() !== type.toLowerCase()),
  )
  .describe(`${platforms.join(', ')} or another type, spelled as in Infrastructure/cluster`);

/** Hours or days, as milliseconds. */
export const longDuration: Value<number | undefined> = z
  .string()
  .regex(/^([1-9]\d{0,3}[hd])?$/)
  .transform(parseDuration)
  .describe('1 to 9999 hours or days, such as 12h or 90d');

/** As in NATS, a GB is 1,024 MB. */
export const byteSize: Value<number | undefined> = z
  .string()
  .regex(/^([1-9]\d{0,3}[MG]B)?$/)
  .transform(
    (size) => Number.parseInt(size, 10) * 1024 ** (size.endsWith('GB') ? 3 : 2) || undefined,
  )
  .describe('1 to 9999 MB or GB, such as 500MB');
