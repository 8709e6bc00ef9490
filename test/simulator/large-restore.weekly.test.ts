/** The largest range is restored into a new cluster. */
import assert from 'node:assert/strict';
import { listOf, property } from '../../core/json.ts';
import { CLAIMS, claimsIn, NAMESPACES, RANGES } from '../../core/kinds.ts';
import { backupOf } from '../../dev/cluster/backup.ts';
import { rangeObject } from '../../dev/cluster/claim-objects.ts';
import { addClaim, endAllHeld, reasonOf } from '../worlds/claims.ts';
import { labelled, World } from '../worlds/world.ts';
import { TIMEOUT_MS } from '../seeds.ts';
import { addressesOf, namespaceOf } from './tenants.ts';

const groups = [
  { name: 'four', addresses: ['10.0.64.0/18'] },
  { name: 'six', addresses: ['2001:db8:aaaa:bbbb:cccc:dddd::/96'] },
];

function newCluster(startMs: number): World {
  const world = new World({ settings: { claims: true, probing: 'off' }, startMs });
  for (const name of ['a', 'b'])
    world.node(name, { labels: labelled, ipv6: `2001:db8:aaaa:bbbb::${name}/64` });
  world.start();
  return world;
}

const stateOf = ({ cluster }: World) => ({
  addresses: cluster.list(CLAIMS).flatMap(addressesOf),
  holds: listOf(property(cluster.get(RANGES, 'dmz'), 'status', 'holds')).map((hold) => [
    property(hold, 'address'),
    property(hold, 'since'),
  ]),
});

describe('a restore of 10,000 claims and 2,000 holds', function () {
  this.timeout(TIMEOUT_MS * 2);
  let world: World;
  after(() => world.end());

  async function settle(): Promise<void> {
    while ((await world.writesOf(() => undefined, 20_000)).length > 0);
  }

  it('keeps each address, also if the log is lost before the claims return', async () => {
    world = newCluster(1.8e12);
    world.create(RANGES, rangeObject('dmz', [], { groups }));
    const names = Array.from({ length: 11_000 }, (_, at) => String(at).padEnd(63, 'n'));
    for (const name of names) addClaim(world, name);
    await settle();
    for (const name of names.filter((_, at) => at % 11 === 0))
      world.delete(`${claimsIn(name)}/web`);
    await settle();
    const before = stateOf(world);
    assert.deepEqual([before.addresses.length, before.holds.length], [20_000, 2_000]);
    const [range = {}] = world.cluster.list(RANGES).map(backupOf);
    const claims = world.cluster.list(CLAIMS).map(backupOf);
    const uids = new Map(
      world.cluster.list(NAMESPACES).map(({ metadata }) => [metadata.name, metadata.uid]),
    );
    assert.ok(JSON.stringify(property(range, 'metadata', 'annotations')).length < 256 * 1_024);
    await world.end();

    world = newCluster(world.nowMs);
    for (const name of names) world.namespace(name);
    assert.ok(
      world.cluster
        .list(NAMESPACES)
        .every(({ metadata }) => uids.get(metadata.name) !== metadata.uid),
    );
    addClaim(world, 'thief', { addresses: [before.holds.at(-1)?.[0]] });
    world.create(RANGES, range);
    await settle();
    world.log.lose();
    for (const claim of claims) world.create(claimsIn(namespaceOf(claim)), claim);
    await settle();
    endAllHeld(world);
    await settle();
    assert.deepEqual(stateOf(world), before);
    addClaim(world, 'next');
    await settle();
    assert.deepEqual(
      [reasonOf(world, 'thief'), reasonOf(world, 'next')],
      ['AddressUnavailable', 'Assigned'],
    );
  });
});
