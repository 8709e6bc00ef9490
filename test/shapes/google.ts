/** The methods in Google's discovery documents, which its client for Python carries. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ZodType, z } from 'zod';
import { cached, type Method } from './description.ts';

const VERSION = '2.204.1';
const DOCUMENTS = ['compute', 'networkconnectivity'].map(
  (api) => `googleapiclient/discovery_cache/documents/${api}.v1.json`,
);
const UNZIP = 'import sys, zipfile; zipfile.ZipFile(sys.argv[1]).extractall(".", sys.argv[2:])';

type Named<T> = Readonly<Record<string, T>>;

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly format?: string;
  readonly enum?: readonly string[];
  readonly items?: Schema;
  readonly properties?: Named<Schema>;
  readonly additionalProperties?: Schema;
  /** Of parameters. */
  readonly location?: string;
  readonly pattern?: string;
  readonly required?: boolean;
}

interface Described {
  readonly id: string;
  readonly httpMethod: string;
  readonly path: string;
  readonly parameters?: Named<Schema>;
  readonly request?: Schema;
  readonly response?: Schema;
}

interface Resource {
  readonly methods?: Named<Described>;
  readonly resources?: Named<Resource>;
}

interface Document extends Resource {
  readonly servicePath: string;
  readonly schemas: Named<Schema>;
}

export function googleMethods(): Method[] {
  const folder = cached(`google-api-python-client-${VERSION}`, (run) => {
    const wanted = `google-api-python-client==${VERSION}`;
    run('python3', '-m', 'pip', 'download', '--no-deps', '--only-binary=:all:', wanted);
    const wheel = `google_api_python_client-${VERSION}-py3-none-any.whl`;
    run('python3', '-c', UNZIP, wheel, ...DOCUMENTS);
  });
  return DOCUMENTS.flatMap((file) => {
    const document = JSON.parse(readFileSync(join(folder, file), 'utf8')) as Document;
    return methodsIn(document).map((one) => methodOf(document, one));
  });
}

const methodsIn = ({ methods = {}, resources = {} }: Resource): Described[] => [
  ...Object.values(methods),
  ...Object.values(resources).flatMap(methodsIn),
];

function methodOf(document: Document, described: Described): Method {
  const { id, httpMethod: verb, parameters = {}, request, response } = described;
  const path = described.path.replaceAll(
    /\{\+?(\w+)\}/g,
    (_, name: string) => `(?:${parameters[name]?.pattern?.replaceAll(/^\^|\$$/g, '') ?? '[^/]+'})`,
  );
  const query = Object.entries(parameters).filter(([, { location }]) => location === 'query');
  const textOf = (one: Schema): ZodType => {
    if (one.format === 'google-fieldmask')
      return z.string().refine((mask) => isMaskOf(document, request, mask), 'names no field');
    if (one.type === 'integer') return z.string().regex(/^\d+$/);
    return one.enum ? z.enum(one.enum) : z.string();
  };
  return {
    id,
    verb,
    path: new RegExp(`^/${document.servicePath}${path}$`),
    query: z.lazy(() =>
      z.strictObject(
        Object.fromEntries(
          query.map(([name, one]) => [name, one.required ? textOf(one) : textOf(one).optional()]),
        ),
      ),
    ),
    body: z.lazy(() => typeOf(document, request)),
    // The documents do not describe refusals.
    reply: (status) =>
      status === 200 ? typeOf(document, response) : status >= 400 ? z.unknown() : undefined,
  };
}

const isMaskOf = ({ schemas }: Document, root: Schema | undefined, mask: string): boolean =>
  mask
    .split(',')
    .every((path) =>
      path.split('.').reduce((at, name) => schemas[at?.$ref ?? '']?.properties?.[name], root),
    );

const types = new Map<Schema, ZodType>();

function typeOf(document: Document, schema: Schema | undefined): ZodType {
  if (schema === undefined) return z.undefined();
  const type = types.get(schema) ?? z.lazy(() => newType(document, schema));
  types.set(schema, type);
  return type;
}

function newType(document: Document, schema: Schema): ZodType {
  const { $ref, type, format = '', items, properties = {}, additionalProperties } = schema;
  const of = (one: Schema | undefined): ZodType => typeOf(document, one);
  if ($ref !== undefined) return of(document.schemas[$ref]);
  if (schema.enum !== undefined) return z.enum(schema.enum);
  if (type === 'string') return format.endsWith('int64') ? z.string().regex(/^-?\d+$/) : z.string();
  if (type === 'array') return z.array(of(items));
  if (additionalProperties !== undefined) return z.record(z.string(), of(additionalProperties));
  const fields = Object.entries(properties).map(([name, one]) => [name, of(one).optional()]);
  if (type === 'object') return z.strictObject(Object.fromEntries(fields));
  const plain = { boolean: z.boolean(), integer: z.int(), number: z.number(), any: z.unknown() };
  return plain[type as keyof typeof plain];
}
