/** What the API server checks before it stores an object, and of CEL rules only the patterns. */
import type { Path } from '../../../adapters/yaml.ts';
import { isObject, type JsonObject, property, textOf } from '../../../core/json.ts';
import { cut } from '../../../core/limits.ts';
import { nearest } from '../../../core/names.ts';
import { DOMAIN, keyForm, valueForm } from '../../../core/selector.ts';
import specs from './schemas.json' with { type: 'json' };

/** Of OpenAPI, what the CRDs use. */
interface Schema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly propertyNames?: RegExp;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly enum?: readonly unknown[];
  readonly pattern?: string;
  /** The pattern in words. */
  readonly message?: string;
  /** The field in which the items of a list must differ; empty = the items themselves. */
  readonly uniqueBy?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minProperties?: number;
  readonly maxProperties?: number;
}

export interface Problem {
  readonly path: Path;
  readonly message: string;
  readonly isUnknownField?: true;
  /** No API server would have stored it, whatever its CRD. */
  readonly isWrongType?: true;
}

const text: Schema = { type: 'string' };
const fields = (properties: Record<string, Schema>, unchecked = ''): Schema => ({
  type: 'object',
  properties: {
    ...Object.fromEntries(unchecked.match(/\w+/g)?.map((key) => [key, {}]) ?? []),
    ...properties,
  },
});
const ENDS = 'and begin and end with a letter or digit';
const texts = (value: Schema, flags: string): Schema => ({
  type: 'object',
  additionalProperties: value,
  propertyNames: new RegExp(keyForm, flags),
});

const metadata = fields(
  {
    name: {
      type: 'string',
      maxLength: 253,
      pattern: `^${DOMAIN}$`,
      message: `must consist of lower-case letters, digits, "-" and ".", ${ENDS}`,
    },
    labels: texts(
      {
        type: 'string',
        pattern: valueForm.source,
        message: `must have at most 63 letters, digits, "-", "_" and ".", ${ENDS}`,
      },
      '',
    ),
    annotations: texts(text, 'i'),
  },
  'generateName namespace selfLink uid resourceVersion generation creationTimestamp finalizers ' +
    'deletionTimestamp deletionGracePeriodSeconds ownerReferences managedFields',
);

/** The name of a range or a claim becomes the value of a label. */
const short = fields({
  ...metadata.properties,
  name: { ...metadata.properties?.['name'], maxLength: 63 },
});

const taint = fields({ key: text, value: text, effect: text }, 'timeAdded');
const specOf: Readonly<Record<string, Schema>> = {
  ...specs,
  Node: fields(
    {
      providerID: text,
      unschedulable: { type: 'boolean' },
      taints: { type: 'array', items: taint },
    },
    'podCIDR podCIDRs configSource externalID',
  ),
};

/** In the order of the file. */
export function problemsOf(kind: string, object: JsonObject): readonly Problem[] {
  const spec = specOf[kind] ?? {};
  const schema = fields(
    { metadata: kind.match(/^EgressIP./) ? short : metadata, spec },
    'apiVersion kind status',
  );
  const required = Object.hasOwn(specs, kind) ? ['spec'] : [];
  return [...check({ ...schema, required }, object, [])];
}

function* check(schema: Schema, value: unknown, path: Path): Generator<Problem> {
  const why = whyInvalid(schema, value);
  const type = forms[schema.type ?? '']?.[1](value) === false && { isWrongType: true as const };
  if (why !== undefined) yield { path, message: `${pathText(path)}: ${why}`, ...type };
  else if (isObject(value)) yield* checkFields(schema, value, path);
  else if (Array.isArray(value)) yield* checkItems(schema, value, path);
}

function* checkItems(schema: Schema, list: readonly unknown[], outer: Path): Generator<Problem> {
  const seen = new Set<unknown>();
  for (const [index, item] of list.entries()) {
    const path = [...outer, index];
    yield* check(schema.items ?? {}, item, path);
    const key = schema.uniqueBy && property(item, ...schema.uniqueBy);
    if (key !== undefined && seen.has(key))
      yield { path, message: `${pathText(path)}: ${shown(key)} is listed twice; list it once` };
    seen.add(key);
  }
}

