/** Kubernetes Events on an EgressIP report what is true in the cluster, not what was decided. */
import assert from 'node:assert/strict';
import type { Transition } from '../../../core/events/decision.ts';
import type { KubeEvent } from '../../../core/events/kube-event.ts';
import type { KubeRequest } from '../../../core/ports.ts';
import { item, openScene, type Scene } from './scene.ts';

const A = '10.0.0.1';
const normal = (reason: KubeEvent['reason'], note: string): KubeEvent => {
  return { reason, type: 'Normal', note };
};
const moved = (from: string, to: string): KubeEvent =>
  normal('Moved', `${A} moved from ${from} to ${to}: ${from} is not ready`);

const move = (from: string, to: string, address = A): Transition => {
  return { address, from, to, because: from === '' ? '' : `${from} is not ready` };
};

/** A policy denies all changes of EgressIPs. */
const frozen = ({ method, path }: KubeRequest): number =>
  method === 'PATCH' && path.includes('/egressips/') ? 403 : 0;

/** web has its address on n1, and the Event about it is recorded. */
async function placed(): Promise<Scene> {
  const scene = await openScene(['web']);
  await scene.assign('web', [item(A, 'n1')], [normal('Assigned', `${A} is on n1`)]);
  assert.deepEqual(notes(scene), [`${A} is on n1`]);
  return scene;
}

/** The notes of the Events since the last call. */
function notes(scene: Scene): readonly string[] {
  const all = scene.recorded().map(({ note }) => note);
  scene.model.events.length = 0;
  return all;
}

describe('the Event that an address moved', () => {
  it('is recorded when the status is written, not while the write is refused', async () => {
    const scene = await placed();
    await scene.assign('web', [item(A, 'n2')], [moved('n1', 'n2')], frozen);
    const [refused, ...others] = notes(scene);
    assert.match(refused ?? '', /^10\.0\.0\.1 should be on n2, is still on n1: .*every 30 s$/);
    assert.deepEqual(others, []);
    await scene.pass(35_000);
    assert.deepEqual(notes(scene), [`${A} moved from n1 to n2: n1 is not ready`]);
  });

  it('names the last written node if a move in between was refused', async () => {
    const scene = await placed();
    await scene.move('web', [move('n1', 'n2')], frozen);
    notes(scene);
    await scene.move('web', [move('n2', 'n3')]);
    assert.deepEqual(notes(scene), [`${A} moved from n1 to n3: n2 is not ready`]);
  });

  it('names that node after a restart, too', async () => {
    const scene = await placed();
    await scene.move('web', [move('n1', 'n2')], frozen);
    await scene.move('web', [move('n2', 'n3')], frozen);
    notes(scene);
    await scene.restart();
    assert.deepEqual(notes(scene), [`${A} moved from n1 to n3: n2 is not ready`]);
  });

  it('names that node, without the reason, if the decisions have only sentences', async () => {
    const scene = await placed();
    await scene.assign('web', [item(A, 'n2')], [moved('n1', 'n2')], frozen);
    notes(scene);
    await scene.assign('web', [item(A, 'n3')], [moved('n2', 'n3')]);
    assert.deepEqual(notes(scene), [`${A} moved from n1 to n3`]);
  });

  it('is not recorded if the decision was reversed before the address moved', async () => {
    const scene = await placed();
    await scene.assign('web', [item(A, 'n2')], [moved('n1', 'n2')], frozen);
    notes(scene);
    await scene.assign('web', [item(A, 'n1')], [moved('n2', 'n1')]);
    await scene.pass(60_000);
    await scene.restart();
    await scene.pass(60_000);
    assert.deepEqual(notes(scene), []);
  });

  it('does not delay a Warning of the same decision', async () => {
    const scene = await placed();
    const note = '203.0.113.101 is not assigned: no node matches tier=production';
    const warning: KubeEvent = { reason: 'UnassignedRequest', type: 'Warning', note };
    await scene.assign('web', [item(A, 'n2')], [moved('n1', 'n2'), warning], frozen);
    assert.ok(notes(scene).includes(note));
    await scene.pass(35_000);
    assert.deepEqual(notes(scene), [`${A} moved from n1 to n2: n1 is not ready`]);
  });

  it('is recorded after a restart if the status was written before it', async () => {
    const scene = await placed();
    scene.place('web', [item(A, 'n2')], [moved('n1', 'n2')]);
    await scene.decide();
    await scene.serve(0, 0, true);
    await scene.restart();
    assert.deepEqual(notes(scene), [`${A} moved from n1 to n2: n1 is not ready`]);
  });
});

describe('the one Event about six addresses', () => {
  const six = [1, 2, 3, 4, 5, 6].map((n) => `10.0.0.${n}`);
  const all = (from: string, to: string): readonly Transition[] =>
    six.map((address) => move(from, to, address));

  /** They are on n1, and their move to n2 was refused. */
  async function refused(): Promise<Scene> {
    const scene = await openScene([]);
    scene.model.ask('web', six);
    await scene.move('web', all('', 'n1'));
    notes(scene);
    await scene.move('web', all('n1', 'n2'), frozen);
    assert.deepEqual(
      scene.recorded().map(({ reason }) => reason),
      ['WriteRefused'],
    );
    notes(scene);
    return scene;
  }

  it('names no node that an address never was on', async () => {
    const scene = await refused();
    await scene.move('web', all('n2', 'n3'));
    const [note = '', ...others] = notes(scene);
    assert.match(note, /^10\.0\.0\.1 moved from n1 to n3.*10\.0\.0\.2 moved from n1 to n3/);
    assert.doesNotMatch(note, /(from|to) n2/);
    assert.deepEqual(others, []);
  });

  it('leaves out an address that is decided differently before it moves', async () => {
    const scene = await refused();
    const staying = six.slice(1).map((address) => item(address, 'n2'));
    await scene.move('web', [move('n2', 'n3')], undefined, staying);
    const [five = '', ...others] = notes(scene);
    assert.match(five, /^10\.0\.0\.2 moved from n1 to n2/);
    assert.deepEqual(others, [`${A} moved from n1 to n3: n2 is not ready`]);
  });
});

describe('the Events of an EgressIP', () => {
  it('are limited to the latest ones while a quota refuses them for days', async () => {
    const scene = await placed();
    const full = ({ path }: KubeRequest): number => (path.includes('/events') ? 403 : 0);
    for (let moves = 0; moves < 200; moves++) {
      const [from, to] = moves % 2 === 0 ? ['n1', 'n2'] : ['n2', 'n1'];
      await scene.assign('web', [item(A, to)], [moved(from, to)], full);
      await scene.sleep(600_000);
    }
    const waiting = scene.state.egressIPs.get('web')?.pendingEvents.length ?? 0;
    assert.ok(waiting <= 60, `${waiting} wait`);
    await scene.pass(60_000);
    assert.equal(notes(scene).at(-1), `${A} moved from n2 to n1: n2 is not ready`);
  });

  it('report a refused write once, and at most once more after a restart', async () => {
    const scene = await placed();
    scene.place('web', [item(A, 'n2')]);
    const refuse = async (ms: number): Promise<void> => {
      for (let passed = 0; passed < ms; passed += 10_000) {
        await scene.rest(frozen);
        await scene.sleep(10_000);
      }
    };
    await refuse(1_200_000);
    assert.equal(notes(scene).length, 1);
    await scene.restart({ arrives: () => false });
    await refuse(60_000);
    assert.ok(notes(scene).length <= 1);
  });
});
