/** Beside the built-in controller, a node may be silent for as long as the platform allows. */
import assert from 'node:assert/strict';
import { OPERATOR_NETWORKS } from '../../core/kinds.ts';
import { wayOf } from '../../core/ways.ts';
import { readConfig } from '../../runtime/config/config.ts';
import { watcherSettingsOf } from '../../runtime/config/watcher-settings.ts';
import { begin, wayWorld } from '../worlds/ways.ts';
import { assistWorld } from '../worlds/assist.ts';
import { World } from '../worlds/world.ts';

let world: World;

function setPlatformTimeout(reachabilityTotalTimeoutSeconds: number): void {
  const ovnKubernetesConfig = { egressIPConfig: { reachabilityTotalTimeoutSeconds } };
  const spec = { defaultNetwork: { ovnKubernetesConfig } };
  world.cluster.set(OPERATOR_NETWORKS, 'cluster', { spec });
}

async function start(way: 'assist' | 'pools', seconds: number, env: object = {}): Promise<void> {
  const config = readConfig({ SLUICE_TAKE_OVER: way, SLUICE_BGP: 'off', ...env });
  const settings = watcherSettingsOf(config);
  world =
    way === 'assist'
      ? assistWorld({ settings })
      : wayWorld(wayOf(way), {}, (options) => new World({ ...options, settings }));
  world.cluster.setServed(OPERATOR_NETWORKS, true);
  setPlatformTimeout(seconds);
  for (const node of ['a', 'b']) world.node(node);
  world.placed('web', 1, 'a');
  await begin(world);
  await world.advance(15_000);
}

/** Returns whether Sluice has written a label or a status because of that outage of `a`. */
async function actsOn(ms: number, answer: false | 'host' = false): Promise<boolean> {
  const writes = await world.writesOf(async () => {
    world.prober.setReachable('a', answer);
    await world.advance(ms);
    world.prober.setReachable('a', true);
  }, 5_130);
  return writes.length > 0;
}

describe('the timeout of the platform', () => {
  afterEach(() => world.end());

  for (const way of ['assist', 'pools'] as const)
    describe(`in ${way}`, () => {
      it('lets a node pause for that long, and no longer', async () => {
        await start(way, 10);
        for (let ms = 2_000; ms <= 9_000; ms += 280) assert.equal(await actsOn(ms), false, `${ms}`);
        assert.equal(await actsOn(12_100), true);
      });

      it('also counts if it is longer than the grace time', async () => {
        await start(way, 30, { SLUICE_BUILT_IN_PROBES: 'off' });
        assert.equal(await actsOn(29_000), false);
        assert.equal(await actsOn(29_000, 'host'), false);
        assert.equal(await actsOn(32_100, 'host'), true);
      });

      it('counts across a restart of the watcher, and until it is lowered', async () => {
        await start(way, 10);
        await world.restart(['watcher']);
        assert.equal(await actsOn(8_000), false);
        setPlatformTimeout(1);
        assert.equal(await actsOn(2_100), true);
      });

      it("gives way to Sluice's own timeout", async () => {
        await start(way, 10, { SLUICE_PROBE_TIMEOUT: '1' });
        assert.equal(await actsOn(2_100), true);
      });
    });
});
