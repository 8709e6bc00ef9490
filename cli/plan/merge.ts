/** What kubectl, Helm or a server-side apply makes of an object that exists. */
import { type Applied, LABEL_SELECTORS } from '../../analysis/plan.ts';
import { isObject, type JsonObject, property } from '../../core/json.ts';

/** An object in the cluster, and what was last applied to it. */
export interface Existing {
  readonly live: JsonObject;
  readonly applied: Applied;
}

export const byKubectl = (manifest: JsonObject): Applied => ({
  manifest,
  owned: {},
  replacesSelectors: false,
});

export const objectOf = (value: unknown): JsonObject => (isObject(value) ? value : {});

/** The status of an existing object is not applied. */
export function applyTo(existing: Existing | undefined, file: JsonObject): Existing {
  if (existing === undefined) return { live: merged({}, {}, file), applied: byKubectl(file) };
  const { live, applied } = existing;
  const base = applied.replacesSelectors ? withoutSelectorsOf(file, live) : live;
  // kubectl adds its own annotation to the file, so the others never go as a whole.
  const annotations = property(file, 'metadata', 'annotations') ?? {};
  const metadata = { ...objectOf(file['metadata']), annotations };
  // An owner removes its own labels and fields, also if the file has none at all.
  const complete = { spec: {}, ...file, metadata: { labels: {}, ...metadata } };
  const pruned = withoutOmitted(base, applied.owned, complete);
  const given = { ...file, metadata };
  const kept = withoutOmitted(pruned, applied.manifest, given);
  const after = merged(kept, applied.manifest, given);
  return { live: { ...after, status: live['status'] }, applied: byKubectl(file) };
}

/** The server replaces a selector that the file has, whoever has written the old one. */
function withoutSelectorsOf(file: JsonObject, live: JsonObject): JsonObject {
  const isReplaced = (key: string): boolean =>
    LABEL_SELECTORS.includes(key) && property(file, 'spec', key) !== undefined;
  const kept = Object.entries(objectOf(live['spec'])).filter(([key]) => !isReplaced(key));
  return { ...live, spec: Object.fromEntries(kept) };
}

/** A field that was applied before goes if the file omits it. */
function withoutOmitted(live: JsonObject, applied: unknown, file: JsonObject): JsonObject {
  const kept = Object.entries(live).flatMap(([key, value]) => {
    const [before, given] = [property(applied, key), property(file, key)];
    if (before !== undefined && given === undefined) return [];
    const isNested = isObject(value) && isObject(given);
    return [[key, isNested ? withoutOmitted(value, before, given) : value] as const];
  });
  return Object.fromEntries(kept);
}

/** A null removes a field, unless it was applied before. */
function merged(live: unknown, applied: unknown, file: JsonObject): JsonObject {
  const result = new Map(Object.entries(objectOf(live)));
  for (const [key, value] of Object.entries(file)) {
    const before = property(applied, key);
    if (isObject(value)) result.set(key, merged(result.get(key), before, value));
    else if (value !== null) result.set(key, value);
    else if (before !== null) result.delete(key);
  }
  return Object.fromEntries(result);
}
