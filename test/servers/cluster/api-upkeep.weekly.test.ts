/** What happens to a control plane over the years: a restore of etcd, throttling, a new CA. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openCluster } from '../../../adapters/kubernetes/cluster.ts';
import { inCluster } from '../../../adapters/kubernetes/in-cluster.ts';
import { kubeconfig } from '../../../adapters/kubernetes/kubeconfig.ts';
import { NODES } from '../../../core/kinds.ts';
import { brief } from '../../adapters/kubernetes-setting.ts';
import { type ControlPlane, startControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { startServices } from '../../../dev/controlplane/services.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { assignmentsOf, egressIPs } from '../../../dev/cluster/objects.ts';
import { System } from '../../../dev/cluster/system.ts';
import { fixture } from '../../fixture.ts';

const { signal } = new AbortController();
const metadata = { name: 'sluice' };

describe('Sluice on a control plane', function () {
  this.timeout(240_000);
  let plane: ControlPlane;
  let system: System;
  const at = (name: string): string => join(plane.folder, name);

  fixture(
    async () => {
      plane = await startControlPlane();
      system = new System(plane);
      const names = ['watcher', 'assigner', 'publisher'] as const;
      system.services = await startServices({ plane, names });
      await system.services.ready();
    },
    () => system.stop(),
  );

  /** Asks the server: a watch of the test would not survive the restore. */
  const until = (name: string, wanted: string): Promise<true> =>
    eventually(`${name} has ${wanted}`, { everyMs: 200 }, async () => {
      return assignmentsOf(await plane.api.get(`${egressIPs}/${name}`)) === wanted;
    });

  it('follows the cluster back to a copy of etcd, without a restart', async () => {
    await system.pool('a', 'a1');
    await system.egressIP('kept', ['10.0.9.1'], { pool: 'a' });
    await until('kept', '10.0.9.1 on a1');
    // Without fsync, etcd's files are complete only a moment later.
    await system.untilIdle();
    plane.etcd.freeze();
    cpSync(at('etcd'), at('backup'), { recursive: true });
    plane.etcd.thaw();
    for (let count = 0; count < 200; count++) await system.label('a1', { count: String(count) });
    await system.pool('a', 'a2');
    await system.label('a1', { pool: null });
    await system.egressIP('lost', ['10.0.9.2'], { pool: 'a' });
    await until('kept', '10.0.9.1 on a2');
    await until('lost', '10.0.9.2 on a2');
    // This reader pauses during the restore, so only the version can tell it.
    const cluster = openCluster({ ...(await kubeconfig(plane.kubeconfig)), watchSeconds: 2 });
    const watch = cluster.watch(NODES, signal)[Symbol.asyncIterator]();
    try {
      assert.deepEqual(brief((await watch.next()).value), ['Listed 2']);
      await Promise.all([plane.apiserver.kill(), plane.etcd.kill()]);
      rmSync(at('etcd'), { recursive: true });
      cpSync(at('backup'), at('etcd'), { recursive: true });
      await plane.etcd.start();
      await plane.apiserver.start();
      const startMs = performance.now();
      const relisted = watch.next();
      await system.egressIP('new', ['10.0.9.2'], { pool: 'a' });
      await until('new', '10.0.9.2 on a1');
      await until('kept', '10.0.9.1 on a1');
      console.log(`    assigned ${Math.round(performance.now() - startMs)} ms after the restore`);
      assert.deepEqual(brief((await relisted).value), ['Listed 1']);
    } finally {
      await cluster.close();
    }
    system.assertServicesRun();
  });

  it('says that it is throttled, not that the API does not answer', async () => {
    const names = Array.from({ length: 8 }, (_, index) => `b-${index}`);
    const apiVersion = 'flowcontrol.apiserver.k8s.io/v1';
    const shares = { nominalConcurrencyShares: 0, borrowingLimitPercent: 0 };
    const spec = { type: 'Limited', limited: { ...shares, limitResponse: { type: 'Reject' } } };
    await plane.api.apply({ apiVersion, kind: 'PriorityLevelConfiguration', metadata, spec });
    const subjects = [{ kind: 'Group', group: { name: 'system:serviceaccounts:sluice' } }];
    const writes = { verbs: ['patch'], apiGroups: ['*'], resources: ['*'], clusterScope: true };
    const rules = [{ subjects, resourceRules: [writes] }];
    const flow = { priorityLevelConfiguration: metadata, rules };
    await plane.api.apply({ apiVersion, kind: 'FlowSchema', metadata, spec: flow });
    const { logFile } = system.services.service('publisher');
    const from = readFileSync(logFile, 'utf8').length;
    const log = (): string => readFileSync(logFile, 'utf8').slice(from);
    await system.pool('b', 'b1');
    for (const [index, name] of names.entries())
      await system.egressIP(name, [`10.0.10.${index}`], { pool: 'b' });
    // The server rejects only writes that overlap.
    let round = 0;
    await eventually('a write is throttled', { everyMs: 500 }, async () => {
      await system.label('b1', { pool: round++ % 2 === 0 ? null : 'b' });
      return /cannot write egressip\/b-\d \(throttled\)/.test(log());
    });
    await plane.api.delete(`/apis/${apiVersion}/flowschemas/sluice`);
    await system.label('b1', { pool: 'b' });
    for (const [index, name] of names.entries()) await until(name, `10.0.10.${index} on b1`);
    assert.doesNotMatch(log(), /does not answer/);
  });

  it('trusts a new CA once it is mounted, and not before', async () => {
    await system.services.kill();
    writeFileSync(at('ca.crt'), plane.ca);
    writeFileSync(at('token'), plane.token);
    const { hostname, port } = new URL(plane.server);
    const env = { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port };
    const cluster = openCluster(inCluster(env, plane.folder) ?? assert.fail('not a pod'));
    try {
      rmSync(at('ca.crt'));
      assert.equal((await cluster.get('/version', signal)).status, 200, 'the last CA is kept');
      await plane.apiserver.kill();
      rmSync(at('certs'), { recursive: true });
      await plane.apiserver.start();
      assert.match((await cluster.get('/version', signal)).message, /certificate/);
      cpSync(at('certs/apiserver.crt'), at('ca.crt'));
      assert.equal((await cluster.get('/version', signal)).status, 200);
    } finally {
      await cluster.close();
    }
  });
});
