/** Rendered manifests of the small size, as Argo CD applies them, from 0.7.0 on. */
import assert from 'node:assert/strict';
import { asArgs, chart, objectsIn, Rendered, type Values } from '../../dev/controlplane/helm.ts';
import { chartOf } from '../compatibility/charts.ts';
import { steps } from '../hooks.ts';
import { lacks } from '../lacks.ts';
import { hasRelease } from '../released.ts';
import { type Installed, openInstalled } from './installed.ts';

const RELEASED: string = '22a8335';
const DEPLOYMENT: string = '/apis/apps/v1/namespaces/sluice/deployments/sluice-nats';
const small: Values = { size: 'small', way: 'assist', 'nats.tls.existingSecret': 'own' };

describe('the NATS of the small size under GitOps', () => {
  steps();
  let installed: Installed;
  let pair: Values;

  before(async function () {
    if (!(await hasRelease(RELEASED))) lacks(this, `this clone lacks ${RELEASED}`);
    installed = await openInstalled();
    const metadata = { name: 'sluice' };
    await installed.plane.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata });
  });
  after(() => installed?.stop());

  /** Returns the spec that the API server has stored. */
  async function sync(values: Values, from: string = chart) {
    const args = ['template', 'sluice', from, '-n', 'sluice', ...asArgs({ ...small, ...values })];
    const { status, out, err } = await installed.helm.run(args);
    assert.equal(status, 0, err);
    await installed.plane.api.apply(new Rendered(objectsIn(out)).one('Deployment', 'sluice-nats'));
    return (await installed.plane.api.get(DEPLOYMENT)).spec;
  }

  it(`keeps selector and pod in an upgrade from ${RELEASED}, and with the pair`, async () => {
    const before = await sync({}, chartOf(RELEASED, installed.plane.folder));
    // Only a newer image of NATS asks for another pod, and the API server refuses that.
    const [, tag] = before.template.spec.containers[0].image.split(':');
    assert.deepEqual(await sync({ 'nats.image.tag': tag }), before);
    await assert.rejects(sync({}), /field is immutable/);
    const [digest] = before.selector.matchExpressions[0].values;
    pair = { 'nats.keepPod': digest, 'nats.restart': 'always' };
    assert.deepEqual(await sync({ ...pair, 'nats.image.tag': tag }), before);
  });

  it('then takes a new label without a pause, also in a new cluster', async () => {
    const values: Values = { ...pair, 'commonLabels.team': 'network' };
    const changed = await sync(values);
    assert.equal(changed.template.metadata.labels.team, 'network');
    assert.deepEqual([changed.paused, changed.replicas], [undefined, 1]);
    await installed.plane.api.delete(DEPLOYMENT);
    assert.deepEqual(await sync(values), changed);
  });

  it('keeps the selector of 0.6.0, and ends its pause', async () => {
    await installed.plane.api.delete(DEPLOYMENT);
    const { paused, ...kept } = await sync({ 'nats.keepPod': 'earlier' });
    assert.equal(paused, true);
    assert.deepEqual(await sync({ 'nats.keepPod': 'earlier', 'nats.restart': 'always' }), kept);
    assert.deepEqual(await sync({ 'nats.restart': 'always' }), kept);
  });
});
