/** The conditions of an EgressIP, for `kubectl wait` and GitOps tools. */
import assert from 'node:assert/strict';
import type { Refusal, RefusalReason } from '../../../core/events/decision.ts';
import { item, openScene, type Scene } from './scene.ts';

const crd = { crdConditions: true };

async function opened(options: Parameters<typeof openScene>[1] = crd): Promise<Scene> {
  const scene = await openScene(['web'], options);
  scene.model.ask('web', ['10.0.0.1', '10.0.0.2']);
  await scene.rest();
  scene.writes();
  return scene;
}

const both = [item('10.0.0.1', 'n1'), item('10.0.0.2', 'n2')];

const refusal = (address: string, reason: RefusalReason): Refusal => ({
  ...{ address, reason, node: '', egressIP: '', previous: '' },
});

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly lastTransitionTime: string;
}

function conditions(scene: Scene): readonly Condition[] {
  return scene.model.get('egressips', 'web').status.conditions ?? [];
}

const texts = (scene: Scene): readonly string[] =>
  conditions(scene).map(
    ({ type, status, reason, message }) => `${type} ${status} ${reason}: ${message}`,
  );

describe('the conditions of an EgressIP', () => {
  it('are written together with the addresses', async () => {
    const scene = await opened();
    await scene.assign('web', both);
    assert.deepEqual(scene.writes(), ['PATCH web']);
    assert.deepEqual(texts(scene), [
      'Assigned True Assigned: 2 of 2 addresses assigned',
      'Ready True Assigned: 2 of 2 addresses assigned',
    ]);
  });

  it('say which address is not assigned, and why', async () => {
    const scene = await opened();
    await scene.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NeedsAnotherNode'));
    const [text] = texts(scene);
    const why = '10.0.0.2: needs another node';
    assert.equal(text, `Assigned False NeedsAnotherNode: 1 of 2 addresses assigned; ${why}`);
  });

  it('are written although no address ever had a node', async () => {
    const scene = await opened();
    const reason = 'NoMatchingNode';
    await scene.refuse('web', [], refusal('10.0.0.1', reason), refusal('10.0.0.2', reason));
    assert.match(texts(scene)[0] ?? '', /^Assigned False NoMatchingNode: 0 of 2 addresses/);
    assert.match(texts(scene)[0] ?? '', /; 10\.0\.0\.1, 10\.0\.0\.2: no node matches the/);
  });

  it('keep the time of their last transition when an address moves', async () => {
    const scene = await opened();
    await scene.assign('web', both);
    const before = conditions(scene)[0]?.lastTransitionTime;
    await scene.pass(60_000);
    await scene.assign('web', [item('10.0.0.1', 'n3'), item('10.0.0.2', 'n2')]);
    assert.equal(conditions(scene)[0]?.lastTransitionTime, before);
    await scene.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NoAvailableNode'));
    assert.notEqual(conditions(scene)[0]?.lastTransitionTime, before);
  });

  it('cause no write when nothing has changed, not even after a restart', async () => {
    const scene = await opened();
    await scene.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NeedsAnotherNode'));
    scene.writes();
    await scene.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NeedsAnotherNode'));
    await scene.restart();
    await scene.pass(120_000);
    assert.deepEqual(scene.writes(), []);
  });

  it('are not written where the CRD has none', async () => {
    const scene = await opened({});
    await scene.refuse('web', [], refusal('10.0.0.1', 'NoMatchingNode'));
    assert.deepEqual(scene.writes(), ['PATCH web'], 'the mark');
    await scene.assign('web', both);
    assert.deepEqual([scene.writes(), conditions(scene)], [['PATCH web'], []]);
  });

  it('are given up after one write when the API server drops them', async () => {
    const scene = await opened();
    scene.model.keepsConditions = false;
    await scene.refuse('web', [], refusal('10.0.0.1', 'NoMatchingNode'));
    scene.writes();
    await scene.pass(300_000);
    assert.deepEqual(scene.writes(), []);
    assert.equal(scene.state.keepsConditions, false);
  });

  it('are restored when somebody changes them, but not endlessly', async () => {
    const scene = await opened();
    await scene.assign('web', both);
    scene.writes();
    for (let times = 0; times < 200; times++) {
      scene.model.edit('egressips', 'web', ({ status }) => {
        status.conditions = [{ type: 'Assigned', status: 'False', reason: 'Mine', message: '' }];
      });
      await scene.rest();
      if (times === 0) assert.match(texts(scene)[0] ?? '', /^Assigned True/);
      await scene.sleep(100);
    }
    assert.ok(scene.writes().length < 70);
  });

  it('are kept up to date beside those of another controller, which stay as they are', async () => {
    const scene = await opened();
    await scene.assign('web', both);
    const other = { type: 'TrafficConflict', status: 'False', reason: 'None', extra: 'theirs' };
    scene.model.edit('egressips', 'web', ({ status }) => void status.conditions.push(other));
    await scene.rest();
    scene.writes();
    await scene.refuse('web', both.slice(0, 1), refusal('10.0.0.2', 'NeedsAnotherNode'));
    const [theirs, ...own] = conditions(scene);
    assert.deepEqual(theirs, other);
    assert.deepEqual(
      own.map(({ type, status }) => `${type} ${status}`),
      ['Assigned False', 'Ready False'],
    );
    assert.deepEqual(scene.items(), both.slice(0, 1));
    scene.writes();
    await scene.pass(120_000);
    assert.deepEqual(scene.writes(), []);
  });

  it('never delay the addresses: a refused write of conditions is retried by itself', async () => {
    const scene = await opened();
    await scene.assign('web', both);
    scene.writes();
    const isConditions = ({ body }: { body: unknown }): boolean =>
      JSON.stringify(body).includes('conditions') && !JSON.stringify(body).includes('items');
    scene.fault = (request) =>
      isConditions(request)
        ? { status: 403, body: {}, message: 'frozen', retryAfterMs: 0 }
        : undefined;
    await scene.refuse('web', both, refusal('10.0.0.1/24', 'InvalidAddress'));
    await scene.pass(120_000);
    assert.ok(scene.writes().length < 20);
    await scene.assign('web', [item('10.0.0.1', 'n3'), item('10.0.0.2', 'n2')]);
    assert.equal(scene.items()?.[0]?.node, 'n3');
  });
});
