/** Sluice beside ovnkube-cluster-manager: the publisher writes only after a confirmation. */
import assert from 'node:assert/strict';
import { bodyOf } from '../../dev/controlplane/http.ts';
import { type Services, startServices } from '../../dev/controlplane/services.ts';
import { eventually } from '../../dev/controlplane/wait.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';

const record = 'default/sluice-log';
const address = '10.0.31.1';

/** The Deployment of OVN-Kubernetes; no kubelet runs it here. */
const manager = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'ovnkube-control-plane', namespace: 'ovn-kubernetes' },
  spec: {
    selector: { matchLabels: { app: 'ovnkube' } },
    template: {
      metadata: { labels: { app: 'ovnkube' } },
      spec: {
        containers: [
          {
            name: 'ovnkube-cluster-manager',
            image: 'ovnkube',
            env: [{ name: 'OVN_EGRESSIP_ENABLE', value: 'true' }],
          },
        ],
      },
    },
  },
};

describe('the publisher beside a running ovnkube-cluster-manager', function () {
  this.timeout(90_000);
  let system: System;
  let publisher: Services | undefined;

  before(async () => {
    system = await openSystem({ names: ['watcher', 'assigner'] });
    const namespace = { name: 'ovn-kubernetes' };
    await system.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: namespace });
    await system.api.apply(manager);
    const [place, name] = record.split('/') as [string, string];
    const metadata = { namespace: place, name };
    await system.api.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
    await system.pool('a', 'one');
    await system.pool('a', 'two');
    await system.egressIP('web', [address], { pool: 'a' });
  });
  after(async () => {
    await publisher?.stop();
    await system?.stop();
  });

  async function start(env: Readonly<Record<string, string>> = {}): Promise<string> {
    await publisher?.stop();
    const { folder, kubeconfig, natsUrl } = system.plane;
    const names = ['publisher'] as const;
    const all = { SLUICE_LOG_RECORD: record, ...env };
    publisher = await startServices({ folder, kubeconfig, natsUrl, names, env: all });
    const url = `${publisher.service('publisher').healthUrl}/readyz`;
    let page = '';
    await eventually('the publisher has read the log', { withinMs: 30_000 }, async () => {
      page = await bodyOf(url);
      return /caught up: (yes|waiting for your)/.test(page);
    });
    return page;
  }

  it('writes nothing and gives the reason on /readyz', async () => {
    const reason = 'Deployment ovn-kubernetes/ovnkube-control-plane also assigns egress IPs';
    assert.ok((await start()).includes(`waiting for your confirmation: ${reason}`));
    await system.untilIdle();
    assert.equal(system.assignments('web'), '');
    const seen = system.egressIPs.history.map(({ type }) => type);
    assert.deepEqual(seen, ['ADDED']);
  });

  it('writes after the confirmation', async () => {
    await start({ SLUICE_TAKE_OVER: 'confirmed' });
    await system.untilAssigned('web', /^10\.0\.31\.1 on (one|two)$/);
  });

  it('goes on writing after a restart, and reports the other controller', async () => {
    await start();
    const lost = system.nodeOf('web', address);
    await system.setReady(lost, false);
    await system.untilAssigned('web', `${address} on ${lost === 'one' ? 'two' : 'one'}`);
    const url = `${publisher?.service('publisher').healthUrl}/readyz`;
    assert.match(await bodyOf(url), /other controllers: Deployment ovn-kubernetes/);
  });
});
