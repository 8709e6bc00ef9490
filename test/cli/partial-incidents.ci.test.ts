/** An answer that lacks events still lists each incident, or says that it is partial. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MAX_EVENTS_PER_SUBJECT } from '../../adapters/nats/stream-limits.ts';
import { incidentsFrom } from '../../cli/history/archive/read.ts';
import type { Answering } from '../../cli/shared/components.ts';
import type { IncidentRecord } from '../../cli/shared/incidents/text.ts';
import { recordOf } from '../../cli/tail/record.ts';
import { incidentsUntil } from '../../cli/ui/incidents.ts';
import { Live } from '../../cli/ui/live.ts';
import { why } from '../../cli/why/why.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { subjectOf } from '../../core/events/subject.ts';
import { EGRESSIPS, NODES } from '../../core/kinds.ts';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { playRelease, select } from '../worlds/assist.ts';
import { Site, type WayName } from './incident-world.ts';
import { logOf, screenAt } from './stage.ts';

const MINUTE = 60_000;
const settings = { excluded: undefined };

let site: Site;
let history: StoredEvent[];

async function begin(way: WayName) {
  site = new Site(way, 3);
  history = [];
  const { log } = site.world;
  const { onStored } = log;
  log.onStored = (stored) => {
    history.push(stored);
    onStored(stored);
  };
  await site.start('worker-1');
  await site.world.advance(10 * MINUTE);
  return site.world;
}

/** The history has all events, and the other streams only the last ones of each subject. */
function limitedLog(): Answering {
  const bySubject = Map.groupBy(history, (one) => subjectOf('sluice', one.stream, one.event));
  const kept = new Set(
    [...bySubject.values()].flatMap((own) => own.slice(-MAX_EVENTS_PER_SUBJECT)),
  );
  const [all, streams] = [logOf(history), logOf(history.filter((one) => kept.has(one)))];
  const read: Answering['read'] = (options, signal) =>
    (options.streams.includes('history') ? all : streams).read(options, signal);
  return { ...streams, read };
}

async function failFor(node: string, ms: number) {
  site.setReady(node, false);
  await site.world.advance(ms);
  site.setReady(node, true);
  await site.world.advance(MINUTE);
}

/** On a cloud, each move has two statuses. So these fill their subject, and the nodes do not. */
async function drainOften() {
  const { world } = site;
  for (let round = 0; round < MAX_EVENTS_PER_SUBJECT / 2 + 2; round++) {
    const node = world.nodesOf('web-1');
    world.drain(node);
    await world.advance(MINUTE);
    world.drain(node, false);
    await world.advance(MINUTE);
  }
}

describe('the incidents of why', () => {
  afterEach(() => site.world.end());

  async function whyNode(output: 'text' | 'json') {
    const screen = screenAt(site.world.nowMs);
    const ask = { output, settings, target: 'node/worker-4', address: undefined, all: false };
    await why(limitedLog(), ask, screen);
    return screen.text();
  }

  const partial =
    /^Incidents may be missing: not all events before \S+ were read\. See: sluice history$/m;

  it('say nothing more if they are complete', async () => {
    await begin('a takeover');
    await failFor('worker-4', MINUTE);
    const { incidents, incidentsUnknown } = JSON.parse(await whyNode('json'));
    assert.deepEqual([incidents.length, incidentsUnknown], [1, undefined]);
  });

  it('say that a stream has dropped statuses, also of a deleted node', async () => {
    const world = await begin('a takeover on a cloud');
    await failFor('worker-4', MINUTE);
    await drainOften();
    assert.match(await whyNode('text'), partial);
    assert.match(JSON.parse(await whyNode('json')).incidentsUnknown, /^not all events before/);
    world.delete(`${NODES}/worker-4`);
    await world.advance(MINUTE);
    assert.match(await whyNode('text'), partial);
  });

  it('say that the day has more statuses than it reads', async () => {
    const world = await begin('a takeover');
    await failFor('worker-4', MINUTE);
    const names = Array.from({ length: 100 }, (_, index) => `many-${index}`);
    for (const [index, name] of names.entries()) world.egressIP(name, [`10.0.2.${index + 1}`]);
    for (let round = 0; round < 42; round++) {
      const spec = { podSelector: { matchLabels: { round: `${round}` } } };
      for (const name of names) world.patch(`${EGRESSIPS}/${name}`, { spec });
      await world.advance(MINUTE);
    }
    assert.match(await whyNode('text'), partial);
  });

  it('say when no watcher was recording', async () => {
    const world = await begin('a takeover');
    await world.stop();
    await world.advance(5 * MINUTE);
    world.start();
    await world.advance(MINUTE);
    assert.match(
      await whyNode('text'),
      /^Incidents may be missing: what happened .* no watcher was recording/m,
    );
  });
});

