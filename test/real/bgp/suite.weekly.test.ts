/** `make test-e2e` with real frr-k8s and FRR, judged by the tables of the neighbors. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { FRR_PODS, SESSIONS } from '../../../core/kinds.ts';
import { routing } from '../../../dev/cluster/bgp-objects.ts';
import { eventually } from '../../../dev/controlplane/wait.ts';
import { openNamespaceController } from '../../../dev/emulators/namespace-controller.ts';
import { Suite } from '../../servers/suite/site.ts';
import { describeRealBgp } from './describe.ts';
import { configOf, openSluiceOnFrr, type SluiceOnFrr } from './sluice-system.ts';

const SUBNET = '10.100.0.0/16';

describeRealBgp('make test-e2e with real FRR', function (ground) {
  let sluice: SluiceOnFrr;
  let suite: Suite;
  let namespaces: { stop(): Promise<void> };
  let daemonSet: Promise<void>;
  let isOver = false;

  /** A deleted pod takes its reports along, and its FRR starts anew. */
  async function playDaemonSet() {
    for (const { api } = suite; !isOver; await sleep(200))
      for (const { metadata, spec } of (await api.get(FRR_PODS)).items) {
        if (metadata.deletionTimestamp === undefined) continue;
        await sluice.rig.powerOff(spec.nodeName);
        await api.call(
          'DELETE',
          `${SESSIONS}?labelSelector=frrk8s.metallb.io/node=${spec.nodeName}`,
        );
        await api.delete(`${FRR_PODS}/${metadata.name}?gracePeriodSeconds=0`);
        // The rig expects a pod, and leaves the uid of this new one.
        await api.apply({
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { name: metadata.name, namespace: metadata.namespace },
          spec,
        });
        await sluice.rig.powerOn(spec.nodeName);
      }
  }

  before(async () => {
    sluice = await openSluiceOnFrr(ground());
    const { plane } = sluice.rig;
    suite = new Suite(plane.api, { KUBECONFIG: plane.kubeconfig, NATS_URL: plane.natsUrl });
    namespaces = await openNamespaceController(plane);
    daemonSet = playDaemonSet();
  });

  after(async () => {
    isOver = true;
    await Promise.all([daemonSet, namespaces?.stop()]);
    suite?.end();
    await sluice?.stop();
  });

  it('passes while the neighbors get the route, and leaves none', async () => {
    const routed = async () => {
      const tables = await Promise.all(sluice.rig.upstreams.map((one) => one.routes()));
      return tables.filter((routes) => routes.includes(SUBNET)).length;
    };
    const profile = suite.profile({
      'cudnbgpconfig.yaml': configOf(),
      'cudnbgprouting.yaml': routing('prod', 'prod', SUBNET),
    });
    const run = await suite.start(['test-e2e', profile]);
    await run.untilSaid(/^(passed|FAILED|not run) .*restart of FRR/m);
    await eventually('each has the route', async () => (await routed()) === 4);
    const { code, said } = await run.ended;
    assert.match(said, /^7 passed, 0 failed/m);
    assert.deepEqual([code, await routed()], [0, 0]);
  });
});
