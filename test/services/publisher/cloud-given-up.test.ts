/** The cloud controller gives up, and never deletes an object that is on no node (rule C2). */
import assert from 'node:assert/strict';
import { CLOUD_FINALIZER } from '../../../core/cloud-private-ip.ts';
import { type EgressBench, item, openBench } from './egress-bench.ts';

const ADDRESS = '10.0.0.1';
const CONFIGS = 'cloudprivateipconfigs';
const MINUTE = 60_000;
const failed = { statusNode: 'n1', assigned: 'False', message: 'quota' };
const released = { statusNode: '', assigned: 'True' };
const pending = { statusNode: 'n1', assigned: 'Unknown' };

async function requested(status: object): Promise<EgressBench> {
  const bench = await openBench(['web'], { cloud: true });
  await bench.assign('web', [item(ADDRESS, 'n1')]);
  await report(bench, status);
  bench.writes();
  return bench;
}

async function report(bench: EgressBench, status: object): Promise<void> {
  bench.model.setCloudConfig(ADDRESS, status);
  await bench.rest();
}

async function writesIn(bench: EgressBench, ms: number): Promise<readonly string[]> {
  await bench.sleep(ms);
  await bench.rest();
  return bench.writes();
}

describe('a CloudPrivateIPConfig that the cloud controller has given up', () => {
  it('is created again after 4, 8, 15 and 15 minutes', async () => {
    const bench = await requested(failed);
    for (const minutes of [4, 8, 15, 15]) {
      assert.deepEqual(await writesIn(bench, minutes * MINUTE - 5_000), []);
      assert.deepEqual(await writesIn(bench, 6_000), [`DELETE ${ADDRESS}`]);
      bench.model.edit(CONFIGS, ADDRESS, ({ metadata }) => (metadata.finalizers = []));
      await bench.rest();
      assert.deepEqual(bench.writes(), [`POST ${ADDRESS}`]);
      await report(bench, failed);
    }
  });

  it('is found after a restart', async () => {
    const bench = await requested(failed);
    await bench.restart();
    assert.deepEqual(await writesIn(bench, 5 * MINUTE), [`DELETE ${ADDRESS}`]);
  });

  it('is not deleted while the controller still tries', async () => {
    const bench = await requested(failed);
    for (const attempt of [2, 3, 4]) {
      assert.deepEqual(await writesIn(bench, 164_000), []);
      await report(bench, { message: `attempt ${attempt}` });
    }
  });

  it('is not deleted if the cloud has confirmed it and no fact says so', async () => {
    const bench = await requested(failed);
    bench.model.isWatched = false;
    await report(bench, { assigned: 'True' });
    assert.deepEqual(await writesIn(bench, 5 * MINUTE), []);
  });

  it('loses the finalizer before it is deleted, if it is on no node', async () => {
    const bench = await requested(released);
    const writes = ['PATCH', 'DELETE', 'POST'].map((method) => `${method} ${ADDRESS}`);
    assert.deepEqual(await writesIn(bench, 5 * MINUTE), writes);
    assert.equal(bench.model.cloudConfig(ADDRESS)?.deleting, false);
  });
});

describe('the deletion of a CloudPrivateIPConfig', () => {
  for (const [what, before, meanwhile] of [
    ['keeps the finalizer if the controller begins to assign it', released, pending],
    ['is refused if the controller releases it', failed, released],
  ] as const)
    it(`${what} between the read and the write`, async () => {
      const bench = await requested(before);
      await bench.sleep(4 * MINUTE - 2_000);
      bench.model.fault = () => {
        bench.model.setCloudConfig(ADDRESS, meanwhile);
        return undefined;
      };
      assert.equal((await writesIn(bench, 3_000)).length, 1);
      const { finalizers, deletionTimestamp } = bench.model.get(CONFIGS, ADDRESS).metadata;
      assert.deepEqual([finalizers, deletionTimestamp], [[CLOUD_FINALIZER], undefined]);
    });

  it('waits for the facts if it has another owner by now', async () => {
    const bench = await requested(failed);
    bench.model.isWatched = false;
    await report(bench, { owner: 'other' });
    await bench.assign('web', []);
    assert.deepEqual(await writesIn(bench, MINUTE), []);
  });

  it('by somebody else is finished if it is on no node; other finalizers stay', async () => {
    const bench = await requested(released);
    bench.model.edit(CONFIGS, ADDRESS, ({ metadata }) => metadata.finalizers.unshift('a.b/hold'));
    bench.model.remove(CONFIGS, ADDRESS);
    await bench.rest();
    assert.deepEqual(await writesIn(bench, 60 * MINUTE), [`PATCH ${ADDRESS}`]);
    assert.deepEqual(bench.model.get(CONFIGS, ADDRESS).metadata.finalizers, ['a.b/hold']);
  });
});
