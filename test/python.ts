/** The Python packages that the examples need. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { installOnce, toolCache } from '../dev/controlplane/cache.ts';
import { run } from '../dev/controlplane/helm.ts';

const packages = ['nats-py==2.17.0', 'grpcio-tools==1.86.1'];

export const hasPip = async () =>
  (await run('sh', ['-c', 'python3 -m pip --version'])).status === 0;

/** Returns the folder for PYTHONPATH. */
export async function installPythonPackages() {
  const folder = join(toolCache(), 'python-examples');
  await installOnce({ folder, packages }, async () => {
    const install = ['-m', 'pip', 'install', '--quiet', '--target', folder, ...packages];
    const { status, err } = await run('python3', install);
    assert.equal(status, 0, err);
  });
  return folder;
}
