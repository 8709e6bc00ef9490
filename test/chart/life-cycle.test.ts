/** Helm 3 and Helm 4 install, upgrade, roll back and uninstall the chart on a real API server. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiObject, pathOf } from '../../dev/controlplane/api.ts';
import { chartCrds } from '../../dev/controlplane/crd.ts';
import { repository } from '../../dev/controlplane/go-module.ts';
import { chart, type Helm, helms, type Ran, run } from '../../dev/controlplane/helm.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { documented } from '../e2e/documented.ts';
import { fixture } from '../fixture.ts';
import { lacks } from '../lacks.ts';
import { combinations } from '../seeds.ts';
import { bundle, type Installed, namespace, openInstalled } from './installed.ts';
import { runHook, shell } from './runbook.ts';
import { reportWorkloads } from './workloads.ts';

const RELEASED = '291cde7';
const CRDS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const small: readonly string[] = ['--set=size=small'];

/** The CRDs of the platform and of the BGP operators, with a schema that the chart lacks. */
const foreignCrds: readonly ApiObject[] = chartCrds('plain')
  .filter(({ spec }) => spec.group !== 'sluice.dev')
  .map((crd) => {
    const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
    const versions = crd.spec.versions.map((version) => ({
      ...version,
      schema: { openAPIV3Schema },
    }));
    const annotations = { 'controller-gen.kubebuilder.io/version': 'v0.19.0' };
    return { ...crd, metadata: { ...crd.metadata, annotations }, spec: { ...crd.spec, versions } };
  });

