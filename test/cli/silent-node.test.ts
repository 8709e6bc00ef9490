/** What people see of a dead node while the API server does not serve Sluice. */
import assert from 'node:assert/strict';
import { answer } from '../services/publisher/harness.ts';
import { Site } from './incident-world.ts';

let site: Site;

/** Returns the function that ends the throttling. */
function throttle(): () => void {
  const { cluster } = site.world;
  const { fault } = cluster;
  cluster.fault = () => answer(429);
  return () => void (cluster.fault = fault);
}

describe('a dead node beside an API server that answers 429', () => {
  afterEach(() => site.world.end());

  for (const way of ['assist', 'pools', 'a takeover'] as const) {
    for (const lateMs of [0, 250, 500, 750])
      it(`is a problem in ${way}, and its incident has the whole time (${lateMs} ms)`, async () => {
        const { world } = await (site = new Site(way, 2)).start('worker-1');
        await world.advance(lateMs);
        const end = throttle();
        const diedMs = world.nowMs;
        world.prober.setReachable('worker-4', false);
        await world.advance(2_100);
        const { code, text } = await site.status();
        assert.equal(site.on('worker-4'), 2);
        assert.match(text, /worker-4 is silent, and its failover waits .* affects 2 addresses/);
        assert.doesNotMatch(text, /all on their nodes|N\+1 ok/);
        assert.equal(code, 1);
        assert.match(await site.about('why', 'web-1'), /worker-4 is silent/);
        await world.advance(1_900);
        end();
        const movedMs = await site.until(() => site.on('worker-1') === 2);
        assert.ok(movedMs <= diedMs + 7_100, `moved after ${movedMs - diedMs} ms`);
        const [incident] = await site.incidents();
        assert.ok(Date.parse(incident?.start ?? '') <= diedMs + 2_100, incident?.start);
        assert.ok(Date.parse(incident?.end ?? '') >= movedMs - 50, incident?.end);
        assert.doesNotMatch((await site.status()).text, /is silent/);
      });

    it(`is no problem in ${way} if it has no address, or answers again`, async () => {
      const { world } = await (site = new Site(way, 2)).start('worker-1', 'worker-2');
      throttle();
      world.prober.setReachable('worker-1', false);
      await world.advance(3_000);
      const spare = await site.status();
      assert.match(spare.text, /worker-1 is silent/);
      assert.equal(spare.code, 0);
      world.prober.setReachable('worker-1', true);
      world.prober.setReachable('worker-4', false);
      await world.advance(2_100);
      assert.equal((await site.status()).code, 1);
      world.prober.setReachable('worker-4', 'host');
      await world.advance(2_100);
      assert.equal((await site.status()).code, 0);
    });
  }

  it('is a problem after the grace time if it is the only egress node', async () => {
    const { world } = await (site = new Site('a takeover', 2)).start();
    throttle();
    world.prober.setReachable('worker-4', false);
    await world.advance(2_100);
    assert.match((await site.status()).text, /worker-4 did not answer its last probe/);
    await world.advance(10_000);
    assert.equal((await site.status()).code, 1);
  });

  it('is no problem while a cloud lets it pause', async () => {
    const { world } = await (site = new Site('a takeover on a cloud', 2)).start('worker-1');
    throttle();
    world.prober.setReachable('worker-4', false);
    await world.advance(3_000);
    assert.equal((await site.status()).code, 0);
    await world.advance(4_000);
    assert.equal((await site.status()).code, 1);
  });
});
