/** Text into JSON values without exceptions: whatever cannot be read is undefined. */

/** An honest value is not nested so deeply; functions that follow it would run out of stack. */
const DEEPEST = 100;

/** Undefined if the text is not JSON. Of duplicate keys the last one counts. */
export function parseJson(text: string, deepest = DEEPEST): unknown {
  // Callers often pass '' for an absent value, and the exception of JSON.parse is slow.
  if (text === '') return undefined;
  try {
    const value: unknown = JSON.parse(text);
    // Each level takes two characters: a short text cannot be too deep.
    return text.length > 2 * deepest && isDeeper(value, deepest) ? undefined : value;
  } catch {
    return undefined;
  }
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some((one) => isDeeper(one, levels - 1));
}

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The value at a path of own properties: `constructor` and the like are ordinary keys. */
export function property(value: unknown, ...path: readonly string[]): unknown {
  let found = value;
  for (const key of path)
    found = isObject(found) && Object.hasOwn(found, key) ? found[key] : undefined;
  return found;
}

export function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

// JSON values as text that is the same for equal values: keys in order, nothing between them.

/** A value with the keys of every object in order. */
function ordered(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(ordered);
  if (!isObject(value)) return value;
  const keys = Object.keys(value).toSorted();
  return Object.fromEntries(keys.map((key) => [key, ordered(value[key])]));
}

/** Canonical JSON; '' for undefined. Members that are undefined are left out. */
export const canonicalJson = (value: unknown): string => JSON.stringify(ordered(value)) ?? '';

/** An absent key and an undefined value are the same; lists are compared in order. */
export function same(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((one, index) => same(one, b[index]));
  if (!isObject(a) || !isObject(b)) return false;
  for (const key of Object.keys(a)) if (!same(a[key], property(b, key))) return false;
  return Object.keys(b).every((key) => Object.hasOwn(a, key) || b[key] === undefined);
}

/** A Kubernetes object as JSON, unchecked but for these fields. */
export interface KubeObject {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
  };
  readonly [field: string]: unknown;
}
