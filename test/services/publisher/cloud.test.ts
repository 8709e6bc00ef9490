/** CloudPrivateIPConfigs: how the publisher requests, moves and releases addresses (rule C3). */
import assert from 'node:assert/strict';
import { item, openScene, type Scene } from './scene.ts';

const ADDRESS = '10.0.0.1';
const onN1 = { statusNode: 'n1', assigned: 'True' };

/** EgressIP web has the address on n1, confirmed by the cloud. */
async function confirmed(names = ['web']): Promise<Scene> {
  const scene = await openScene(names, { cloud: true });
  await scene.assign('web', [item(ADDRESS, 'n1')]);
  scene.model.setCloudConfig(ADDRESS, onN1);
  await scene.rest();
  assert.deepEqual(scene.items(), [item(ADDRESS, 'n1')]);
  scene.writes();
  return scene;
}

const reasons = (scene: Scene): string[] => scene.recorded().map(({ reason }) => reason);

describe('the publisher on a cloud', () => {
  it('refers to the decision that it followed, even if that is withdrawn meanwhile', async () => {
    const scene = await openScene(['web'], { cloud: true });
    scene.place('web', [item(ADDRESS, 'n1')]);
    for (let rounds = 0; rounds < 20; rounds++) {
      await scene.decide();
      const other = scene.pending.findIndex(({ request }) => request.method !== 'POST');
      if (other >= 0) await scene.serve(other);
    }
    const methods = scene.pending.map(({ request }) => request.method);
    assert.deepEqual(methods, ['POST'], 'the request for the address is pending');
    const web = { name: 'web', uid: 'uid-web', mark: 0, markSerial: 0 };
    scene.receive('assigner', { kind: 'EgressIPForgotten', ...web });
    await scene.decide();
    await scene.serve(0);
    await scene.decide();
    const written = scene.events.find(
      ({ event }) => event.kind === 'CloudPrivateIPConfigPublished',
    );
    assert.deepEqual(
      written?.causes.map(({ stream }) => stream),
      ['assigner'],
    );
  });

  it('only writes the status where the cloud has already moved the address', async () => {
    const scene = await confirmed();
    scene.model.setCloudConfig(ADDRESS, { ...onN1, node: 'n2', statusNode: 'n2' });
    await scene.assign('web', [item(ADDRESS, 'n2')]);
    assert.deepEqual(scene.writes(), ['PATCH web']);
    assert.deepEqual(scene.items(), [item(ADDRESS, 'n2')]);
  });

  it('warns each EgressIP once that asks for an address without an owner', async () => {
    const scene = await openScene(['web', 'other'], { cloud: true });
    scene.model.setCloudConfig(ADDRESS, { ...onN1, node: 'n1' });
    await scene.rest();
    assert.deepEqual(scene.recorded(), [], 'no EgressIP asks for it yet');
    await scene.assign('web', [item(ADDRESS, 'n1')]);
    await scene.restart();
    scene.place('web', []);
    await scene.assign('other', [item(ADDRESS, 'n1')]);
    await scene.assign('other', [item(ADDRESS, 'n1')]);
    const notes = scene.recorded().map(({ note }) => note);
    assert.equal(notes.length, 2, 'one for each EgressIP');
    assert.match(notes[0] ?? '', /for object EgressIP: web .* is not managed by Sluice/);
    assert.match(notes[1] ?? '', /for object EgressIP: other /);
  });

  it('reports a failed request once, and retries it', async () => {
    const scene = await openScene(['web'], { cloud: true });
    scene.place('web', [item(ADDRESS, 'n1')]);
    for (let times = 0; times < 3; times++) {
      await scene.rest(({ method, path }) =>
        method === 'POST' && !path.includes('events') ? 500 : 0,
      );
      await scene.sleep(60_000);
    }
    await scene.rest();
    assert.equal(scene.model.cloudConfig(ADDRESS)?.node, 'n1');
    assert.deepEqual(reasons(scene), ['CloudAssignmentFailed']);
    assert.equal(
      scene.recorded()[0]?.note,
      'egress IP: 10.0.0.1 for object EgressIP: web could not be created, err: fault 500',
    );
  });

  it('requests an address again if its CloudPrivateIPConfig was deleted unobserved', async () => {
    const scene = await openScene(['web'], { cloud: true });
    scene.place('web', [item(ADDRESS, 'n1')]);
    await scene.decide();
    while (scene.pending.length > 0) await scene.serve(0);
    scene.model.edit(
      'cloudprivateipconfigs',
      ADDRESS,
      ({ metadata }) => (metadata.finalizers = []),
    );
    scene.model.remove('cloudprivateipconfigs', ADDRESS);
    scene.model.facts.length = 0;
    await scene.pass(20_000);
    assert.equal(scene.model.cloudConfig(ADDRESS)?.node, 'n1');
  });
});
