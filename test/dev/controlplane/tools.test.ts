/** Where the tools come from: the environment, or a build that two runs share. */
import assert from 'node:assert/strict';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toolSources } from '../../../dev/controlplane/go-module.ts';
import { withLock } from '../../../dev/controlplane/lock.ts';
import { RUN_ID, runIdFor } from '../../../dev/controlplane/run-id.ts';
import { givenPath, toolsOfUse } from '../../../dev/controlplane/tools.ts';

/** Above the highest process id. */
const unusedPid = 2 ** 22 + 1;

function source(name: string) {
  const tool = toolSources.find((candidate) => candidate.name === name);
  assert.ok(tool);
  return tool;
}

describe('a tool of the tests', () => {
  let folder = '';
  const program = (...path: string[]): string => {
    const file = join(folder, ...path);
    mkdirSync(join(file, '..'), { recursive: true });
    writeFileSync(file, '#!/bin/sh\n');
    chmodSync(file, 0o755);
    return file;
  };

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'sluice-tools-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('is taken from TEST_ASSET_<NAME>, or else from KUBEBUILDER_ASSETS', () => {
    const asset = program('mine');
    const builder = program('assets', 'kube-apiserver');
    const env = { TEST_ASSET_KUBE_APISERVER: asset, KUBEBUILDER_ASSETS: join(folder, 'assets') };
    assert.equal(givenPath(source('kube-apiserver'), env), asset);
    const { TEST_ASSET_KUBE_APISERVER: _, ...rest } = env;
    assert.equal(givenPath(source('kube-apiserver'), rest), builder);
    assert.equal(givenPath(source('etcd'), rest), undefined);
  });

  it('is an error when its TEST_ASSET does not exist', () => {
    const env = { TEST_ASSET_ETCD: join(folder, 'missing') };
    assert.throws(
      () => givenPath(source('etcd'), env),
      /TEST_ASSET_ETCD=.* is not an executable file/,
    );
  });

  it('of frr-k8s is built only where FRR is installed', () => {
    const everywhere = toolsOfUse(() => false);
    const besideFrr = toolsOfUse((path) => path === '/usr/lib/frr/bgpd');
    assert.ok(everywhere.includes('kube-apiserver'));
    assert.deepEqual(
      besideFrr.filter((name) => !everywhere.includes(name)),
      ['frr-k8s-controller', 'statuscleaner', 'frr-status'],
    );
  });

  it('is built by one run while the other waits', async () => {
    const lock = join(folder, 'lock');
    const order: string[] = [];
    let release = (): void => {};
    const first = withLock(lock, assert.fail, async () => {
      order.push('first begins');
      await new Promise<void>((resolve) => (release = resolve));
      order.push('first ends');
    });
    const waiting = (owner: string): void => {
      assert.equal(owner, RUN_ID);
      release();
    };
    await withLock(lock, waiting, async () => void order.push('second begins'));
    await first;
    assert.deepEqual(order, ['first begins', 'first ends', 'second begins']);
    assert.equal(existsSync(lock), false);
  });

  it('is built although a killed run left its lock', async () => {
    const lock = join(folder, 'lock');
    writeFileSync(lock, runIdFor(unusedPid));
    const owner = await withLock(lock, assert.fail, async () => readFileSync(lock, 'utf8'));
    assert.equal(owner, RUN_ID);
  });
});