describe('the life of the chart', function () {
  let system: Installed;
  let programs: string;
  let helm: Helm;

  fixture(
    async () => {
      system = await openInstalled({ crd: 'none' });
      programs = await bundle(join(system.plane.folder, 'programs'));
    },
    () => system?.stop(),
  );

  async function attempt(args: readonly string[], podsStart: boolean = true): Promise<Ran> {
    const { api, kubeconfig } = system.plane;
    const running = helm.run([...args, '-n', namespace], { KUBECONFIG: kubeconfig });
    for (;;) {
      const result = await Promise.race([running, sleep(300)]);
      if (result !== undefined) return result;
      if (args.includes('--wait')) await reportWorkloads(api, podsStart);
    }
  }

  async function succeed(...args: readonly string[]): Promise<void> {
    const { status, err } = await attempt(args);
    assert.equal(status, 0, err);
  }

  const install = (from: string = chart): string[] => [
    'install',
    'sluice',
    from,
    '--create-namespace',
    '--set=image.repository=sluice,way=assist',
  ];
  const upgrade: readonly string[] = ['upgrade', 'sluice', chart, '--reset-then-reuse-values'];

  async function applyForeignCrds(manager: string): Promise<void> {
    for (const crd of foreignCrds) {
      const path = `${pathOf(crd)}?fieldManager=${manager}&force=true`;
      const answer = await system.plane.api.call(
        'PATCH',
        path,
        crd,
        'application/apply-patch+yaml',
      );
      assert.ok(answer.status < 300, answer.body.message);
    }
  }

  async function readForeignCrds(): Promise<unknown[]> {
    const found = await Promise.all(foreignCrds.map((crd) => system.plane.api.get(pathOf(crd))));
    return found.map(({ metadata, spec }) => {
      const { uid, generation, labels, annotations, deletionTimestamp } = metadata;
      return { uid, generation, labels, annotations, deletionTimestamp, spec };
    });
  }

  async function image(): Promise<string> {
    const path = `/apis/apps/v1/namespaces/${namespace}/deployments/sluice-publisher`;
    return (await system.plane.api.get(path)).spec.template.spec.containers[0].image;
  }

  async function upgradeAndRollBack(): Promise<void> {
    const first = await image();
    await succeed(...upgrade, '--set=image.tag=next');
    assert.equal(await image(), 'sluice:next');
    await succeed('rollback', 'sluice');
    assert.equal(await image(), first);
  }

  async function uninstall(): Promise<void> {
    await runHook(system, programs, 'uninstall', attempt(['uninstall', 'sluice']));
    await assert.rejects(image(), /404/);
  }

  async function assertWaitFails(...args: readonly string[]): Promise<void> {
    const { status, err } = await attempt([...args, '--wait', '--timeout=5s'], false);
    assert.equal(status, 1, 'Helm has not waited for the pods');
    assert.match(err, /deadline/);
  }

  for (const name of combinations(['Helm 3', 'Helm 4']))
    describe(`with ${name}`, () => {
      before(async function () {
        const found = (await helms()).find((tool) => tool.name === name);
        if (found === undefined) return lacks(this, `${name} is not built: run \`make tools\``);
        helm = found;
      });

      beforeEach(async () => {
        const { api } = system.plane;
        await succeed('uninstall', 'sluice', '--no-hooks', '--ignore-not-found');
        await api.delete(CRDS);
        await eventually('no CRD is left', { everyMs: 200 }, async () => {
          return (await api.get(CRDS)).items.length === 0;
        });
      });

      // Where Helm 4 has installed the platform, no conflict protects its CRDs.
      for (const manager of ['cluster-network-operator', ...(name === 'Helm 4' ? ['helm'] : [])])
        it(`leaves the CRDs of the manager ${manager} as they are`, async () => {
          await applyForeignCrds(manager);
          const before = await readForeignCrds();
          await succeed(...install(), '--wait');
          await upgradeAndRollBack();
          await uninstall();
          assert.deepEqual(await readForeignCrds(), before);
        });

      it('installs missing CRDs from a package, and leaves them to a later owner', async () => {
        const { api, folder } = system.plane;
        await succeed('package', chart, '--version=1.0.0', '--destination', folder);
        await succeed(...install(join(folder, 'sluice-1.0.0.tgz')));
        for (const crd of chartCrds('plain'))
          assert.partialDeepStrictEqual((await api.get(pathOf(crd))).spec, crd.spec);
        await applyForeignCrds('catalog');
        const before = await readForeignCrds();
        await upgradeAndRollBack();
        await uninstall();
        assert.deepEqual(await readForeignCrds(), before);
      });

      it('starts the publisher again that the change to assist has stopped', async () => {
        const page = 'docs/install/change-to-assist.md';
        await succeed(...install());
        assert.equal((await shell(system, documented(page, '--replicas=0'))).status, 0);
        await succeed(...upgrade);
        const path = `/apis/apps/v1/namespaces/${namespace}/deployments/sluice-publisher`;
        assert.equal((await system.plane.api.get(path)).spec.replicas, 2);
      });

      it('upgrades the small size of a release that Helm 3 has installed', async function () {
        const { status } = await run('git', ['show', '-s', RELEASED], { cwd: repository });
        if (status !== 0) lacks(this, 'this clone lacks the released commits');
        const released = join(system.plane.folder, RELEASED);
        const input = execFileSync('git', ['archive', `${RELEASED}:helm/sluice`], {
          cwd: repository,
        });
        mkdirSync(released, { recursive: true });
        execFileSync('tar', ['-x', '-C', released], { input });
        await applyForeignCrds('cluster-network-operator');
        const before = await readForeignCrds();
        const env = { KUBECONFIG: system.plane.kubeconfig };
        const first = await system.helm.run([...install(released), ...small, '-n', namespace], env);
        assert.equal(first.status, 0, first.err);
        await upgradeAndRollBack();
        // The hook runs today's program, which needs the rights of today's chart.
        await succeed(...upgrade);
        await uninstall();
        assert.deepEqual(await readForeignCrds(), before);
      });

      it("refuses to manage an operator's CRDs, also with the options of Flux", async () => {
        await applyForeignCrds('catalog');
        const flux = ['--skip-crds', '--take-ownership', '--set=crds.managed=own'];
        const { err } = await attempt([...install(), ...flux]);
        assert.match(err, /would replace the CRD bgpcloudconfigurations\S+ of another operator/);
      });

      const adopt = [...upgrade, '--set=crds.managed=own', '--take-ownership'];

      for (const managed of ['none', 'own'])
        it(`refuses an upgrade from crds.managed=${managed} over an operator's CRDs`, async () => {
          await succeed(...install(), '--skip-crds', `--set=crds.managed=${managed}`);
          await applyForeignCrds('catalog');
          const before = await readForeignCrds();
          assert.match((await attempt(adopt)).err, /would replace the CRD \S+ of another operator/);
          assert.deepEqual(await readForeignCrds(), before);
        });

      it('adopts the CRDs that it has installed, and upgrades again', async () => {
        await succeed(...install());
        await succeed(...adopt);
        await succeed(...upgrade);
        const { metadata } = await system.plane.api.get(`${CRDS}/egressipclaims.sluice.dev`);
        assert.equal(metadata.annotations['meta.helm.sh/release-name'], 'sluice');
      });

      for (const size of ['default', 'small'])
        it(`fails with --wait if the pods of the ${size} size never start`, () =>
          assertWaitFails(...install(), `--set=size=${size}`));

      it('fails with --wait if an upgrade of the small size breaks only NATS', async () => {
        await succeed(...install(), ...small, '--wait');
        await assertWaitFails(...upgrade, '--set=nats.image.tag=2.99.0-alpine');
      });
    });
});
