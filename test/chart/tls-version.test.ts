/** The value `requireTls13`, judged by handshakes with the chart's NATS and webhook. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as secure, type SecureVersion } from 'node:tls';
import { asArgs, chart, type Values } from '../../dev/controlplane/helm.ts';
import { PoolsWebhook } from '../../dev/controlplane/pools-webhook.ts';
import { chartOf } from '../compatibility/charts.ts';
import { lacks } from '../lacks.ts';
import { hasRelease } from '../released.ts';
import { type Installed, openInstalled } from './installed.ts';
import { inPools } from './pools-cases.ts';

const RELEASE_0_12 = '7e31c549';
const NATS = '/apis/apps/v1/namespaces/sluice/statefulsets/sluice-nats';

/** NATS greets a client in plain text before the handshake. */
async function versionsAt(port: number, greets: boolean) {
  const accepted: SecureVersion[] = [];
  for (const version of ['TLSv1.2', 'TLSv1.3'] as const) {
    const socket = connect({ host: '127.0.0.1', port });
    await once(socket, greets ? 'data' : 'connect');
    const limits = { minVersion: version, maxVersion: version };
    const client = secure({ socket, rejectUnauthorized: false, ...limits });
    await once(client, 'secureConnect').then(
      () => accepted.push(version),
      (error) => assert.match(error.message, /protocol version/),
    );
    client.destroy();
  }
  return accepted.join();
}

describe('the value requireTls13', function () {
  let system: Installed;

  beforeEach(async () => {
    system = await openInstalled({ platform: 'all', mutatingPolicy: false });
  });
  afterEach(() => system?.stop());

  /** Of each NATS server, and of each replica of the webhook. */
  async function versionsWith(values: Values) {
    const { status, err } = await system.upgrade({ ...inPools, ...values }, '--no-hooks');
    assert.equal(status, 0, err);
    await system.removePods();
    await system.startNats();
    system.webhook = await PoolsWebhook.start(system.plane);
    const found = await Promise.all([
      ...system.servers.map(({ url }) => versionsAt(Number(new URL(url).port), true)),
      ...system.webhook.replicas.map(({ port }) => versionsAt(port, false)),
    ]);
    return [...new Set(found)];
  }

  it('is off by default, and makes NATS and the webhook refuse TLS 1.2', async () => {
    const three = { 'nats.replicas': 3 };
    assert.deepEqual(await versionsWith(three), ['TLSv1.2,TLSv1.3']);
    const { spec } = await system.plane.api.get(NATS);
    assert.deepEqual(await versionsWith({ ...three, requireTls13: true }), ['TLSv1.3']);
    assert.notDeepEqual((await system.plane.api.get(NATS)).spec.template, spec.template);
  });

  it('replaces no pod of NATS in an upgrade from 0.12.0', async function () {
    if (!(await hasRelease(RELEASE_0_12))) return lacks(this, `this clone lacks ${RELEASE_0_12}`);
    const { api, folder, kubeconfig } = system.plane;
    async function templateAfter(path: string, ...flags: readonly string[]) {
      const install = ['upgrade', '--install', 'sluice', path, '-n', 'sluice', '--no-hooks'];
      const args = [...install, '--create-namespace', ...asArgs({ way: 'assist' }), ...flags];
      const { status, err } = await system.helm.run(args, { KUBECONFIG: kubeconfig });
      assert.equal(status, 0, err);
      return (await api.get(NATS)).spec.template;
    }
    const before = await templateAfter(chartOf(RELEASE_0_12, folder));
    assert.deepEqual(await templateAfter(chart, '--reuse-values'), before);
    const [, tag] = before.spec.containers[0].image.split(':');
    const sameImage = asArgs({ 'nats.image.tag': tag });
    assert.deepEqual(await templateAfter(chart, '--reset-values', ...sameImage), before);
  });
});
