/** CloudPrivateIPConfigs: how the publisher requests, moves and releases addresses (rule C3). */
import assert from 'node:assert/strict';
import { type EgressBench, item, openBench } from './egress-bench.ts';

const ADDRESS = '10.0.0.1';
const onN1 = { statusNode: 'n1', assigned: 'True' };

/** EgressIP web has the address on n1, confirmed by the cloud. */
async function confirmed(names = ['web']): Promise<EgressBench> {
  const bench = await openBench(names, { cloud: true });
  await bench.assign('web', [item(ADDRESS, 'n1')]);
  bench.model.setCloudConfig(ADDRESS, onN1);
  await bench.rest();
  assert.deepEqual(bench.items(), [item(ADDRESS, 'n1')]);
  bench.writes();
  return bench;
}

const reasons = (bench: EgressBench): string[] => bench.recorded().map(({ reason }) => reason);

describe('the publisher on a cloud', () => {
  it('refers to the decision that it followed, even if that is withdrawn meanwhile', async () => {
    const bench = await openBench(['web'], { cloud: true });
    bench.place('web', [item(ADDRESS, 'n1')]);
    for (let rounds = 0; rounds < 20; rounds++) {
      await bench.decide();
      const other = bench.pending.findIndex(({ request }) => request.method !== 'POST');
      if (other >= 0) await bench.serve(other);
    }
    const methods = bench.pending.map(({ request }) => request.method);
    assert.deepEqual(methods, ['POST'], 'the request for the address is pending');
    const web = { name: 'web', uid: 'uid-web', mark: 0, markSerial: 0 };
    bench.receive('assigner', { kind: 'EgressIPForgotten', ...web });
    await bench.decide();
    await bench.serve(0);
    await bench.decide();
    const written = bench.events.find(
      ({ event }) => event.kind === 'CloudPrivateIPConfigPublished',
    );
    assert.deepEqual(
      written?.causes.map(({ stream }) => stream),
      ['assigner'],
    );
  });

  it('only writes the status where the cloud has already moved the address', async () => {
    const bench = await confirmed();
    bench.model.setCloudConfig(ADDRESS, { ...onN1, node: 'n2', statusNode: 'n2' });
    await bench.assign('web', [item(ADDRESS, 'n2')]);
    assert.deepEqual(bench.writes(), ['PATCH web']);
    assert.deepEqual(bench.items(), [item(ADDRESS, 'n2')]);
  });

  it('warns each EgressIP once that asks for an address without an owner', async () => {
    const bench = await openBench(['web', 'other'], { cloud: true });
    bench.model.setCloudConfig(ADDRESS, { ...onN1, node: 'n1' });
    await bench.rest();
    assert.deepEqual(bench.recorded(), [], 'no EgressIP asks for it yet');
    await bench.assign('web', [item(ADDRESS, 'n1')]);
    await bench.restart();
    bench.place('web', []);
    await bench.assign('other', [item(ADDRESS, 'n1')]);
    await bench.assign('other', [item(ADDRESS, 'n1')]);
    const notes = bench.recorded().map(({ note }) => note);
    assert.equal(notes.length, 2, 'one for each EgressIP');
    assert.match(notes[0] ?? '', /for object EgressIP: web .* is not managed by Sluice/);
    assert.match(notes[1] ?? '', /for object EgressIP: other /);
  });

  it('reports a failed request once, and retries it', async () => {
    const bench = await openBench(['web'], { cloud: true });
    bench.place('web', [item(ADDRESS, 'n1')]);
    for (let times = 0; times < 3; times++) {
      await bench.rest(({ method, path }) =>
        method === 'POST' && !path.includes('events') ? 500 : 0,
      );
      await bench.sleep(60_000);
    }
    await bench.rest();
    assert.equal(bench.model.cloudConfig(ADDRESS)?.node, 'n1');
    assert.deepEqual(reasons(bench), ['CloudAssignmentFailed']);
    assert.equal(
      bench.recorded()[0]?.note,
      'egress IP: 10.0.0.1 for object EgressIP: web could not be created, err: fault 500',
    );
  });

  it('requests an address again if its CloudPrivateIPConfig was deleted unobserved', async () => {
    const bench = await openBench(['web'], { cloud: true });
    bench.place('web', [item(ADDRESS, 'n1')]);
    await bench.decide();
    while (bench.pending.length > 0) await bench.serve(0);
    bench.model.edit(
      'cloudprivateipconfigs',
      ADDRESS,
      ({ metadata }) => (metadata.finalizers = []),
    );
    bench.model.remove('cloudprivateipconfigs', ADDRESS);
    bench.model.facts.length = 0;
    await bench.pass(20_000);
    assert.equal(bench.model.cloudConfig(ADDRESS)?.node, 'n1');
  });
});
