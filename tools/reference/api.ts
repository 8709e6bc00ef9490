/** The fields of the CRDs that the chart installs. */
import { globSync, readFileSync } from 'node:fs';
import { parseYaml } from '../../adapters/yaml.ts';
import { code, section } from './table.ts';

interface Schema {
  readonly type: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly maxItems?: number;
  readonly enum?: readonly string[];
  readonly default?: unknown;
}

interface Crd {
  readonly spec: {
    readonly group: string;
    readonly names: { readonly kind: string; readonly shortNames?: readonly string[] };
    readonly versions: readonly { name: string; schema: { openAPIV3Schema: Schema } }[];
  };
}

export function apiSections(): string[] {
  const files = globSync('helm/sluice/crds/*.yaml').toSorted();
  const firstKinds = new Map<string, string>();
  return files.flatMap((file) => {
    const { group, names, versions } = (parseYaml(readFileSync(file, 'utf8')) as Crd).spec;
    const short = (names.shortNames ?? []).map((name) => `, short name ${code(name)}`).join('');
    return versions.map(({ name, schema: { openAPIV3Schema: root } }) => {
      const rows = ['spec', 'status'].flatMap((key) => rowsOf(root.properties?.[key], key));
      const title = `${names.kind} (${code(`${group}/${name}`)}${short})`;
      const byKind = Map.groupBy(rows, (row) => firstKindOf(row, names.kind, firstKinds));
      const table = section(title, ['field', 'type', 'meaning'], byKind.get(names.kind) ?? []);
      const references = [...byKind]
        .filter(([kind]) => kind !== names.kind)
        .map(([kind, shared]) => `As in ${kind}: ${shared.map(([field]) => field).join(', ')}.`);
      return [table, ...references].join('\n\n');
    });
  });
}

/** The first kind that has this field with the same type and meaning. */
function firstKindOf(row: string[], kind: string, firstKinds: Map<string, string>): string {
  const key = row.join('\n');
  const firstKind = firstKinds.get(key) ?? kind;
  firstKinds.set(key, firstKind);
  return firstKind;
}

function rowsOf(parent: Schema | undefined, path: string): string[][] {
  if (parent === undefined || standardType(parent) !== undefined) return [];
  if (parent.items !== undefined) return rowsOf(parent.items, `${path}[]`);
  return Object.entries(parent.properties ?? {}).flatMap(([key, field]) => {
    const type = typeOf(field) + (parent.required?.includes(key) === true ? ', required' : '');
    const usual = 'default' in field ? ` Default: ${code(JSON.stringify(field.default))}.` : '';
    // Markdown would hide `<name>` as a tag.
    const meaning = (field.description ?? '').replaceAll('<', '\\<') + usual;
    const name = code(`${path}.${key}`);
    const inner = rowsOf(field, `${path}.${key}`);
    if (path !== 'status' || inner.length === 0) return [[name, type, meaning], ...inner];
    // Users do not write a status, so its inner fields are only named.
    return [[name, type, `${meaning} Fields: ${inner.map(([child]) => child).join(', ')}.`]];
  });
}

/** Kubernetes documents the fields of these. */
function standardType({ properties = {} }: Schema): string | undefined {
  if ('matchLabels' in properties) return 'LabelSelector';
  return 'lastTransitionTime' in properties ? 'Condition' : undefined;
}

function typeOf(schema: Schema): string {
  const { items, maxItems } = schema;
  if (items !== undefined)
    return `${typeOf(items)}[]${maxItems === undefined ? '' : `, at most ${maxItems}`}`;
  if (schema.additionalProperties !== undefined) return 'map';
  return schema.enum?.map(code).join(', ') ?? standardType(schema) ?? schema.type;
}
