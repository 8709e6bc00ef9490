/** No file crashes or hangs the reader of northbound databases. */
import assert from 'node:assert/strict';
import { readNorthbound } from '../../adapters/ovn/northbound.ts';
import { OvsdbError } from '../../adapters/ovn/records.ts';
import { inChunks, recordOf, schema, transactionOf } from '../northbound/file.ts';
import { joinAddress, nat, reroute, topologyOf } from '../northbound/rows.ts';
import { seeds } from '../seeds.ts';
import { type Draw, draw } from '../simulator/draw.ts';

const owners = [5, 6, 7].map((host) => ({ pod: `shop/p${host}`, address: `10.128.1.${host}` }));
const records = [
  recordOf(schema),
  transactionOf(1, topologyOf(1)),
  ...owners.map((owner, at) =>
    transactionOf(2 + at, [nat(owner, '10.0.9.1'), reroute(owner, joinAddress(1))]),
  ),
];
const oddValues = [null, 1e300, -1, '', "'; reboot", [], ['map', [1]], ['set', {}], { NAT: {} }];

/** The checksums stay right, so that the damage reaches the tables. */
function withOddValues(random: Draw): string {
  const revive = (_key: string, value: unknown) =>
    random.chance(0.01) ? random.one(oddValues) : value;
  return records
    .map((record) => recordOf(JSON.parse(record.split('\n')[1] ?? '', revive)))
    .join('');
}

async function read(text: string, random: Draw) {
  try {
    return await readNorthbound(inChunks(Buffer.from(text), random.between(20, 3_000)));
  } catch (error) {
    assert.ok(error instanceof OvsdbError, String(error));
    return undefined;
  }
}

describe('a northbound database', () => {
  it('counts up to the record that is damaged or cut off', async () => {
    for (let seed = 0; seed < seeds(1_000); seed++) {
      const random = draw(seed);
      const index = random.between(0, records.length - 1);
      const record = records[index] ?? '';
      const at = random.between(1, record.length - 1);
      const rest = record.slice(at + random.between(0, 9)) + records.slice(index + 1).join('');
      const damage = random.one(['', `\0${rest}`, `é${rest}`]);
      const found = await read(
        records.slice(0, index).join('') + record.slice(0, at) + damage,
        random,
      );
      assert.equal(found?.nats.length, index < 2 ? undefined : index - 2, `seed ${seed}`);
      assert.notEqual(found?.cutOff, '', `seed ${seed}`);
    }
  });

  it('gives only valid names and addresses, whatever its values are', async () => {
    let rules = 0;
    for (let seed = 0; seed < seeds(1_000, 20); seed++) {
      const random = draw(seed);
      const { nats = [], reroutes = [] } = (await read(withOddValues(random), random)) ?? {};
      for (const { egressIP, pod, podAddress } of [...nats, ...reroutes])
        assert.match(`${egressIP} ${pod} ${podAddress}`, /^web shop\/p\d [\d.]+$/, `seed ${seed}`);
      rules += nats.length;
    }
    assert.ok(rules > 0);
  });

  it('is unknown at once if a record claims to be huge', async () => {
    const header = Buffer.from(`OVSDB JSON 999999999999 ${'0'.repeat(40)}\n`);
    await assert.rejects(readNorthbound(inChunks(header, 9)), /more than 256 MiB/);
  });
});
