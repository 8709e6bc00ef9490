/** The operations and models in Microsoft's client, which is generated from Azure's OpenAPI. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { type ZodType, z } from 'zod';
import { cached, type Method } from './description.ts';

/** The release for the API version of the adapter. */
const VERSION = '33.5.0';
const [CODE, TYPES] = ['package/dist/index.js', 'package/types/arm-network.d.ts'];

type Named<T> = Readonly<Record<string, T>>;

interface Mapper {
  /** `properties.peerAsn`: the models are flatter than the JSON. */
  readonly serializedName?: string;
  readonly required?: boolean;
  readonly isConstant?: boolean;
  readonly defaultValue?: string;
  readonly type: {
    readonly name: string;
    readonly className?: string;
    readonly modelProperties?: Named<Mapper>;
    readonly element?: Mapper;
    readonly value?: Mapper;
    readonly allowedValues?: readonly string[];
  };
}

interface Spec {
  readonly path: string;
  readonly httpMethod: string;
  readonly queryParameters?: readonly { readonly mapper: Mapper }[];
  readonly requestBody?: { readonly mapper: Mapper };
  readonly responses: Named<{ readonly bodyMapper?: Mapper }>;
}

interface Client {
  readonly specs: readonly Spec[];
  readonly mappers: Named<Mapper>;
  /** The values of a field of a model, if it is an enum that Azure may extend. */
  valuesOf(model: string, field: string): readonly string[] | undefined;
}

/** The client has a model for it, but takes the path from a header. */
const OPERATION = '/subscriptions/{}/providers/Microsoft.Network/locations/{}/operations/{}';

export function azureMethods(): Method[] {
  const client = loadClient();
  const poll: Spec = {
    ...client.specs.find(({ path }) => path.endsWith('/virtualHubs/{virtualHubName}'))!,
    path: OPERATION,
    httpMethod: 'GET',
    responses: { 200: { bodyMapper: client.mappers['AzureAsyncOperationResult']! } },
  };
  return [...client.specs, poll].map((spec) => methodOf(client, spec));
}

/** The package exports neither its operations nor its models, so its code runs with stand-ins. */
function loadClient(): Client {
  const folder = cached(`azure-arm-network-${VERSION}`, (run) => {
    run('npm', 'pack', '--ignore-scripts', `@azure/arm-network@${VERSION}`);
    run('tar', 'xzf', `azure-arm-network-${VERSION}.tgz`, CODE, TYPES);
  });
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  const code = read(CODE);
  const names = [...code.matchAll(/^const (\w+OperationSpec\S*) =/gm)].map(([, name]) => name);
  const exports: Named<Named<string>> = {};
  const require = (): object => ({ createSerializer: () => undefined, ServiceClient: Object });
  const [specs, mappers] = runInNewContext(`${code}\n;[[${names.join()}], Mappers]`, {
    exports,
    require,
  }) as [Spec[], Named<Mapper>];
  const interfaces = new Map(
    read(TYPES)
      .matchAll(/^export declare interface (\w+)(?: extends (\w+))? \{(.*?)^\}/gms)
      .map(([, name, parent = '', fields = '']) => [name, { parent, fields }]),
  );
  const valuesOf: Client['valuesOf'] = (model, field) => {
    const { parent, fields } = interfaces.get(model) ?? {};
    if (parent === undefined) return undefined;
    const type = new RegExp(` ${field}\\??: (\\w+);`).exec(fields ?? '')?.[1];
    if (type === undefined) return valuesOf(parent, field);
    const known = exports[`Known${type}`];
    return known && Object.values(known);
  };
  return { specs, mappers, valuesOf };
}

function methodOf(client: Client, spec: Spec): Method {
  const { path, httpMethod: verb, queryParameters = [], requestBody, responses } = spec;
  const types = new Map<Mapper | undefined, ZodType>();
  const of = (mapper: Mapper | undefined): ZodType => {
    types.set(mapper, types.get(mapper) ?? (mapper ? typeOf(client, mapper) : z.undefined()));
    return types.get(mapper)!;
  };
  const query = queryParameters.map(({ mapper }): Field => [[mapper.serializedName ?? ''], mapper]);
  // The link to the next page is the server's to choose.
  const skip: Field = [['$skiptoken'], { type: { name: 'String' } }];
  return {
    id: `${verb} ${path.replace(/^.*Microsoft\.Network\//, '').replaceAll(/\{\w*\}/g, '*')}`,
    verb,
    path: new RegExp(`^${path.replaceAll(/\{\w*\}/g, '[^/]+')}$`, 'i'),
    query: z.lazy(() => objectOf(client, [...query, skip])),
    body: z.lazy(() => of(requestBody?.mapper)),
    reply: (status) => {
      const response = responses[status >= 400 ? 'default' : status];
      return response && of(response.bodyMapper);
    },
  };
}

type Field = readonly [path: readonly string[], mapper: Mapper, values?: readonly string[]];

function typeOf(client: Client, { type, isConstant, defaultValue }: Mapper): ZodType {
  const { name, className = '', element, value, allowedValues } = type;
  if (isConstant) return z.literal(defaultValue);
  if (allowedValues) return z.enum(allowedValues);
  if (element) return z.array(typeOf(client, element));
  if (value) return z.record(z.string(), typeOf(client, value));
  if (name === 'Boolean') return z.boolean();
  if (name === 'Number') return z.number();
  if (name !== 'Composite') return name === 'any' ? z.unknown() : z.string();
  return z.lazy(() => {
    const fields = Object.entries(client.mappers[className]?.type.modelProperties ?? {});
    return objectOf(
      client,
      fields.map(([field, mapper]): Field => {
        const [path, values] = [mapper.serializedName ?? '', client.valuesOf(className, field)];
        return values ? [path.split('.'), mapper, values] : [path.split('.'), mapper];
      }),
    );
  });
}

function objectOf(client: Client, fields: readonly Field[]): ZodType {
  const shape = [...Map.groupBy(fields, ([path]) => path[0])].map(([name, group]) => {
    const [path, mapper, values] = group[0]!;
    const inner = group.map(([all, ...rest]): Field => [all.slice(1), ...rest]);
    if (path.length > 1) return [name, objectOf(client, inner).optional()];
    const type = values ? z.enum(values) : typeOf(client, mapper);
    return [name, mapper.required || mapper.isConstant ? type : type.optional()];
  });
  return z.strictObject(Object.fromEntries(shape));
}
