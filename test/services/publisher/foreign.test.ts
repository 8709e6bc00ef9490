/** A conflicting writer of an EgressIP is reported, and reverted, but not endlessly. */
import assert from 'node:assert/strict';
import { item, openScene, type Scene } from './scene.ts';

const ours = [item('10.0.0.1', 'n1')];
const theirs = [item('10.0.0.1', 'n2')];

async function settled(): Promise<Scene> {
  const scene = await openScene(['web']);
  await scene.assign('web', ours);
  scene.writes();
  return scene;
}

/** Changes the status every 100 ms; returns when the publisher wrote. */
async function fight(scene: Scene, forMs: number): Promise<readonly number[]> {
  const writtenMs: number[] = [];
  for (let ms = 0; ms < forMs; ms += 100) {
    scene.model.setItems('web', theirs);
    await scene.rest();
    writtenMs.push(...scene.writes().map(() => scene.nowMs));
    await scene.sleep(100);
  }
  return writtenMs;
}

describe('another writer', () => {
  it('that changes the status or removes the mark once is reverted without a Warning', async () => {
    const scene = await settled();
    scene.model.setItems('web', theirs);
    await scene.rest();
    assert.deepEqual([scene.writes(), scene.items()], [['PATCH web'], ours]);
    assert.equal(scene.model.mark('web'), '50000');
    scene.model.edit('egressips', 'web', ({ metadata }) => (metadata.annotations = {}));
    await scene.rest();
    assert.equal(scene.model.mark('web'), '50000');
    assert.deepEqual(scene.recorded(), []);
  });

  it('that insists is named, causes few writes, and is reverted when it stops', async () => {
    const scene = await settled();
    const fields = { 'f:status': {} };
    scene.model.managedFields = [
      { manager: 'sluice', time: '2026-01-01T10:00:02Z', fieldsV1: fields },
      { manager: 'old-tool', time: '2026-01-01T10:00:00Z', fieldsV1: fields },
      { manager: 'helm', time: '2026-01-01T10:00:03Z', fieldsV1: { 'f:spec': {} } },
      { manager: 'ovnkube', time: '2026-01-01T10:00:01Z', fieldsV1: fields },
    ];
    const writtenMs = await fight(scene, 300_000);
    for (const fromMs of writtenMs) {
      const within = writtenMs.filter((ms) => ms >= fromMs && ms < fromMs + 10_000).length;
      assert.ok(within <= 60, `${within} writes within 10 s`);
    }
    assert.ok(writtenMs.length < 70, `${writtenMs.length} writes in 5 minutes`);
    const warnings = scene.recorded().filter(({ reason }) => reason === 'ConflictingWriter');
    assert.equal(warnings.length, 1);
    assert.match(warnings[0]?.note ?? '', /^ovnkube keeps changing the status,/);
    const writers = scene.events.map(
      ({ event }) => event.kind === 'EgressIPPublished' && event.conflictingWriter,
    );
    assert.ok(writers.includes('ovnkube'));
    const isReverted = (): boolean => scene.items()?.[0]?.node === 'n1';
    assert.ok((await scene.until(isReverted, 90_000)) < 90_000, 'reverted within 90 s');
  });

  it('does not delay a new decision', async () => {
    const scene = await settled();
    await fight(scene, 20_000);
    await scene.assign('web', [item('10.0.0.7', 'n1')]);
    assert.deepEqual(scene.items(), [item('10.0.0.7', 'n1')]);
  });

  it('is not reported because of a late fact', async () => {
    const scene = await settled();
    const late = { ...scene.model.get('egressips', 'web'), status: { items: [] } };
    for (let times = 0; times < 10; times++) {
      scene.model.report('egressips', 'web', late);
      await scene.rest();
    }
    assert.deepEqual(scene.recorded(), []);
  });
});

describe('a status that contains an address of another EgressIP', () => {
  it('is corrected at once each time, however often it is written', async () => {
    const scene = await openScene(['web']);
    scene.model.ask('web', ['10.0.0.1']);
    await scene.assign('web', ours);
    for (let times = 0; times < 200; times++) {
      scene.model.setItems('web', [item('10.0.0.2', 'n1')]);
      await scene.rest();
      assert.deepEqual(scene.items(), ours, `after ${times} times`);
    }
  });
});