describe('the incidents of the map', () => {
  afterEach(() => site.world.end());

  async function mapSince(sinceMs: number) {
    const { nowMs } = site.world;
    const live = new Live(limitedLog(), { settings, pastMs: nowMs - sinceMs }, screenAt(nowMs));
    await live.load();
    return live;
  }

  it('count as complete only after a move whose earlier status is gone', async () => {
    const world = await begin('a takeover on a cloud');
    const sinceMs = world.nowMs;
    await world.advance(MINUTE);
    const failedMs = world.nowMs;
    await failFor('worker-4', MINUTE);
    assert.equal(incidentsUntil(await mapSince(sinceMs), Infinity).incidentsSinceMs, sinceMs);
    const drainedMs = world.nowMs;
    await drainOften();
    const live = await mapSince(sinceMs);
    for (const toMs of [drainedMs, Infinity]) {
      const { incidentsSinceMs = 0 } = incidentsUntil(live, toMs);
      assert.ok(failedMs < incidentsSinceMs && incidentsSinceMs < drainedMs);
    }
  });

  it('count as complete only after a failure whose earlier report is gone', async () => {
    const world = await begin('a takeover');
    const sinceMs = world.nowMs;
    await world.advance(MINUTE);
    const failedMs = world.nowMs;
    for (let flap = 0; flap < MAX_EVENTS_PER_SUBJECT / 2; flap++) await failFor('worker-1', MINUTE);
    const { incidentsSinceMs = 0 } = incidentsUntil(await mapSince(sinceMs), Infinity);
    assert.ok(incidentsSinceMs > failedMs);
  });
});

describe('the incidents in the output of tail', () => {
  afterEach(() => site.world.end());

  async function reportSince(sinceMs: number) {
    const screen = screenAt(site.world.nowMs, { err: () => {} });
    const later = { streams: ['history'], from: 'all', sinceMs, follow: false } as const;
    const lines: string[] = [];
    for await (const read of limitedLog().read(later, screen.signal))
      lines.push(`${JSON.stringify(recordOf(read))}\n`);
    const folder = temporaryFolder();
    try {
      writeFileSync(join(folder, 'log.jsonl'), lines.join(''));
      await incidentsFrom([folder], { sinceMs: undefined, output: 'json', settings }, screen);
    } finally {
      removeFolder(folder);
    }
    return JSON.parse(screen.text());
  }

  /** Returns `NAME FROM STATE` for each address that was hit. */
  async function hitsSince(sinceMs: number) {
    const incidents: IncidentRecord[] = (await reportSince(sinceMs)).incidents;
    const hits = incidents.flatMap(({ addresses }) => addresses);
    return hits.map(({ egressIP, from, state }) => `${egressIP} ${from} ${state}`);
  }

  const each = (state: string) => site.names.map((name) => `${name} worker-4 ${state}`);

  const troubles = {
    death: () => site.world.prober.setReachable('worker-4', false),
    drain: () => site.world.drain('worker-4'),
  };

  for (const [name, cause] of Object.entries(troubles)) {
    it(`have the addresses that wait for the publisher after a ${name}`, async () => {
      const world = await begin('a takeover');
      const sinceMs = world.nowMs;
      await world.stop(['publisher']);
      cause();
      await world.advance(3 * MINUTE);
      assert.equal(site.on('worker-4'), 3);
      assert.deepEqual(await hitsSince(sinceMs), each('Waiting'));
    });

    it(`have a move after a ${name} that only a later decision names`, async () => {
      const world = await begin('assist');
      await playRelease(world, '1.4');
      select(world, 'web-1', 'typo', false);
      await world.advance(10 * MINUTE);
      const sinceMs = world.nowMs;
      cause();
      await world.advance(3 * MINUTE);
      assert.equal(site.on('worker-1'), 3);
      assert.deepEqual(await hitsSince(sinceMs), each('Moved'));
    });
  }

  it('say that the decision for which an address waits may be only advice', async () => {
    const world = await begin('bgp-only');
    const sinceMs = world.nowMs;
    world.drain('worker-4');
    await world.advance(MINUTE);
    assert.match((await reportSince(sinceMs)).unknown.join(), /decisions are only advice/);
  });

  it('invent no loss from a move that was under way at the first line', async () => {
    const world = await begin('a takeover on a cloud');
    world.drain('worker-4');
    await site.until(() => site.on('') === 3);
    const lastStatus = history.findLast(({ event }) => event.kind === 'EgressIPObserved');
    const sinceMs = lastStatus!.atMs;
    history = history.filter(({ stream }) => stream !== 'assigner');
    await world.advance(MINUTE);
    world.drain('worker-4', false);
    await world.advance(10 * MINUTE);
    world.drain('worker-1');
    await world.advance(MINUTE);
    const moves = site.names.map((name) => `${name} worker-1 Moved`);
    assert.deepEqual(await hitsSince(sinceMs), moves);
  });
});
