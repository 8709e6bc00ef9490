/** A status that the chart's policy refuses, because an edit of the spec has overtaken it. */
import assert from 'node:assert/strict';
import { property } from '../../../core/json.ts';
import { answer } from './harness.ts';
import { item, openScene, type Scene } from './scene.ts';

const refusal = answer(
  422,
  {},
  "ValidatingAdmissionPolicy 'sluice-publisher-egressip' denied request",
);

/** The policy refuses each status with 10.0.0.1. */
async function refused(edit: (scene: Scene) => void): Promise<Scene> {
  const scene = await openScene(['web']);
  scene.model.isWatched = false;
  edit(scene);
  scene.model.fault = ({ body }) =>
    JSON.stringify(property(body, 'status') ?? '').includes('10.0.0.1') ? refusal : undefined;
  await scene.assign('web', [item('10.0.0.1', 'n1')]);
  return scene;
}

describe('a status that a policy refuses', () => {
  it('is no failure if its address has left the spec, and the next one has the mark', async () => {
    const scene = await refused(({ model }) => model.ask('web', ['10.0.0.2']));
    assert.equal(scene.model.requests.length, 1);
    assert.deepEqual(scene.recorded(), []);
    const marks: string[] = [];
    scene.model.onWrite = () => marks.push(scene.model.mark('web'));
    await scene.assign('web', [item('10.0.0.2', 'n1')]);
    assert.deepEqual(scene.items(), [item('10.0.0.2', 'n1')]);
    assert.deepEqual(marks, ['50000']);
  });

  it('is reported if the spec still has its address', async () => {
    const scene = await refused(() => {});
    assert.equal(scene.recorded()[0]?.reason, 'WriteRefused');
  });
});
