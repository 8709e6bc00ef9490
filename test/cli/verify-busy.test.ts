/** `sluice verify --since` on a log that grows while it is read, or whose history is behind. */
import assert from 'node:assert/strict';
import type { Readable } from '../../cli/shared/read.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { decidingWorld, see, verified } from '../worlds/verify.ts';
import type { World } from '../worlds/world.ts';
import { egressIP, node, probe, seen, synced, where } from './scene.ts';
import { logOf } from './stage.ts';

const labels: Readonly<Record<string, string>> = { tier: 'production' };

describe('sluice verify on a busy cluster', () => {
  let world: World;
  /** The events before the restart, which is also where the question begins. */
  let early: readonly StoredEvent[];
  let restartMs: number;

  before(async () => {
    world = decidingWorld();
    await world.advance(20);
    await see(world, synced('grpc'), seen(node('a', 1, labels)), seen(node('b', 2, labels)));
    await see(world, probe('a', true), probe('b', true));
    await see(world, egressIP('web', ['203.0.113.100'], where(labels)));
    early = [...world.events];
    restartMs = world.nowMs;
    await world.restart();
    await world.advance(20);
    await see(world, probe('a', false));
  });
  after(() => world.end());

  async function assertClean(read: Readable['read'], sinceMs: number = restartMs): Promise<void> {
    const { code, text } = await verified({ read }, world.nowMs, { sinceMs });
    assert.equal(code, 0, text);
    assert.doesNotMatch(text, /unsure/);
  }

  it('finds nothing if a node fails between the reads of any two streams', async () => {
    for (let earlyReads = 0; earlyReads < 15; earlyReads++) {
      let reads: number = 0;
      await assertClean(async function* (options, signal) {
        for (const stream of options.streams) {
          const log = logOf(reads++ < earlyReads ? early : world.events);
          yield* log.read({ ...options, streams: [stream] }, signal);
        }
      });
    }
  });

  it('finds nothing from any moment, also between a start and the first decision', async () => {
    for (const { atMs } of world.events) await assertClean(logOf(world.events).read, atMs);
  });

  it('finds nothing if the history has no event of that time yet', () =>
    assertClean((options, signal) =>
      logOf(options.streams.includes('history') ? early : world.events).read(options, signal),
    ));

  it('finds nothing if the history is still copying earlier events', () =>
    assertClean((options, signal) => {
      if (!options.streams.includes('history')) return logOf(world.events).read(options, signal);
      // NATS selects by the time of the copy.
      return logOf(early.slice(0, 2)).read({ ...options, sinceMs: 0 }, signal);
    }));
});
