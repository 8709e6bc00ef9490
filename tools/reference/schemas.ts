/** The schemas of the chart's CRDs without their descriptions, for commands that read files. */
import { chartCrds } from '../../dev/controlplane/crd.ts';
import { isObject, listOf, property, textOf } from '../../core/json.ts';

export const SCHEMAS = 'cli/shared/files/schemas.json';

/** The schema of `spec` by kind. */
export function specSchemas(): Readonly<Record<string, unknown>> {
  const entries = chartCrds('plain').map(({ spec }) => [
    property(spec.names, 'kind'),
    bare(property(spec.versions[0], 'schema', 'openAPIV3Schema', 'properties', 'spec')),
  ]);
  return Object.fromEntries(entries);
}

function bare(schema: unknown): unknown {
  if (!isObject(schema)) return schema;
  const kept = Object.entries(schema).filter(([key]) => !/^(description|format|x-)/.test(key));
  const uniqueBy = schema['x-kubernetes-list-map-keys'];
  return {
    ...Object.fromEntries(kept.map(([key, value]) => [key, inside(key, value)])),
    ...patternOf(schema),
    ...(schema['x-kubernetes-list-type'] === 'set' && { uniqueBy: [] }),
    ...(uniqueBy !== undefined && { uniqueBy }),
  };
}

/** The CRDs have their patterns in CEL rules, because only those have a message in words. */
function patternOf(schema: unknown): { pattern: string; message: string } | undefined {
  const [first] = listOf(property(schema, 'x-kubernetes-validations'));
  const pattern = /^self\.matches\(r'([^']*)'\)$/.exec(textOf(property(first, 'rule')))?.[1];
  return pattern === undefined
    ? undefined
    : { pattern, message: textOf(property(first, 'message')) };
}

function inside(key: string, value: unknown): unknown {
  if (key === 'items' || key === 'additionalProperties') return bare(value);
  if (key !== 'properties' || !isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, bare(one)]));
}
