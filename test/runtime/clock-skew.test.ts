/** A service gives events from the future the time that `sluice verify` gives them later. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { datedBy, MAX_SKEW_MS } from '../../core/clock-skew.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import type { Log } from '../../core/ports.ts';
import type { Service } from '../../core/service.ts';
import { runService } from '../../runtime/service-run.ts';
import { initialStats } from '../../runtime/stats.ts';
import { SimulatedClock, START_MS } from '../../simulation/clock.ts';
import { gone } from '../adapters/nats-words.ts';
import { egressIP, node, seen as nodeSeen, synced, where } from '../cli/scene.ts';
import { decidingWorld, decisionsIn, say, see } from '../worlds/verify.ts';

/** The first cycle begins a second after the events were read. */
async function firstCycleAfter(events: readonly StoredEvent[]) {
  const clock = new SimulatedClock();
  const over = new AbortController();
  const seen = { applied: [] as StoredEvent[], cycleMs: 0 };
  const stats = initialStats();
  let assuredEarly: unknown;
  const service: Service<typeof seen, never, never> = {
    name: 'assigner',
    subscribes: ['watcher'],
    replayable: true,
    initialState: () => seen,
    apply: (state, stored) => void state.applied.push(stored),
    observe: () => {},
    advanceTime: (state, nowMs) => void (state.cycleMs = nowMs),
    decide: () => {
      over.abort();
      return { events: [], actions: [], more: false, wakeAtMs: Infinity };
    },
    notReadyReason: () => '',
    assures: () => ({ hasHeadroom: true }),
  };
  const log: Log = {
    async *subscribe(_, signal) {
      yield { stream: 'watcher', events, pending: 0 };
      if (!signal.aborted) await once(signal, 'abort');
    },
    append: () => assert.fail('nothing was decided'),
  };
  const onCaughtUp = async () => {
    assuredEarly = stats.assures();
    clock.moveTo(START_MS + 1_000);
  };
  await runService(service, { log, clock, onCaughtUp }, stats, over.signal);
  return { ...seen, assuredEarly, assured: stats.assures() };
}

describe('an event from a clock that is ahead', () => {
  for (const aheadMs of [MAX_SKEW_MS + 500, 2 * MAX_SKEW_MS])
    it(`by ${aheadMs} ms is dated by its cycle, and keeps its place`, async () => {
      const events = [0, aheadMs, 0].map((ms, index) => ({
        ...gone('a'),
        stream: 'watcher' as const,
        sequence: index + 1,
        atMs: START_MS + ms,
      }));
      const { applied, cycleMs } = await firstCycleAfter(events);
      const replayed = events.map((stored) => datedBy(stored, cycleMs));
      assert.deepEqual(applied, replayed);
    });

  it('has its cycle recorded for a replay, even if that decides nothing', async () => {
    const world = decidingWorld();
    try {
      await see(world, synced('off'), nodeSeen(node('worker-1', 1)));
      await world.advance(1_000);
      const readMs = world.nowMs;
      const event = { kind: 'KindObserved', plural: 'networks', served: false } as const;
      const atMs = readMs + 2 * MAX_SKEW_MS;
      await say(world, 'watcher', { event, causes: [], summary: '', atMs });
      await world.advance(1_000);
      await see(world, egressIP('web', ['203.0.113.100'], where({})));
      assert.equal(decisionsIn(world).at(-1)?.emptyCycles?.at(-1)?.atMs, readMs);
    } finally {
      await world.end();
    }
  });

  it('holds back each assurance until it is applied', async () => {
    const atMs = START_MS + 2 * MAX_SKEW_MS;
    const run = await firstCycleAfter([{ ...gone('a'), stream: 'watcher', sequence: 1, atMs }]);
    assert.deepEqual([run.assuredEarly, run.assured], [undefined, { hasHeadroom: true }]);
  });
});
