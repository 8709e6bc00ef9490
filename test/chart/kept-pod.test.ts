/** No upgrade replaces the pod that has the only copy of the history, unless the user asks. */
import assert from 'node:assert/strict';
import { restartFindings } from '../../cli/check/restart.ts';
import { asArgs, chart, objectsIn, Rendered, type Values } from '../../dev/controlplane/helm.ts';
import { chartOf } from '../compatibility/charts.ts';
import { lacks } from '../lacks.ts';
import { hasRelease } from '../released.ts';
import { steps } from '../hooks.ts';
import { type Installed, openInstalled, trial } from './installed.ts';

const base: Values = { ...trial, way: 'assist', 'bgp.enabled': false };
const pods: string = '/api/v1/namespaces/sluice/pods';

for (const [kind, commit, shape] of [
  ['Deployment', 'dbc25c0', { ...base, size: 'small' }],
  ['StatefulSet', '7f9ff4d', { ...base, 'nats.storage.persistent': false }],
] as const)
  describe(`the only NATS server, in a ${kind} without a volume,`, () => {
    steps();
    const path = `/apis/apps/v1/namespaces/sluice/${kind.toLowerCase()}s/sluice-nats`;
    let installed: Installed;
    const template = async () => (await installed.plane.api.get(path)).spec.template;

    async function helm(...args: readonly string[]): Promise<string> {
      const env = { KUBECONFIG: installed.plane.kubeconfig };
      const { status, out, err } = await installed.helm.run(
        [...args, '-n', 'sluice', '--no-hooks'],
        env,
      );
      assert.equal(status, 0, err);
      return out;
    }
    const upgrade = (values: Values): Promise<string> =>
      helm('upgrade', 'sluice', chart, '--reuse-values', ...asArgs(values));

    before(async function () {
      if (!(await hasRelease(commit))) return lacks(this, `this clone lacks ${commit}`);
      installed = await openInstalled();
      const { api, folder } = installed.plane;
      await helm(
        'install',
        'sluice',
        chartOf(commit, folder),
        '--create-namespace',
        '--skip-crds',
        ...asArgs(shape),
      );
      const { metadata, spec } = await template();
      const labels = { ...metadata.labels, empty: '' };
      await api.call('POST', pods, { metadata: { name: 'server', labels }, spec });
      await api.patch(`${pods}/server/status`, { status: { phase: 'Running' } });
    });
    after(() => installed?.stop());

    it(`keeps its pod in an upgrade from ${commit} with new values, and a rollback`, async () => {
      const { api } = installed.plane;
      const before = await template();
      const notes = await upgrade({ 'nats.history.maxAge': '90d', 'commonLabels.team': 'a' });
      assert.deepEqual(await template(), before);
      assert.match(notes, /RESTART OF NATS IS DUE/);
      const release = { namespace: 'sluice', name: 'sluice', pods: (await api.get(pods)).items };
      const settings = await api.get('/api/v1/namespaces/sluice/configmaps/sluice-config');
      const [command = 'none'] = /sluice tail .*--archive.*/.exec(notes) ?? [];
      assert.ok(restartFindings(release, settings)[0]?.advice.includes(command));
      await helm('rollback', 'sluice');
      assert.deepEqual(await template(), before);
    });

    it('has a change refused that cannot wait for the restart', async () => {
      const changes: Values = {
        size: kind === 'Deployment' ? 'default' : 'small',
        'bgp.enabled': true,
        'config.SLUICE_PREFIX': 'other',
        'nats.tls.existingSecret': 'own',
        'nats.accounts': 'shared',
      };
      for (const [name, value] of Object.entries(changes))
        await assert.rejects(upgrade({ [name]: value }), new RegExp(`${name}.* would erase`));
    });

    it('gets a new pod once for each consent', async () => {
      assert.doesNotMatch(
        await upgrade({ 'nats.restart': 1_800_000_000, 'podLabels.step': 'a' }),
        /IS DUE/,
      );
      assert.match(await upgrade({ 'podLabels.step': 'b' }), /IS DUE/);
      assert.equal((await template()).metadata.labels.step, 'a');
    });

    it('gets a new pod if the old one never started', async () => {
      await installed.plane.api.patch(`${pods}/server/status`, { status: { phase: 'Pending' } });
      await upgrade({});
      assert.equal((await template()).metadata.labels.step, 'b');
    });

    it('keeps its pod where Helm sees no cluster', async () => {
      const { api } = installed.plane;
      const apply = async (values: Values) => {
        const text = await helm('template', 'sluice', chart, ...asArgs({ ...shape, ...values }));
        await api.apply(new Rendered(objectsIn(text)).one(kind, 'sluice-nats'));
        return (await api.get(path)).spec;
      };
      if (kind === 'StatefulSet')
        return assert.equal((await apply({})).updateStrategy.rollingUpdate.partition, 1);
      await assert.rejects(apply({}), /erases-the-history/);
      assert.equal((await apply({ 'nats.keepPod': 'earlier' })).paused, true);
      await api.delete(path);
      const fresh = await apply({});
      assert.equal(fresh.paused, undefined);
      assert.deepEqual(await apply({ 'nats.history.maxAge': '90d', 'image.tag': '9' }), fresh);
      await assert.rejects(apply({ 'podLabels.step': 'c' }), /erases-the-history/);
      const [kept] = fresh.selector.matchExpressions[0].values;
      assert.equal((await apply({ 'podLabels.step': 'c', 'nats.keepPod': kept })).paused, true);
    });
  });
