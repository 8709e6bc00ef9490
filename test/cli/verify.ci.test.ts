/**
 * What `sluice verify` finds on a log that somebody tampered with, and that it finds nothing else.
 */
import assert from 'node:assert/strict';
import { decode, encode } from '../../adapters/nats/envelope.ts';
import { must } from '../../core/assert.ts';
import type { Cause, ServiceName, StoredEvent } from '../../core/events/event.ts';
import type { Fact } from '../../core/events/fact.ts';
import { topicOf } from '../../core/events/subject.ts';
import { SKIPPED_SEQUENCES } from '../../core/ports.ts';
import { decidingWorld, decisionsIn, say, see, verifyLog, withByte } from '../worlds/verify.ts';
import type { World } from '../worlds/world.ts';
import { egressIP, node, probe, seen, synced, where } from './scene.ts';

const production = { tier: 'production' };
const web = ['203.0.113.100'];
const wanted = where(production);

/** As the publisher would have written it. */
function written(on: string): Fact {
  const annotations = { 'k8s.ovn.org/egressip-mark': '50000' };
  const items = [{ egressIP: '203.0.113.100', node: on }];
  const own = { name: 'prod-web', uid: 'uid-prod-web', createdMs: 0, annotations };
  const spec = { addresses: web, nodeSelector: wanted };
  return { kind: 'EgressIPObserved', egressIP: { ...own, ...spec, items } };
}

/** prod-web is placed on worker-1, moves to worker-2, loses it, and comes back after a restart. */
async function eventful(): Promise<World> {
  const world = decidingWorld();
  const nodes = [node('worker-1', 1, production), node('worker-2', 2, production)];
  await see(world, synced('grpc'), ...nodes.map(seen));
  await see(world, probe('worker-1', true), probe('worker-2', true));
  await see(world, egressIP('prod-web', web, wanted));
  await see(world, probe('worker-1', false));
  await see(world, seen(node('worker-2', 2)));
  await world.restart();
  await see(world, probe('worker-1', true));
  await see(world, written('worker-1'));
  await world.advance(60_000);
  return world;
}

const nth = (world: World, index: number): StoredEvent =>
  must(decisionsIn(world)[index], 'a decision');

