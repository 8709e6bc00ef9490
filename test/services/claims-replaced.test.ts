/** Nodes remember the former EgressIP of a pod, unless it has released the pod. */
import assert from 'node:assert/strict';
import { property } from '../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, RANGES } from '../../core/kinds.ts';
import { type WayName, wayOf } from '../../core/ways.ts';
import { claimObject } from '../../dev/cluster/claim-objects.ts';
import { failure } from '../../simulation/api-server.ts';
import { addClaim, claimsWorld, egressIPOf } from '../worlds/claims.ts';
import { Pod } from '../worlds/pod.ts';
import { begin, wayWorld } from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';

const CLAIM = `${claimsIn('shop')}/web`;

describe('the pods of a deleted claim', () => {
  let world: World;
  let pod: Pod;
  let stop: AbortController;
  afterEach(() => {
    stop.abort();
    return world.end();
  });

  async function followEgressIPs(): Promise<void> {
    for await (const events of world.cluster.watch(EGRESSIPS, stop.signal))
      for (const event of events) {
        if (event.kind === 'Upserted') pod.observe(event.object.metadata.name, event.object);
        if (event.kind === 'Deleted') pod.observe(event.name, undefined);
      }
  }

  function assertLeavesWith(claim: string): void {
    const addresses = property(world.cluster.get(CLAIMS, `shop/${claim}`), 'status', 'addresses');
    assert.deepEqual(pod.sources, addresses);
    assert.equal(pod.sources.length, 1);
  }

  async function open(way: WayName = 'ask'): Promise<void> {
    world = wayWorld(wayOf(way), {}, claimsWorld);
    world.node('c');
    pod = new Pod('shop', ['a', 'b', 'c']);
    stop = new AbortController();
    void followEgressIPs();
    if (way !== 'ask') world.builtIn.start();
    await begin(world);
    addClaim(world, 'shop');
    await world.advance(1_000);
    assertLeavesWith('web');
  }

  async function replaceAndMoveTwice(): Promise<void> {
    world.delete(CLAIM);
    world.create(claimsIn('shop'), claimObject('shop', 'next', { range: 'dmz' }));
    const hosts = new Set<string>();
    for (let round = 0; round < 3; round++) {
      await world.advance(3_000);
      assertLeavesWith('next');
      const host = world.nodesOf('claim.shop.next');
      hosts.add(host);
      world.label(host, false);
    }
    assert.equal(hosts.size, 3);
  }

  function fail(method: string, status: number, times = Infinity): void {
    let left = times;
    world.cluster.fault = (request) => {
      const isMeant = request.method === method && request.path.includes('/claim.shop.web');
      return isMeant && left-- > 0 ? failure(status, 'no') : undefined;
    };
  }

  for (const way of ['assist', 'pools', 'ask'] as const)
    it(`keep the address of its successor through two moves, in the way ${way}`, async () => {
      await open(way);
      await replaceAndMoveTwice();
    });

  it('get no other address from a successor that waits for a hand-over', async () => {
    await open();
    const [address] = pod.sources;
    world.patch(`${RANGES}/dmz`, { spec: { handOver: [{ address, claim: 'shop/next' }] } });
    fail('DELETE', 500, 3);
    world.create(claimsIn('shop'), claimObject('shop', 'next', { range: 'dmz' }));
    await world.writesOf(() => world.delete(CLAIM), 20_000);
    assertLeavesWith('next');
    assert.deepEqual(pod.sources, [address]);
    assert.deepEqual(property(world.cluster.get(RANGES, 'dmz'), 'status', 'holds') ?? [], []);
  });

  it('are released although the API server is busy at first', async () => {
    await open();
    fail('PATCH', 429, 1);
    await replaceAndMoveTwice();
  });

  for (const status of [403, 500])
    it(`do not hold up the deletion if each patch is answered with ${status}`, async () => {
      await open();
      fail('PATCH', status);
      await world.writesOf(() => world.delete(CLAIM), 5_000);
      assert.equal(egressIPOf(world, 'shop'), undefined);
    });

  describe('after a crash between the release and the deletion', () => {
    beforeEach(async () => {
      await open();
      fail('DELETE', 500);
      await world.writesOf(() => world.delete(CLAIM), 2_000);
      await world.stop(['publisher']);
      assert.deepEqual(pod.sources, []);
      world.cluster.fault = () => undefined;
    });

    it('get the address again if the claim is back', async () => {
      addClaim(world, 'shop');
      await world.writesOf(() => begin(world), 2_000);
      assertLeavesWith('web');
    });

    it('lose the EgressIP otherwise', async () => {
      await world.writesOf(() => begin(world), 2_000);
      assert.equal(egressIPOf(world, 'shop'), undefined);
    });
  });
});
