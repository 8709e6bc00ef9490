/** A connection and a consumer cost no traffic while data arrives, and still notice silence. */
import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { mock } from 'node:test';
import { Pulls } from '../../adapters/nats/consumer.ts';
import { destroyWhenSilent, silences } from '../../adapters/nats/socket.ts';

function pass(ms: number, each = () => {}, everyMs = 1_000) {
  for (let passed = 50; passed <= ms; passed += 50) {
    mock.timers.tick(50);
    if (passed % everyMs === 0) each();
  }
}

describe('at rest', () => {
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => mock.timers.reset());

  function socketWith(silence: keyof typeof silences) {
    const socket = new PassThrough().on('error', () => {});
    const seen = { pings: 0 };
    destroyWhenSilent(socket, silences[silence], () => seen.pings++);
    return { socket, seen, answer: () => void socket.emit('data', 'PONG') };
  }

  it('a connection with a lease sends no ping', () => {
    const { socket, seen, answer } = socketWith('withLease');
    pass(60_000, answer);
    assert.deepEqual([seen.pings, socket.destroyed], [0, false]);
  });

  for (const [silence, deadMs] of [
    ['usual', 1_500],
    ['withLease', 1_850],
  ] as const)
    it(`a silent connection ends after ${deadMs} ms: ${silence}`, () => {
      const { socket, seen, answer } = socketWith(silence);
      answer();
      pass(deadMs - 50);
      assert.deepEqual([seen.pings, socket.destroyed], [silences[silence].pings, false]);
      pass(50);
      assert.equal(socket.destroyed, true);
    });

  it('no ping precedes the login', () => {
    const { socket, seen } = socketWith('usual');
    pass(1_500);
    assert.deepEqual([seen.pings, socket.destroyed], [0, true]);
  });

  function consumer(isUrgent: boolean) {
    const seen = { isUrgent, heartbeats: [] as number[], batches: [] as number[], gone: 0 };
    const pulls = new Pulls({
      send: (request) => {
        seen.heartbeats.push(Reflect.get(request, 'idle_heartbeat') / 1e6);
        seen.batches.push(Reflect.get(request, 'batch'));
      },
      isUrgent: () => seen.isUrgent,
      onDoubt: () => {},
      onGone: () => seen.gone++,
    });
    pulls.refill(0);
    return { pulls, seen };
  }

  for (const [isUrgent, heartbeatMs] of [
    [true, 1_000],
    [false, 5_000],
  ] as const)
    it(`a consumer is doubted when a heartbeat of ${heartbeatMs} ms is missing`, () => {
      const { pulls, seen } = consumer(isUrgent);
      pass(30_000, () => pulls.alive(), heartbeatMs);
      pass(heartbeatMs);
      assert.deepEqual([seen.heartbeats, pulls.isDoubted], [[heartbeatMs], false]);
      pass(200);
      assert.deepEqual([pulls.isDoubted, seen.gone], [true, 0]);
      pass(1_800);
      assert.equal(seen.gone, 1);
    });

  it('a reader that is not urgent lets a burst gather, unless it falls far behind', () => {
    const { pulls, seen } = consumer(false);
    const arrive = (pending: number) => {
      pulls.settle(seen.batches.at(-1) ?? 0);
      pulls.refill(0, pending);
      return seen.batches.slice(1);
    };
    assert.deepEqual(arrive(0), [32]);
    assert.deepEqual(arrive(70), [32, 70]);
    assert.deepEqual(arrive(3), [32, 70]);
    pass(500);
    assert.deepEqual(arrive(1_600), [32, 70, 32, 1_000]);
    assert.deepEqual(arrive(600), [32, 70, 32, 1_000, 600]);
    arrive(1);
    pulls.hurry();
    assert.equal(seen.batches.length, 7);
  });

  it('a new leader doubts its consumer at once, and asks for quick heartbeats', () => {
    const { pulls, seen } = consumer(false);
    seen.isUrgent = true;
    pulls.hurry();
    assert.deepEqual([seen.heartbeats, pulls.isDoubted], [[5_000, 1_000], true]);
    pulls.alive();
    assert.equal(pulls.isDoubted, false);
    pass(1_200);
    assert.equal(pulls.isDoubted, true);
  });
});
