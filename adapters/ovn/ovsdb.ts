/** Replays the transactions of an OVSDB file, for some columns of some tables. */
import { must } from '../../core/assert.ts';
import { isObject, listOf, property, textOf } from '../../core/json.ts';
import { OvsdbError, readRecords } from './records.ts';

/** A map, or a set with '' for each member. A single value is a set with one member. */
export type Datum = Map<string, string>;

export interface Row {
  /** A column that was never written is missing. */
  readonly columns: Map<string, Datum>;
  changedMs: number;
}

export interface Query {
  readonly schema: string;
  readonly columns: Readonly<Record<string, readonly string[]>>;
  /** The tables that a schema may lack. */
  readonly optional?: readonly string[];
  readonly onDeleted?: (table: string, row: Row, atMs: number) => void;
}

export interface Database {
  /** The rows of each table, by their UUID. */
  readonly tables: ReadonlyMap<string, ReadonlyMap<string, Row>>;
  readonly firstMs: number;
  readonly lastMs: number;
  /** Why the file was not read to its end, or ''. */
  readonly cutOff: string;
}

interface Table {
  readonly rows: Map<string, Row>;
  /** Only a column that can have several members is written as a difference. */
  readonly columns: readonly { readonly name: string; readonly isComposite: boolean }[];
}

type TableChanges = readonly [table: string, changes: unknown];

const MAX_ROWS = 200_000;
const DATE = /"_date": ?(\d{1,13})\b/;
const IS_DIFF = /"_is_diff": ?true/;

/**
 * The keys at the top of a transaction: tables, and fields such as `_date`. All other keys are
 * UUIDs and columns, in lower case, and no string has a bare quote. So most of a file, which is of
 * other tables, need not be parsed.
 */
const TOP_KEY = /"[A-Z_]\w{1,64}":/g;

/** Throws OvsdbError if not even the schema can be used. */
export async function readDatabase(chunks: AsyncIterable<Buffer>, query: Query): Promise<Database> {
  let tables: ReadonlyMap<string, Table> | undefined;
  const wanted = new RegExp(`"(${Object.keys(query.columns).join('|')})":`, 'g');
  let firstMs = 0;
  let lastMs = 0;
  let cutOff = '';
  try {
    await readRecords(chunks, (json, latin1) => {
      if (tables === undefined) tables = tablesOf(parse(json.toString()), query);
      else {
        const changed = changesIn(json, latin1, wanted);
        lastMs = Math.max(lastMs, applyTransaction(changed, latin1, tables, query, lastMs));
      }
      firstMs ||= lastMs;
    });
  } catch (error) {
    if (!(error instanceof OvsdbError) || tables === undefined) throw error;
    cutOff = error.message;
  }
  const rows = [...(tables ?? [])].map(([name, table]) => [name, table.rows] as const);
  return { tables: new Map(rows), firstMs, lastMs, cutOff };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new OvsdbError('a record is not JSON');
  }
}

function tablesOf(schema: unknown, query: Query): ReadonlyMap<string, Table> {
  if (property(schema, 'name') !== query.schema)
    throw new OvsdbError(`its schema is not ${query.schema}`);
  const tables = new Map<string, Table>();
  for (const [table, names] of Object.entries(query.columns)) {
    const isAbsent = query.optional?.includes(table) && !property(schema, 'tables', table);
    const columns = (isAbsent ? [] : names).map((name) => {
      const type = property(schema, 'tables', table, 'columns', name, 'type');
      if (type === undefined) throw new OvsdbError(`its schema has no ${table}.${name}`);
      return { name, isComposite: (property(type, 'max') ?? 1) !== 1 };
    });
    tables.set(table, { rows: new Map(), columns });
  }
  return tables;
}

/** Parses only the tables that `wanted` finds. In Latin-1, each position is that of a byte. */
function changesIn(json: Buffer, latin1: string, wanted: RegExp): readonly TableChanges[] {
  const changed: TableChanges[] = [];
  wanted.lastIndex = 0;
  for (let key = wanted.exec(latin1); key !== null; key = wanted.exec(latin1)) {
    TOP_KEY.lastIndex = wanted.lastIndex;
    const next = TOP_KEY.exec(latin1);
    const end = next === null ? latin1.lastIndexOf('}') : latin1.lastIndexOf(',', next.index);
    changed.push([key[1] ?? '', parse(json.toString('utf8', wanted.lastIndex, end))]);
  }
  return changed;
}

/** Returns the time of the transaction, or else `lastMs`. */
function applyTransaction(
  changed: readonly TableChanges[],
  latin1: string,
  tables: ReadonlyMap<string, Table>,
  { onDeleted }: Query,
  lastMs: number,
): number {
  const atMs = Number(DATE.exec(latin1)?.[1] ?? lastMs);
  let isDiff: boolean | undefined;
  for (const [table, changes] of changed) {
    const { rows, columns } = must(tables.get(table), 'a wanted table');
    isDiff ??= IS_DIFF.test(latin1);
    if (!isObject(changes)) continue;
    for (const [uuid, change] of Object.entries(changes)) {
      const row = rows.get(uuid) ?? { columns: new Map<string, Datum>(), changedMs: atMs };
      if (!isObject(change)) {
        if (rows.delete(uuid)) onDeleted?.(table, row, atMs);
        continue;
      }
      for (const { name, isComposite } of columns) {
        if (change[name] === undefined) continue;
        const old = isDiff && isComposite ? row.columns.get(name) : undefined;
        row.columns.set(name, applyDifference(old ?? new Map(), change[name]));
        row.changedMs = atMs;
      }
      if (rows.set(uuid, row).size > MAX_ROWS)
        throw new RangeError(`its table ${table} has more than ${MAX_ROWS} rows`);
    }
  }
  return atMs;
}

/** A member or pair that is there already leaves, and any other is written. */
function applyDifference(datum: Datum, difference: unknown): Datum {
  const [form, members] = listOf(difference);
  for (const member of form === 'set' || form === 'map' ? listOf(members) : [difference]) {
    const key = atomOf(form === 'map' ? listOf(member)[0] : member);
    const value = form === 'map' ? atomOf(listOf(member)[1]) : '';
    if (datum.get(key) === value) datum.delete(key);
    else datum.set(key, value);
  }
  return datum;
}

function atomOf(atom: unknown): string {
  if (typeof atom === 'number' || typeof atom === 'boolean') return String(atom);
  return textOf(Array.isArray(atom) ? atom[1] : atom);
}
