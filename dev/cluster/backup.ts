/** Objects as a backup tool restores them. */
import { type JsonObject, property } from '../../core/json.ts';

/** Without uid, times and status, but with labels and annotations. */
export function backupOf(object: JsonObject): JsonObject {
  const { status: _, metadata, ...rest } = object;
  const kept = ['name', 'namespace', 'labels', 'annotations'].map((key) => [
    key,
    property(metadata, key),
  ]);
  return { ...rest, metadata: Object.fromEntries(kept.filter(([, value]) => value !== undefined)) };
}
