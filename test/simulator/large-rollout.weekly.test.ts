/** A rollout over 100 routers, in virtual time and with the default poll of frr-k8s. */
import assert from 'node:assert/strict';
import { TIMEOUT_MS } from '../seeds.ts';
import { lastPath } from './checkers/last-path.ts';
import { playGlobals } from './globals.ts';
import { FIRST_ROLLOUT_SEED, planOf } from './plan.ts';
import { administratorOf, isCurrent, nextHopsOf } from './rollouts/truth.ts';
import { configOf, statusOf } from './routing/truth.ts';
import { Simulation } from './simulation.ts';

describe('a new hold time for 100 routers outside a cloud', function () {
  this.timeout(TIMEOUT_MS * 1.5);

  it('is in force within 30 minutes, while three quarters of them keep routing', async () => {
    const routers = Array.from({ length: 100 }, (_, index) => `n${index + 21}`);
    const usual = planOf(FIRST_ROLLOUT_SEED + 3);
    const shape = { ...usual.shape, routers, probing: 'grpc', hasLayer3: false } as const;
    playGlobals();
    const state = new Simulation({ ...usual, shape, steps: [] }, [lastPath()], () => {});
    assert.equal(state.external?.frr.pollMs, 120_000);
    state.begin();
    await state.run(300_000);
    const administrator = administratorOf(state);
    administrator.apply({ ...administrator.settings, holdSeconds: 30 });
    const isDone = () =>
      routers.every((node) => isCurrent(state, node)) &&
      statusOf(configOf(state)).phase === 'Ready';
    let seconds = 0;
    for (; !isDone(); seconds += 5) {
      assert.ok(seconds < 30 * 60, JSON.stringify(statusOf(configOf(state))));
      await state.run(5_000);
      assert.ok(nextHopsOf(state).size >= 75, `${nextHopsOf(state).size} routers are left`);
    }
    assert.equal(state.failure, undefined);
    console.log(`      ${seconds} s`);
  });
});