describe('sluice verify', () => {
  let world: World;

  beforeEach(async () => {
    world = await eventful();
  });

  afterEach(() => world.end());

  it('explains an unchanged log, even after a restart, and says what it compared', async () => {
    const { code, text } = await verifyLog(world);
    assert.match(text, /^assigner +4 decisions replayed since .* \(assigner 1\), 2 runs$/m);
    assert.match(text, /^cluster +1 EgressIP as the watcher last saw them$/m);
    assert.match(text, /^OK: [1-9]\d* decisions?, \d+ writes?, \d+ EgressIPs? verified\.$/m);
    assert.equal(code, 0);
  });

  it('finds a decision that another process wrote', async () => {
    const { event, summary, positions = [], atMs } = nth(world, 0);
    await say(world, 'assigner', { event, summary, causes: [], positions, atMs: atMs + 1 });
    const { code, text } = await verifyLog(world);
    assert.match(
      text,
      /^assigner 5 .* egressip\/prod-web +unexplained +says "203\.0\.113\.100 pl/m,
    );
    assert.equal(code, 1);
  });

  it('finds a decision that does not say which events the service had read', async () => {
    const { event } = nth(world, 0);
    await say(world, 'assigner', { event, summary: 'trust me', causes: [] });
    const { code, text } = await verifyLog(world);
    assert.match(
      text,
      /^assigner 5 .*says "trust me"; it does not name the events that it is based on$/m,
    );
    assert.equal(code, 1);
  });

  it('continues after a forged decision that a later run of the service adopted', async () => {
    const { event, summary, positions = [] } = nth(world, 1);
    const causes = [{ stream: 'watcher', sequence: 6 } as const];
    await say(world, 'assigner', { event, summary, causes, positions });
    await world.advance(20);
    assert.ok(decisionsIn(world).length > 5, 'the service corrected it');
    const { text } = await verifyLog(world);
    assert.deepEqual(text.match(/(changed|unexplained|missing|gap) /g), ['unexplained ']);
  });

  it('finds a decision in which one letter was changed, and trusts the rest', async () => {
    const changed = withByte(world.events, nth(world, 1), 'worker-2', 'worker-3');
    const { code, text } = await verifyLog(world, changed);
    assert.match(text, /^assigner 2 .* changed +its data differ from what the rules lead to/m);
    assert.equal(
      text.match(/changed|unexplained|missing/g)?.length,
      1,
      `not one finding:\n${text}`,
    );
    assert.equal(code, 1);
  });

  it('finds every single byte of a decision that was changed', async () => {
    const decision = nth(world, 2);
    const { event, summary, causes, atMs, positions = [] } = decision;
    const bytes = encode({ event, summary, causes: [], atMs: 0 });
    let found = 0;
    for (const index of bytes.keys()) {
      const other = Uint8Array.from(bytes);
      other[index] = (other[index] ?? 0) ^ 1;
      const back = decode(other);
      // An unreadable event is a gap; one that names another object is reported as well.
      if (back === undefined || back.atMs !== 0) continue;
      if (!/^[a-z0-9-]+$/.test(topicOf(back.event).name)) continue;
      const { stream, sequence } = decision;
      const one: StoredEvent = { ...back, causes, atMs, positions, stream, sequence };
      if (Buffer.compare(encode(one), encode(decision)) === 0) continue;
      const { code } = await verifyLog(
        world,
        world.events.map((h) => (h === decision ? one : h)),
      );
      assert.equal(code, 1, `byte ${index}`);
      found++;
    }
    assert.ok(found > bytes.length / 2, `${found} of ${bytes.length} can be read`);
  });

  it('finds a decision with a cause that the service had not read', async () => {
    const early = { ...nth(world, 0), causes: [{ stream: 'watcher', sequence: 7 } as const] };
    const { text } = await verifyLog(
      world,
      world.events.map((h) => (h === nth(world, 0) ? early : h)),
    );
    assert.match(text, /unexplained .*; its cause watcher 7 had not been read yet$/m);
  });

  it('finds missing facts and missing decisions', async () => {
    const fact = must(
      world.events.find(({ summary }) => summary === 'ReachabilityObserved'),
      'a probe',
    );
    const { code, text } = await verifyLog(
      world,
      world.events.filter((one) => one !== fact),
    );
    assert.match(text, /gap +1 event of the watcher before it are missing from the log$/m);
    assert.equal(code, 1);
    const less = world.events.filter((one) => one !== nth(world, 1));
    const without = await verifyLog(world, less);
    assert.match(without.text, /^assigner 3 .* gap +1 event of the assigner before it/m);
    assert.equal(without.code, 1);
  });

  it('reports facts that the service had read and that are no longer on the log', async () => {
    const { text } = await verifyLog(
      world,
      world.events.filter((one) => one.summary !== 'EgressIPObserved'),
    );
    assert.match(text, /gap/);
    const last = world.events.filter(
      ({ stream, sequence }) => stream !== 'watcher' || sequence < 8,
    );
    const { code, text: short } = await verifyLog(world, last);
    assert.match(short, /gap +it is based on watcher 8, which is missing from the log$/m);
    assert.equal(code, 1);
  });

  it('skips decisions whose basis is no longer on the log, and counts them', async () => {
    const older = world.events.map(({ stream, sequence, atMs, causes, summary, event }) => ({
      stream,
      sequence,
      atMs,
      causes,
      summary,
      event,
    }));
    const { code, text } = await verifyLog(world, older);
    assert.match(text, /^assigner +0 decisions replayed; 4 older ones cannot be compared$/m);
    assert.equal(code, 0);
  });

  it('starts at a given time, with the last events before it', async () => {
    const sinceMs = nth(world, 2).atMs - 10;
    const { code, text } = await verifyLog(world, world.events, { sinceMs });
    assert.match(text, /^assigner +2 decisions replayed since .* \(assigner 3\)/m);
    assert.equal(code, 0, `it exits with ${code}:\n${text}`);
  });

  it('writes every finding as JSON', async () => {
    await say(world, 'assigner', { event: nth(world, 0).event, summary: 'trust me', causes: [] });
    const { text } = await verifyLog(world, world.events, { output: 'json' });
    const { services, findings } = JSON.parse(text) as Record<string, Record<string, unknown>[]>;
    assert.deepEqual(
      services?.map(({ service, decisions }) => [service, decisions]),
      [
        ['assigner', 4],
        ['bgp', 0],
      ],
    );
    assert.deepEqual(
      findings?.map(({ kind, where: place, object }) => [kind, place, object]),
      [['unexplained', 'assigner 5', 'egressip/prod-web']],
    );
  });
});

/** NATS continues a lost stream after a gap, while the simulated log begins again at 1. */
function renumbered(stored: StoredEvent, lost: ServiceName, base: number): StoredEvent {
  const { causes, positions = [], emptyCycles = [] } = stored;
  const shift = (sequence: number, stream?: ServiceName): number =>
    stream === lost && sequence > 0 ? base + sequence : sequence;
  const shifted = ({ stream, sequence }: Cause): Cause => ({
    stream,
    sequence: shift(sequence, stream),
  });
  return {
    ...stored,
    ...shifted(stored),
    causes: causes.map(shifted),
    positions: positions.map(shifted),
    emptyCycles: emptyCycles.map((cycle) => ({
      ...cycle,
      positions: cycle.positions.map((sequence, at) => shift(sequence, positions[at]?.stream)),
    })),
  };
}

describe('sluice verify after the loss of a stream', () => {
  let world: World;

  afterEach(() => world.end());

  for (const lost of ['assigner', 'watcher'] as const)
    it(`replays the next run without the old events of the ${lost}`, async () => {
      world = await eventful();
      await world.stop();
      const history = world.events;
      const base = world.log.events(lost).length + SKIPPED_SEQUENCES;
      world.log.lose([lost]);
      world.start();
      await world.advance(1_000);
      await see(world, seen(node('worker-2', 2, production)), probe('worker-2', true));
      await see(world, written('worker-1'), synced('grpc'));
      const later = world.events
        .filter((stored) => !history.includes(stored))
        .map((stored) => renumbered(stored, lost, base));
      const { code, text } = await verifyLog(world, [...history, ...later]);
      assert.match(text, /^assigner .* 3 runs$/m);
      assert.equal(code, 0, text);
    });
});
