/** Nodes remember the former EgressIP of a pod, unless it has released the pod. */
import assert from 'node:assert/strict';
import { property } from '../../core/json.ts';
import { CLAIMS, claimsIn, EGRESSIPS, RANGES } from '../../core/kinds.ts';
import { type WayName, wayOf } from '../../core/ways.ts';
import { claimObject } from '../../dev/cluster/claim-objects.ts';
import { NodeQueue } from '../../dev/emulators/built-in/node-queue.ts';
import { failure } from '../../simulation/api-server.ts';
import { addClaim, claimsWorld, egressIPOf, reasonOf } from '../worlds/claims.ts';
import { Pod } from '../worlds/pod.ts';
import { begin, wayWorld } from '../worlds/ways.ts';
import type { World } from '../worlds/world.ts';

const CLAIM = `${claimsIn('shop')}/web`;
const TEAMS = ['shop', 'bank', 'mail'];
const LAG_MS = 500;

describe('the pods of a deleted claim', () => {
  let world: World;
  let pods: Map<string, Pod>;
  let queue: NodeQueue<object>;
  let stop: AbortController;
  afterEach(() => {
    stop.abort();
    return world.end();
  });

  async function followEgressIPs(): Promise<void> {
    for await (const events of world.cluster.watch(EGRESSIPS, stop.signal))
      for (const event of events) {
        if (event.kind === 'Upserted')
          queue.add(event.object.metadata.name, event.object, world.nowMs);
        if (event.kind === 'Deleted') queue.add(event.name, undefined, world.nowMs);
      }
  }

  function sourcesOf(team = 'shop'): readonly string[] {
    for (const { name, object } of queue.take(world.nowMs))
      for (const pod of pods.values()) pod.observe(name, object);
    return pods.get(team)?.sources ?? [];
  }

  function assertLeavesWith(claim: string): void {
    for (const team of pods.keys()) {
      const status = property(world.cluster.get(CLAIMS, `${team}/${claim}`), 'status');
      assert.deepEqual(sourcesOf(team), property(status, 'addresses'), team);
      assert.equal(sourcesOf(team).length, 1);
    }
  }

  async function open(way: WayName = 'ask', teams = ['shop']): Promise<void> {
    world = wayWorld(wayOf(way), {}, claimsWorld);
    world.node('c');
    pods = new Map(teams.map((team) => [team, new Pod(team, ['a', 'b', 'c'])]));
    queue = new NodeQueue(LAG_MS);
    stop = new AbortController();
    void followEgressIPs();
    if (way !== 'ask') world.builtIn.start();
    await begin(world);
    for (const team of teams) addClaim(world, team);
    // The built-in controller probes the nodes of a new selector in its next round.
    await world.advance(7_000);
    assertLeavesWith('web');
  }

  async function replaceAndMoveTwice(): Promise<void> {
    for (const team of pods.keys()) {
      world.delete(`${claimsIn(team)}/web`);
      world.create(claimsIn(team), claimObject(team, 'next', { range: 'dmz' }));
    }
    await moveTwice();
  }

  async function moveTwice(): Promise<void> {
    const hosts = new Set<string>();
    for (let round = 0; round < 3; round++) {
      await world.advance(5_000);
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
    it(`keep their successors' addresses through two moves, in the way ${way}`, async () => {
      await open(way, TEAMS);
      await replaceAndMoveTwice();
    });

  it('get no other address from a successor that waits for a hand-over', async () => {
    await open();
    const [address] = sourcesOf();
    world.patch(`${RANGES}/dmz`, { spec: { handOver: [{ address, claim: 'shop/next' }] } });
    fail('DELETE', 500, 3);
    world.create(claimsIn('shop'), claimObject('shop', 'next', { range: 'dmz' }));
    await world.writesOf(() => world.delete(CLAIM), 20_000);
    assertLeavesWith('next');
    assert.deepEqual(sourcesOf(), [address]);
    assert.deepEqual(property(world.cluster.get(RANGES, 'dmz'), 'status', 'holds') ?? [], []);
  });

  it('get two seconds before the deletion, which delay no other write', async () => {
    await open();
    const from = world.cluster.requests.length;
    world.delete(CLAIM);
    await world.advance(500);
    addClaim(world, 'bank');
    await world.advance(1_000);
    assert.equal(reasonOf(world, 'bank'), 'Assigned');
    assert.notEqual(egressIPOf(world, 'shop'), undefined);
    await world.advance(1_000);
    assert.equal(egressIPOf(world, 'shop'), undefined);
    const methods = world.writesTo(`${EGRESSIPS}/claim.shop.web`, from).map(({ method }) => method);
    assert.deepEqual(methods, ['PATCH', 'DELETE']);
    assert.doesNotMatch(JSON.stringify(world.writesTo('/', from)), /Warning|WriteFailed/);
  });

  it('are released again if the claim returns during the wait, and is deleted again', async () => {
    await open();
    await world.writesOf(() => world.delete(CLAIM), 1_000);
    await world.writesOf(() => addClaim(world, 'shop'), 3_000);
    assertLeavesWith('web');
    await replaceAndMoveTwice();
  });

  it('are released although the publisher restarts during the wait', async () => {
    await open();
    await world.writesOf(() => world.delete(CLAIM), 100);
    await world.stop(['publisher']);
    await begin(world);
    world.create(claimsIn('shop'), claimObject('shop', 'next', { range: 'dmz' }));
    await moveTwice();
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
      await world.writesOf(() => world.delete(CLAIM), 4_000);
      await world.stop(['publisher']);
      assert.deepEqual(sourcesOf(), []);
      world.cluster.fault = () => undefined;
    });

    it('get the address again if the claim is back', async () => {
      addClaim(world, 'shop');
      await world.writesOf(() => begin(world), 4_000);
      assertLeavesWith('web');
    });

    it('lose the EgressIP otherwise', async () => {
      await world.writesOf(() => begin(world), 4_000);
      assert.equal(egressIPOf(world, 'shop'), undefined);
    });
  });
});
