/** What `make contract` does with OVNKUBE before it starts a server. */
import assert from 'node:assert/strict';
import { type Ran, run } from '../../dev/controlplane/helm.ts';

const isolate = (OVNKUBE: string, script: string): Promise<Ran> =>
  run(process.execPath, ['dev/ovnkube/isolate.ts', '-e', script], { env: { OVNKUBE } });

describe('a run of the contract', () => {
  it('ends with the status of its tests', async () => {
    assert.equal((await isolate('', 'process.exit(7)')).status, 7);
  });

  for (const [path, why] of [
    ['no-such-file', /no-such-file is not an executable file/],
    ['test', /test is a folder; name the program/],
  ] as const)
    it(`runs no test with OVNKUBE=${path}`, async () => {
      const { status, out, err } = await isolate(path, 'console.log("ran")');
      assert.deepEqual([status, out], [2, '']);
      assert.match(err, why);
    });
});
