/** `sluice history`: the life of an object and what led to each event; how it was at some time. */
import assert from 'node:assert/strict';
import type { HistoryAsk } from '../../cli/history/at.ts';
import { history } from '../../cli/history/history.ts';
import { targetOf } from '../../cli/history/target.ts';
import type { StoredEvent } from '../../core/events/event.ts';
import { egressIP, node, probe, Scene, seen, START_MS, synced, where } from './scene.ts';
import { logOf, screenAt } from './stage.ts';

const production = { tier: 'production' };

/**
 * prod-web is placed at 10:14:00, moves a minute later, and again the day after; `writes` = the
 * cluster's status follows.
 */
function eventful(writes = false): Scene {
  const scene = new Scene();
  const publish = (): Scene => (writes ? scene.publish() : scene);
  scene.see(
    synced('grpc'),
    seen(node('worker-1', 1, production)),
    probe('worker-1', true),
    seen(node('worker-2', 2, production)),
    probe('worker-2', true),
    egressIP('prod-web', ['203.0.113.100'], where(production)),
  );
  publish().wait(60_000).see(probe('worker-1', false));
  publish();
  scene.wait(24 * 3_600_000).see(probe('worker-1', true), probe('worker-2', false));
  return scene;
}

async function historyOf(scene: Scene, operand: string, more: Partial<HistoryAsk> = {}) {
  const settings = { excluded: undefined };
  const given = { target: targetOf(operand), sinceMs: undefined, atMs: undefined, settings };
  const ask = { ...given, output: 'text', ...more } as const;
  const screen = screenAt(scene.nowMs);
  const code = await history(logOf(scene.events), ask, screen);
  return { code, text: screen.text() };
}

describe('sluice history', () => {
  const scene = eventful();

  it('shows the events of an object by day, each with its causes', async () => {
    const { code, text } = await historyOf(scene, 'egressip/prod-web');
    const lines = text.trimEnd().split('\n');
    assert.deepEqual(lines.slice(0, 3), [
      '2026-11-30',
      '10:14:00.000  watcher    egressip/prod-web         seen',
      '10:14:00.004  assigner   egressip/prod-web         203.0.113.100 placed on worker-1',
    ]);
    assert.match(
      lines[3] ?? '',
      /^ {4}← watcher 6 {8}10:14:00\.000 {2}egressip\/prod-web {2}seen$/,
    );
    assert.equal(lines.filter((line) => line === '2026-12-01').length, 1);
    const cause =
      / ← watcher 7 +10:15:00\.004 {2}probe\/worker-1 {2}port 9107 silent for 3 probes$/m;
    assert.match(text, cause);
    assert.equal(code, 0);
  });

  it('also shows the probes of a node, and the addresses that left it', async () => {
    const { text } = await historyOf(scene, 'node/worker-1');
    const lines = text.split('\n').filter((line) => /^\d\d:/.test(line));
    assert.deepEqual(
      lines.map((line) => line.split(/ {2,}/)[2]),
      ['node/worker-1', 'probe/worker-1', 'probe/worker-1', 'egressip/prod-web', 'probe/worker-1'],
    );
  });

  it('starts at a given time', async () => {
    const { text } = await historyOf(scene, 'prod-web', { sinceMs: START_MS + 3_600_000 });
    assert.match(text, /^2026-12-01\n10:15:00\.012 {2}assigner .* moves worker-2 → worker-1/);
  });

  it('marks a cause that is no longer on the log', async () => {
    const lost = new Scene();
    lost.events.push(...scene.events.filter(({ sequence }) => sequence !== 7));
    const { text } = await historyOf(lost, 'egressip/prod-web');
    assert.match(text, /← watcher 7 +no longer on the log$/m);
  });

  it('writes one JSON object per line, each cause with its sentence', async () => {
    const { text } = await historyOf(scene, 'egressip/prod-web', { output: 'json' });
    const records = text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as StoredEvent);
    assert.equal(records.length, 4);
    assert.deepEqual(records[2]?.causes, [
      {
        stream: 'watcher',
        sequence: 7,
        time: '2026-11-30T10:15:00.004Z',
        object: 'probe/worker-1',
        summary: 'port 9107 silent for 3 probes',
      },
    ]);
  });

  it('shows the state at a past time, and explains it', async () => {
    const written = eventful(true);
    const atMs = START_MS + 30_000;
    const { code, text } = await historyOf(written, 'egressip/prod-web', { atMs });
    assert.match(text, /^egressip\/prod-web at 2026-11-30T10:14:30\.000Z, from its latest events/);
    assert.match(text, /^10:14:00 +assigner 1 +egressip\/prod-web +.* placed on worker-1$/m);
    assert.match(
      text,
      /^203\.0\.113\.100 of prod-web is on worker-1 since 10:14:00 \(29s\)\. Of the 2 nodes /m,
    );
    assert.doesNotMatch(text, /silent|worker-1 → worker-2|12-01/);
    assert.equal(code, 0);
    const later = await historyOf(written, 'egressip/prod-web', { atMs: START_MS + 3_600_000 });
    assert.match(later.text, /^203\.0\.113\.100 of prod-web is on worker-2 since 10:15:00 /m);
    assert.match(later.text, /^worker-1 +yes +yes +no \(58m\) +.* unreachable/m);
  });

  it('shows which addresses a node had', async () => {
    const { text } = await historyOf(scene, 'node/worker-2', { atMs: START_MS + 3_600_000 });
    assert.match(text, /^It hosted 203\.0\.113\.100 of prod-web\.$/m);
  });

  it('also writes JSON for a past time', async () => {
    const { text } = await historyOf(scene, 'prod-web', {
      atMs: START_MS + 30_000,
      output: 'json',
    });
    const { object, at, events, why } = JSON.parse(text) as Record<string, unknown>;
    assert.deepEqual([object, at], ['egressip/prod-web', '2026-11-30T10:14:30.000Z']);
    assert.equal((events as unknown[]).length, 2);
    assert.equal((why as { node: string }[])[0]?.node, 'worker-1');
  });

  it('fails for an object without events, and suggests a similar name', async () => {
    await assert.rejects(historyOf(scene, 'egressip/prod-wbe'), {
      exitCode: 1,
      message: 'the log has no event about egressip/prod-wbe. Did you mean "prod-web"?',
    });
    await assert.rejects(historyOf(scene, 'prod-web', { atMs: START_MS - 1 }), { exitCode: 1 });
    assert.throws(() => targetOf('nod/worker-1'), {
      exitCode: 64,
      message: /"nod\/worker-1" has no history\. Did you mean "node"\? Allowed: egressip\/NAME,/,
    });
  });
});
