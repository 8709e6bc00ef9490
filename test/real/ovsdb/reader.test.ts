/** The reader agrees with ovsdb-tool on the files that ovsdb-tool writes. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readDatabase } from '../../../adapters/ovn/ovsdb.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { lacks } from '../../lacks.ts';
import { inChunks, schema } from '../../northbound/file.ts';
import { seeds } from '../../seeds.ts';
import { type Draw, draw } from '../../simulator/draw.ts';

const columns = {
  NAT: ['logical_ip', 'logical_port', 'external_ids'],
  Logical_Router_Policy: ['priority', 'match', 'nexthops', 'external_ids'],
};
/** Some of these look like the structure of a record. */
const words = ['a', 'b', 'NAT', '"NAT":{', '},"_date":1', 'é\n😀', '\\', 'set'];

const tool = (...args: string[]): string => execFileSync('ovsdb-tool', args, { encoding: 'utf8' });

function call(verb: string, file: string, operations: readonly object[]) {
  const out = tool(verb, file, JSON.stringify([schema.name, ...operations]));
  assert.doesNotMatch(out, /"error"/);
  return JSON.parse(out);
}

function operationOf(random: Draw): object {
  const word = () => random.one(words);
  const ids = ['map', random.some(words).map((key) => [key, word()])];
  const rows = {
    NAT: { logical_ip: word(), logical_port: ['set', random.some([word()])] },
    Logical_Router_Policy: {
      match: word(),
      priority: random.between(1, 3),
      nexthops: ['set', random.some(words)],
    },
    ACL: { match: word() },
  };
  const [table, own] = random.one(Object.entries(rows));
  const row = { ...own, external_ids: ids };
  const where = (relation: string) => [[Object.keys(row)[0], relation, word()]];
  return random.one([
    { op: 'insert', table, row },
    {
      op: 'update',
      table,
      where: where('!='),
      row: Object.fromEntries(random.some(Object.entries(row))),
    },
    {
      op: 'mutate',
      table,
      where: [],
      mutations: [['external_ids', random.one(['insert', 'delete']), ids]],
    },
    { op: 'delete', table, where: where('==') },
  ]);
}

function datumOf(value: string | number | [string, never[]]): Map<string, string> {
  if (!Array.isArray(value)) return new Map([[String(value), '']]);
  return new Map(value[0] === 'map' ? value[1] : value[1].map((member) => [member, '']));
}

/** Returns the number of rows. */
async function assertAgrees(file: string, random: Draw): Promise<number> {
  const chunks = inChunks(readFileSync(file), random.between(30, 5_000));
  const { tables, cutOff } = await readDatabase(chunks, { schema: schema.name, columns });
  assert.equal(cutOff, '', file);
  let count = 0;
  for (const [table, names] of Object.entries(columns)) {
    const [{ rows }] = call('query', file, [{ op: 'select', table, where: [] }]);
    assert.equal(tables.get(table)?.size, rows.length, file);
    for (const row of rows)
      for (const name of names) {
        const datum = tables.get(table)?.get(row._uuid[1])?.columns.get(name);
        assert.deepEqual(datum ?? new Map(), datumOf(row[name]), `${file}: ${name}`);
      }
    count += rows.length;
  }
  return count;
}

describe('the reader of OVSDB files', () => {
  it('agrees with ovsdb-tool on random transactions, also after compaction', async function () {
    if (spawnSync('ovsdb-tool', ['--version']).status !== 0)
      lacks(this, 'ovsdb-tool is not installed');
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'schema'), JSON.stringify(schema));
    let rows = 0;
    for (let seed = 0; seed < seeds(15); seed++) {
      const random = draw(seed);
      const file = join(folder, `seed-${seed}.db`);
      tool('create', file, join(folder, 'schema'));
      for (let round = 0; round < 2; round++) {
        for (let step = 0; step < 12; step++)
          call(
            'transact',
            file,
            [1, 2, 3, 4].map(() => operationOf(random)),
          );
        rows += await assertAgrees(file, random);
        tool('compact', file);
        await assertAgrees(file, random);
      }
    }
    removeFolder(folder);
    assert.ok(rows > 0);
  });
});
