/** Sluice beside ovnkube-cluster-manager: the publisher writes only after a confirmation. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathOf } from '../../../dev/controlplane/api.ts';
import { chart, objectsIn } from '../../../dev/controlplane/helm.ts';
import { bodyOf } from '../../../dev/controlplane/http.ts';
import { mutatingPolicyVersion } from '../../../dev/controlplane/policies.ts';
import { LOG_RECORD as record } from '../../../dev/controlplane/rights.ts';
import { type Services, startServices } from '../../../dev/controlplane/services.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { openSystem, type System } from '../../../dev/cluster/system.ts';
import { steps } from '../../hooks.ts';

const others = ['watcher', 'assigner'] as const;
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
  steps();
  let system: System;
  let publisher: Services | undefined;

  before(async () => {
    system = await openSystem({ names: others });
    const namespace = { name: 'ovn-kubernetes' };
    await system.api.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: namespace });
    await system.api.apply(manager);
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
    const names = ['publisher'] as const;
    const all = { SLUICE_LOG_RECORD: record, ...env };
    publisher = await startServices({ plane: system.plane, names, env: all });
    const url = `${publisher.service('publisher').healthUrl}/readyz`;
    let page = '';
    await eventually('the publisher has read the log', async () => {
      page = await bodyOf(url);
      return /caught up: yes/.test(page);
    });
    return page;
  }

  it('writes nothing and gives the reason on /readyz', async () => {
    const reason = 'Deployment ovn-kubernetes/ovnkube-control-plane also assigns egress IPs';
    const page = await start();
    assert.ok(page.includes(`- other controllers: waiting for your confirmation: ${reason}`));
    // Otherwise `helm install --wait` would not finish.
    assert.match(page, /^ready\n/);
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
    assert.match(
      await bodyOf(url),
      /other controllers: writing, although Deployment ovn-kubernetes/,
    );
  });

  const untilShown = (path: string, text: RegExp): Promise<unknown> =>
    eventually(`${path} shows ${text}`, { everyMs: 100 }, async () =>
      text.test(await bodyOf(`${publisher?.service('publisher').healthUrl}${path}`)),
    );
  const setReplicas = (replicas: number): Promise<unknown> =>
    system.api.patch(pathOf(manager), { spec: { replicas } });

  it('stops when an upgrade of the platform brings that controller back', async () => {
    await setReplicas(0);
    await start({ SLUICE_TAKE_OVER: 'confirmed' });
    await system.untilIdle();
    await setReplicas(1);
    await untilShown('/metrics', /^sluice_egressip_writes_held{until="repair"} 1$/m);
    await untilShown('/readyz', /caught up: yes[^]*writes no EgressIP: Deployment ovn-kubernetes/);
    await system.egressIP('later', ['10.0.31.2'], { pool: 'a' });
    await untilShown('/metrics', /^sluice_shadow_differences [1-9]/m);
    assert.equal(system.assignments('later'), '');
  });

  it('goes on by itself when that controller is off again', async () => {
    await setReplicas(0);
    await untilShown('/readyz', /other controllers: none found/);
    await system.untilAssigned('later', /^10\.0\.31\.2 on/);
  });

  it('in pools writes only while the policy keeps the status', async () => {
    await setReplicas(1);
    // The watcher tells the publisher to write no marks. Its start installs the policies for pools.
    await publisher?.stop();
    await system.services.stop();
    const env = { SLUICE_TAKE_OVER: 'pools' };
    system.services = await startServices({ plane: system.plane, names: others, env });
    await system.services.ready();
    const policy = readFileSync(join(chart, 'policies/keeps-status.yaml'), 'utf8');
    const apiVersion = await mutatingPolicyVersion(system.api);
    const objects = objectsIn(policy).map((object) => ({ ...object, apiVersion }));
    for (const object of objects) await system.api.delete(pathOf(object));
    assert.match(await start({ SLUICE_TAKE_OVER: 'pools' }), /sluice-keeps-status is missing/);
    for (const object of objects) await system.api.apply(object);
    assert.match(await start({ SLUICE_TAKE_OVER: 'pools' }), /\+ other controllers: the policy/);
    await system.egressIP('pooled', ['10.0.31.3'], { pool: 'a' });
    await system.untilAssigned('pooled', /^10\.0\.31\.3 on/);
  });
});
