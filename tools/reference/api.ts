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
      const shortened = rows.map((row) => withoutRepetition(row, names.kind, firstKinds));
      return section(title, ['field', 'type', 'meaning'], shortened);
    });
  });
}

/** A field that an earlier kind has with the same meaning only refers to that kind. */
function withoutRepetition(row: string[], kind: string, firstKinds: Map<string, string>): string[] {
  const key = row.join('\n');
  const firstKind = firstKinds.get(key);
  if (firstKind !== undefined) return [...row.slice(0, -1), `As in ${firstKind}.`];
  firstKinds.set(key, kind);
  return row;
}

function rowsOf(parent: Schema | undefined, path: string): string[][] {
  if (parent === undefined || standardType(parent) !== undefined) return [];
  if (parent.items !== undefined) return rowsOf(parent.items, `${path}[]`);
  return Object.entries(parent.properties ?? {}).flatMap(([key, field]) => {
    const type = typeOf(field) + (parent.required?.includes(key) === true ? ', required' : '');
    const usual = 'default' in field ? ` Default: ${code(JSON.stringify(field.default))}.` : '';
    // Markdown would hide `<name>` as a tag.
    const meaning = (field.description ?? '').replaceAll('<', '\\<') + usual;
    return [[code(`${path}.${key}`), type, meaning], ...rowsOf(field, `${path}.${key}`)];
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
