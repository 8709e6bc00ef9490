/** Writes OVSDB files with a small schema of our own, as ovsdb-server appends to them. */
import { hash } from 'node:crypto';
import { Readable } from 'node:stream';

const text = { type: 'string' };
const set = { type: { key: 'string', min: 0, max: 'unlimited' } };
const map = { type: { key: 'string', value: 'string', min: 0, max: 'unlimited' } };
const optional = { type: { key: 'string', min: 0, max: 1 } };

export const schema = {
  name: 'OVN_Northbound',
  version: '1.0.0',
  tables: {
    NB_Global: { columns: { name: text, options: map } },
    NAT: {
      columns: { external_ip: text, logical_ip: text, logical_port: optional, external_ids: map },
    },
    Logical_Router_Policy: {
      columns: {
        priority: { type: 'integer' },
        action: text,
        match: text,
        nexthops: set,
        external_ids: map,
      },
    },
    Logical_Router_Port: { columns: { name: text, networks: set } },
    ACL: { columns: { match: text, external_ids: map } },
  },
};

export function recordOf(value: unknown): string {
  const json = `${JSON.stringify(value)}\n`;
  return `OVSDB JSON ${Buffer.byteLength(json)} ${hash('sha1', json)}\n${json}`;
}

export const uuidOf = (key: unknown): string =>
  hash('md5', JSON.stringify(key)).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');

export const mapOf = (pairs: object): unknown => ['map', Object.entries(pairs)];

export type TableRow = readonly [table: keyof typeof schema.tables, row: object];

export function transactionOf(
  atMs: number,
  added: readonly TableRow[],
  removed: readonly TableRow[] = [],
): string {
  const tables: Record<string, Record<string, object | null>> = {};
  for (const [table, row] of added) (tables[table] ??= {})[uuidOf(row)] = row;
  for (const [table, row] of removed) (tables[table] ??= {})[uuidOf(row)] = null;
  return recordOf({ _date: atMs, ...tables, _is_diff: true });
}

export function inChunks(bytes: Buffer, size: number): Readable {
  const length = Math.ceil(bytes.length / size);
  return Readable.from(
    Array.from({ length }, (_, at) => bytes.subarray(at * size, (at + 1) * size)),
  );
}
