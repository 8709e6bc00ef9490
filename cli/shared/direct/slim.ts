/** Drops the bulk of pods and nodes, which no answer needs and which is most of a dump. */
import { isObject, type JsonObject, listOf } from '../../../core/json.ts';

const POD_SPEC: ReadonlySet<string> = new Set(['nodeName', 'hostNetwork', 'os']);
const POD_STATUS: ReadonlySet<string> = new Set(['phase', 'conditions', 'podIP', 'podIPs']);

/** What is no object stays as it is, so that it is still reported. */
const keeping = (value: unknown, isKept: (key: string) => boolean): unknown =>
  isObject(value)
    ? Object.fromEntries(Object.entries(value).filter(([key]) => isKept(key)))
    : value;

/** Of the writes to a pod, only the times matter. */
function withoutFields(metadata: unknown): unknown {
  if (!isObject(metadata) || metadata['managedFields'] === undefined) return metadata;
  const writes = listOf(metadata['managedFields']);
  const managedFields = writes.map((write) => keeping(write, (key) => key === 'time'));
  return { ...metadata, managedFields };
}

/** `kind` is that of the object, or of the items of its list. */
export function slimmed(kind: unknown, object: JsonObject): JsonObject {
  const { metadata, spec, status } = object;
  if (kind === 'Node' && status !== undefined)
    return { ...object, status: keeping(status, (key) => key !== 'images') };
  if (kind !== 'Pod') return object;
  return {
    ...object,
    ...(metadata !== undefined && { metadata: withoutFields(metadata) }),
    ...(spec !== undefined && { spec: keeping(spec, (key) => POD_SPEC.has(key)) }),
    ...(status !== undefined && { status: keeping(status, (key) => POD_STATUS.has(key)) }),
  };
}