/**
 * People also leave out the first word of a name. `nodeSelector` is nearest to `podSelector` by its
 * letters, but means `egressNodeSelector`.
 */
function meantField(key: string, known: readonly string[]): string | undefined {
  const shortened = (name: string): string =>
    name.replace(/^[a-z]+([A-Z])/, (_, initial: string) => initial.toLowerCase());
  const byShortName = Map.groupBy(known, shortened);
  const unambiguous = [...byShortName.keys()].filter((one) => byShortName.get(one)?.length === 1);
  const near = nearest(key, [...known, ...unambiguous]);
  return near === undefined || known.includes(near) ? near : byShortName.get(near)?.[0];
}

function* checkFields(schema: Schema, object: JsonObject, outer: Path): Generator<Problem> {
  const { properties, additionalProperties, propertyNames, required = [] } = schema;
  if (properties === undefined && additionalProperties === undefined) return;
  for (const [key, value] of Object.entries(object)) {
    const path = [...outer, key];
    const own = (property(properties, key) as Schema | undefined) ?? additionalProperties;
    if (own === undefined) {
      const known = Object.keys(properties ?? {});
      const near = meantField(key, known);
      const hint = near === undefined ? `known: ${known.join(', ')}` : `did you mean "${near}"?`;
      yield { path, message: `unknown field "${pathText(path)}"; ${hint}`, isUnknownField: true };
    } else if (propertyNames?.test(key) === false)
      yield { path, message: `${pathText(outer)}: ${shown(key)} is not a valid key` };
    else if (value !== null) yield* check(own, value, path);
    // The server would drop it from a selector, which then matches more.
    else if (properties === undefined && path[0] === 'spec')
      yield {
        path,
        message: `${pathText(path)} has no value and would be dropped; write "" for an empty one`,
      };
  }
  for (const key of required.filter((one) => (property(object, one) ?? null) === null))
    yield { path: outer, message: `${pathText([...outer, key])}: Required value` };
}

const forms: Readonly<Record<string, readonly [string, (value: unknown) => boolean]>> = {
  object: ['a mapping', isObject],
  array: ['a list', Array.isArray],
  string: ['a text in quotes', (value) => typeof value === 'string'],
  integer: ['a whole number', Number.isInteger],
  boolean: ['true or false', (value) => typeof value === 'boolean'],
};

function whyInvalid(schema: Schema, value: unknown): string | undefined {
  const [form, fits] = forms[schema.type ?? ''] ?? [];
  if (fits === undefined) return undefined;
  if (!fits(value)) return `must be ${form}, got ${shown(value)}`;
  if (schema.enum?.includes(value) === false)
    return `must be one of ${schema.enum.join(', ')}, got ${shown(value)}`;
  const least = schema.minimum ?? schema.minItems ?? schema.minLength ?? schema.minProperties;
  const most = schema.maximum ?? schema.maxItems ?? schema.maxLength ?? schema.maxProperties;
  if (least !== undefined || most !== undefined) {
    const size = typeof value === 'number' ? value : Object.keys(value as object).length;
    const what = typeof value === 'number' ? 'must be' : 'its length must be';
    if (size < (least ?? size)) return `${what} at least ${least}, got ${size}`;
    if (size > (most ?? size)) return `${what} at most ${most}, got ${size}`;
  }
  if (schema.pattern === undefined || new RegExp(schema.pattern).test(textOf(value)))
    return undefined;
  return `${shown(value)} ${schema.message}`;
}

function shown(value: unknown): string {
  if (value === null) return 'nothing';
  if (typeof value === 'object') return Array.isArray(value) ? 'a list' : 'a mapping';
  return JSON.stringify(typeof value === 'string' ? cut(value, 60) : value);
}

const pathText = (path: Path): string =>
  path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${cut(step, 100)}`))
    .join('')
    .slice(1);
