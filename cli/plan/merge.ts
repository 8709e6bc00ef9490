/** What `kubectl apply` makes of an object that exists. */
import { isObject, type JsonObject, parseJson, property, textOf } from '../../core/json.ts';
import { LAST_APPLIED } from '../../core/annotations.ts';

/** An object in the cluster, and the file that was last applied to it. */
export interface Existing {
  readonly live: JsonObject;
  readonly applied: unknown;
}

export function existingOf(live: JsonObject): Existing {
  const applied = parseJson(textOf(property(live, 'metadata', 'annotations', LAST_APPLIED)));
  return { live, applied };
}

/** The status of an existing object is not applied. */
export function applyTo(existing: Existing | undefined, file: JsonObject): Existing {
  if (existing === undefined) return { live: merged({}, {}, file), applied: file };
  const { live, applied } = existing;
  // kubectl adds its own annotation to the file, so the others never go as a whole.
  const annotations = property(file, 'metadata', 'annotations') ?? {};
  const metadata = { ...(file['metadata'] as JsonObject), annotations };
  const after = merged(live, applied, { ...file, metadata });
  return { live: { ...after, status: live['status'] }, applied: file };
}

/** A field that the file omits goes if it was applied before, and otherwise stays. */
function merged(live: unknown, applied: unknown, file: JsonObject): JsonObject {
  const result = new Map(Object.entries(isObject(live) ? live : {}));
  for (const key of Object.keys(isObject(applied) ? applied : {}))
    if (!Object.hasOwn(file, key)) result.delete(key);
  for (const [key, value] of Object.entries(file)) {
    const before = property(applied, key);
    if (isObject(value)) result.set(key, merged(result.get(key), before, value));
    else if (value !== null) result.set(key, value);
    else if (before !== null) result.delete(key);
  }
  return Object.fromEntries(result);
}
