/**
 * Prints a decoder for each message of the log, as JavaScript (`proto/generate.sh`). Each makes the
 * plain object at once. Those of protobufjs make an instance and then a copy of it, which takes
 * several times as long. `test/adapters/decoders.test.ts` holds them to the library's results.
 */
import { join } from 'node:path';
import protobuf from 'protobufjs';

const scalars: Readonly<Record<string, { wire: number; read: string; empty: string }>> = {
  string: { wire: 2, read: 'reader.stringVerify()', empty: "''" },
  bool: { wire: 0, read: 'reader.bool()', empty: 'false' },
  int32: { wire: 0, read: 'reader.int32()', empty: '0' },
  uint32: { wire: 0, read: 'reader.uint32()', empty: '0' },
  int64: { wire: 0, read: 'reader.number()', empty: '0' },
};

function scalarOf({ type, fullName }: protobuf.Field): (typeof scalars)[string] {
  const scalar = scalars[type];
  if (scalar === undefined) throw new Error(`${fullName}: add the type ${type} to decoders.ts`);
  return scalar;
}

const isOptional = (field: protobuf.Field): boolean => field.options?.['proto3_optional'] === true;
const isArm = (field: protobuf.Field): boolean => Boolean(field.partOf) && !isOptional(field);

/** Absent fields get the defaults of proto3. Optional ones stay absent. */
function defaultsOf({ fieldsArray }: protobuf.Type): readonly string[] {
  const single = fieldsArray.filter((field) => !field.repeated && !field.map && !field.partOf);
  return [
    ...fieldsArray.filter(({ repeated }) => repeated).map(({ name }) => `${name}: []`),
    ...fieldsArray.filter(({ map }) => map).map(({ name }) => `${name}: {}`),
    ...single.map((one) => `${one.name}: ${one.resolvedType ? 'null' : scalarOf(one).empty}`),
  ];
}

/** What to do for each tag with which the field can come. */
function casesOf(field: protobuf.Field): readonly (readonly [wire: number, code: string])[] {
  const own = `message.${field.name}`;
  if (field.map) {
    if (field.type !== 'string') throw new Error(`${field.fullName}: only maps of strings`);
    return [[2, `entry(reader, ${own})`]];
  }
  const nested = field.resolvedType?.name;
  const read = (into: string): string => `read${nested}(reader, reader.size(), ${into})`;
  // A message that comes twice is merged.
  if (isArm(field)) {
    const known = `message.${field.partOf?.name}`;
    return [[2, `${known} = ${read(`${known}?.kind === '${nested}' ? ${known} : null`)}`]];
  }
  if (nested)
    return [[2, field.repeated ? `${own}.push(${read('null')})` : `${own} = ${read(own)}`]];
  const { wire, read: value } = scalarOf(field);
  if (!field.repeated) return [[wire, `${own} = ${value}`]];
  const one = [wire, `${own}.push(${value})`] as const;
  return wire === 2 ? [one] : [one, [2, `packed(reader, () => ${own}.push(${value}))`]];
}

function decoderOf(type: protobuf.Type, isEvent: boolean): string {
  const defaults = [...(isEvent ? [`kind: '${type.name}'`] : []), ...defaultsOf(type)];
  const cases = type.fieldsArray.flatMap((field) =>
    casesOf(field).map(([wire, code]) => `      case ${field.id * 8 + wire}: ${code}; break;`),
  );
  return `export function read${type.name}(reader, length, message) {
  const outer = enter(reader, length);
  message ??= { ${defaults.join(', ')} };
  while (reader.pos < reader.len) {
    const tag = reader.tag();
    switch (tag) {
${cases.join('\n')}
      default: skip(reader, tag);
    }
  }
  reader.len = outer;
  return message;
}`;
}

const common = `/** Limits the reader to the next bytes, and returns its earlier limit. */
function enter(reader, length) {
  const outer = reader.len;
  if (reader.pos + length > outer) throw RangeError('index out of range');
  reader.len = reader.pos + length;
  return outer;
}
function skip(reader, tag) {
  reader.skipType(tag & 7, 0, tag >>> 3);
}
function packed(reader, next) {
  const outer = enter(reader, reader.size());
  while (reader.pos < reader.len) next();
  reader.len = outer;
}
function entry(reader, map) {
  const outer = enter(reader, reader.size());
  let key = '', value = '';
  while (reader.pos < reader.len) {
    const tag = reader.tag();
    if (tag === 10) key = reader.stringVerify();
    else if (tag === 18) value = reader.stringVerify();
    else skip(reader, tag);
  }
  reader.len = outer;
  if (key === '__proto__') $util.makeProp(map, key);
  map[key] = value;
}`;

const root = new protobuf.Root();
root.resolvePath = (_, file) => join(import.meta.dirname, '../proto', file);
root.loadSync('sluice/v1/envelope.proto').resolveAll();
const events = root.lookupType('sluice.v1.Envelope').fieldsArray.filter(isArm);
const types = (root.lookup('sluice.v1') as protobuf.Namespace).nestedArray as protobuf.Type[];
const isEvent = (type: protobuf.Type): boolean => events.some((one) => one.resolvedType === type);
console.log([common, ...types.map((type) => decoderOf(type, isEvent(type)))].join('\n'));
