/** Random runs with crashes at any moment: every decision can be repeated. */
import assert from 'node:assert/strict';
import { seeded } from '../../../dev/every.ts';
import {
  append,
  decidingWorld,
  decisionsIn,
  verifyLog,
  verifyWithout,
} from '../../worlds/verify.ts';
import type { World } from '../../worlds/world.ts';
import { routedFacts } from '../verify-routed.ts';
import { beginning, randomLife } from '../verify-steps.ts';
import { seeds } from '../../seeds.ts';

const SEEDS = seeds(6);
const FIRST = Number(process.env['FIRST'] ?? 1);
const STEPS = 200;

/** Facts come alone or together, in the middle of turns and of crashes; time goes on or jumps. */
async function life(seed: number): Promise<World> {
  const draw = seeded(seed);
  const step = randomLife(draw);
  const world = decidingWorld();
  await append(world, ...beginning(draw));
  for (let steps = 0; steps < STEPS; steps++) {
    const facts = Array.from({ length: draw.one([1, 1, 1, 3, 8]) }, step);
    await append(world, ...facts);
    await world.clock.yieldToEventLoop();
    const roll = draw.next();
    if (roll < 0.08) await world.restart();
    if (roll > 0.2) await world.advance(draw.one([1, 14, 16, 40, 5_000, 70_000, 700_000]));
  }
  await world.advance(20);
  await world.end();
  return world;
}

/** The events of a cluster with BGP routing, each at its time, for a service that crashes. */
async function routedLife(seed: number): Promise<World> {
  const draw = seeded(seed);
  const world = decidingWorld();
  let lastMs = 0;
  for await (const facts of routedFacts(draw, STEPS)) {
    const lateMs = facts.nowMs - lastMs;
    lastMs = facts.nowMs;
    await append(world, ...facts.facts);
    const roll = draw.next();
    if (roll < 0.08) await world.restart(['bgp']);
    await world.advance(roll < 0.2 ? 1 : Math.min(lateMs, 500_000));
  }
  await world.advance(20);
  await world.end();
  return world;
}

describe('sluice verify after random events', () => {
  it('explains every decision of 200 random steps with crashes', async () => {
    let [decisions, restarts] = [0, 0];
    for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
      const world = await life(seed);
      const { text } = await verifyLog(world);
      const [, summary = '', lives = ''] = /^assigner +(\d+) .* (\d+) runs?/m.exec(text) ?? [];
      assert.doesNotMatch(text, /changed|unexplained|missing|gap/, `seed ${seed}:\n${text}`);
      assert.equal(Number(summary), decisionsIn(world).length, `seed ${seed}: all are compared`);
      decisions += Number(summary);
      restarts += Number(lives) - 1;
    }
    console.log(`      ${SEEDS} lives, ${decisions} decisions, ${restarts} restarts`);
    assert.ok(restarts > SEEDS && decisions > 20 * SEEDS, 'the lives are eventful');
  });

  it('starts in the middle of a run where the history is shorter', async () => {
    let [decisions, unsure] = [0, 0];
    for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
      const world = await life(seed);
      const at = Math.floor(seeded(seed).next() * world.events.length);
      const { text } = await verifyWithout(world, at);
      assert.doesNotMatch(text, /changed|unexplained|missing|gap/, `seed ${seed}:\n${text}`);
      decisions += Number(/^assigner +(\d+) decisions? replayed/m.exec(text)?.[1]);
      unsure += text.match(/ unsure /g)?.length ?? 0;
    }
    // What that life remembered beyond the last words on the log shows now and then.
    console.log(`      ${SEEDS} beginnings, ${decisions} decisions, ${unsure} unsure`);
    assert.ok(unsure * 20 < decisions);
  });

  it('explains every decision of bgp, including its delays', async () => {
    let [decisions, restarts] = [0, 0];
    for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
      const world = await routedLife(seed);
      const { text } = await verifyLog(world);
      const [, summary = '', lives = ''] = /^bgp +(\d+) .* (\d+) runs?/m.exec(text) ?? [];
      assert.doesNotMatch(text, /changed|unexplained|missing|gap/, `seed ${seed}:\n${text}`);
      decisions += Number(summary);
      restarts += Number(lives) - 1;
    }
    console.log(`      ${SEEDS} lives, ${decisions} decisions, ${restarts} restarts`);
    assert.ok(restarts > SEEDS && decisions > 20 * SEEDS, 'the lives are eventful');
  });
});
